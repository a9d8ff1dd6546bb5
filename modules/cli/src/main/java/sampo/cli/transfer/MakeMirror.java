package sampo.cli.transfer;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.KeySelection;
import sampo.cli.connect.Security;
import sampo.cli.connect.UserOptions;
import sampo.cli.kv.RangeChunks;
import sampo.cli.process.ClosedPipe;
import sampo.cli.process.CommandFailed;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.net.RetryPolicy;
import sampo.tls.ClientContext;
import sampo.tools.client.Connection;
import sampo.tools.client.Dial;
import sampo.tools.client.WatchFeed;

/// `sampo make-mirror`.
@Command(
    name = "make-mirror",
    description = {
      "Mirrors keys to another cluster until Ctrl+C.",
      "sampo import also copies leases, users and roles, and compares both clusters."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class MakeMirror implements Callable<Integer> {

  /// A transaction has at most so many bytes of keys and values, because members refuse larger
  /// requests than 1.5 MiB. A single pair may be larger.
  private static final int MAX_BYTES = 1 << 20;

  /// The time between two lines with the number of copied keys, as in etcdctl.
  private static final long REPORT_MILLIS = 30_000;

  @Mixin private ClientOptions options = new ClientOptions();

  @Parameters(paramLabel = "HOST:PORT", description = "Endpoints of the destination.")
  private String destination = "";

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Mirror only keys with this prefix.")
  private ByteString prefix = ByteString.EMPTY;

  @Option(
      names = "--rev",
      paramLabel = "REVISION",
      description = "Mirror only events from this revision on.")
  private long revision;

  @Option(
      names = "--dest-prefix",
      paramLabel = "PREFIX",
      description = "Replace --prefix with this at the destination.")
  private ByteString newPrefix = ByteString.EMPTY;

  @Option(names = "--no-dest-prefix", description = "Remove --prefix at the destination.")
  private boolean dropsPrefix;

  @Option(
      names = "--max-txn-ops",
      paramLabel = "N",
      defaultValue = "128",
      description = "Maximum operations in a transaction (default: ${DEFAULT-VALUE}).")
  private int maxOperations;

  @Option(
      names = "--dest-cacert",
      paramLabel = "PEM",
      description = "CA bundle of the destination; implies https.")
  private @Nullable Path trusted;

  @Option(
      names = "--dest-cert",
      paramLabel = "PEM",
      description = "Client certificate for the destination.")
  private @Nullable Path certificate;

  @Option(names = "--dest-key", paramLabel = "PEM", description = "Private key of --dest-cert.")
  private @Nullable Path key;

  @Option(
      names = "--dest-insecure-transport",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "true",
      description = "With =false, use TLS for endpoints without a scheme.")
  private boolean plain;

  @Option(
      names = "--dest-user",
      paramLabel = "NAME[:PASSWORD]",
      description = "User at the destination.")
  private @Nullable String user;

  @Option(
      names = "--dest-password",
      paramLabel = "PASSWORD",
      description = "Password of --dest-user.")
  private @Nullable String password;

  private final AtomicLong copied = new AtomicLong();

  @Override
  public Integer call() throws InterruptedException {
    if (dropsPrefix && !newPrefix.isEmpty()) {
      throw options.misuse(
          "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
    }
    if (!dropsPrefix && newPrefix.isEmpty()) {
      newPrefix = prefix;
    }
    if (maxOperations < 1) {
      throw options.misuse("--max-txn-ops is at least 1");
    }
    try (Connection from = options.connect();
        Connection to = options.connect(members(), dial())) {
      to.requireMember();
      long next = revision > 0 ? revision : copyAll(from, to) + 1;
      var range = KeySelection.range(prefix, null, true, false);
      var changes =
          WatchCreateRequest.newBuilder()
              .setKey(range.first())
              .setRangeEnd(range.end())
              .setStartRevision(next)
              .build();
      var reporter = Thread.ofVirtual().start(this::report);
      try (var _ = ClosedPipe.watch()) {
        new WatchFeed(changes).run(from, response -> hasCopied(response, to));
      } finally {
        reporter.interrupt();
      }
    }
    throw new AssertionError("the watch ends only with an exception");
  }

  private List<String> members() {
    boolean tls = !plain || trusted != null || certificate != null || key != null;
    return options.endpoints("HOST:PORT", destination, tls);
  }

  private Dial dial() {
    boolean secure = members().stream().anyMatch(Dial::isSecure);
    return new Dial(
        secure
            ? Security.forGrpc(ClientContext.of(trusted, certificate, key, false).context())
            : null,
        UserOptions.login("--dest-user", user, password, options),
        "--dest-");
  }

  private void report() {
    try {
      while (true) {
        System.out.println(copied);
        Thread.sleep(REPORT_MILLIS);
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  /// Copies all pairs as they are at one revision, and returns it.
  private long copyAll(Connection from, Connection to) throws InterruptedException {
    var range = KeySelection.range(prefix, null, true, false);
    var all = RangeRequest.newBuilder().setKey(range.first()).setRangeEnd(range.end()).build();
    long copiedRevision = 0;
    for (var chunks = new RangeChunks(from, all); chunks.hasNext(); ) {
      var chunk = chunks.next();
      if (copiedRevision == 0) {
        copiedRevision = chunk.getHeader().getRevision();
      }
      write(to, chunk.getKvsList().stream().map(this::put).toList());
    }
    return copiedRevision;
  }

  /// Copies the changes of whole revisions, each for itself, because a key may be in several.
  private boolean hasCopied(WatchResponse response, Connection to) throws InterruptedException {
    if (response.getCanceled()) {
      throw new CommandFailed(CommandFailed.FAILED, WatchFeed.cancelReason(response));
    }
    var operations = new ArrayList<RequestOp>();
    long last = 0;
    for (Event event : response.getEventsList()) {
      if (event.getKv().getModRevision() != last) {
        write(to, operations);
        operations.clear();
      }
      last = event.getKv().getModRevision();
      operations.add(
          event.getType() == Event.EventType.PUT ? put(event.getKv()) : delete(event.getKv()));
    }
    write(to, operations);
    return true;
  }

  private RequestOp put(KeyValue pair) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(moved(pair)).setValue(pair.getValue()))
        .build();
  }

  private RequestOp delete(KeyValue pair) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(moved(pair)))
        .build();
  }

  private ByteString moved(KeyValue pair) {
    var rest = pair.getKey().substring(prefix.size());
    return newPrefix.concat(rest);
  }

  private void write(Connection to, List<RequestOp> operations) throws InterruptedException {
    var request = TxnRequest.newBuilder();
    int bytes = 0;
    for (RequestOp operation : operations) {
      int size = operation.getSerializedSize();
      if (request.getSuccessCount() == maxOperations
          || (request.getSuccessCount() > 0 && bytes + size > MAX_BYTES)) {
        commit(to, request.build());
        request.clear();
        bytes = 0;
      }
      request.addSuccess(operation);
      bytes += size;
    }
    if (request.getSuccessCount() > 0) {
      commit(to, request.build());
    }
  }

  /// Writes to the other cluster, again and again while none of its members answers. That is safe:
  /// the same keys get the same values.
  private void commit(Connection to, TxnRequest request) throws InterruptedException {
    var _ =
        Connection.retry(
            () -> to.write(KVGrpc.getTxnMethod(), request),
            failed -> copied.get() > 0 && Connection.isRetryable(RetryPolicy.FAILOVER, failed));
    copied.addAndGet(request.getSuccessCount());
  }
}
