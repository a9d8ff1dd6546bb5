package sampo.cli.diagnose;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import sampo.cli.connect.ClientOptions;
import sampo.cli.process.Logging;
import sampo.config.LogSettings;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.tools.client.Connection;
import sampo.tools.client.WatchFeed;

/// The requests of an ordinary day, for `ops/dev/aot`. It is no command of `sampo`.
///
/// The JVM compiles a member's code by the profiles of the training, and compiles it again after
/// each branch that the training did not take. `sampo bench` has no compares, deletions or previous
/// values, and its requests share their messages and syncs. So here two clients treat objects as
/// Kubernetes does, at each member in turn, and each member has watchers of them.
@Command(name = "training-load")
public final class TrainingLoad implements Callable<Integer> {
  private static final int CLIENTS = 2;
  private static final List<String> RESOURCES = List.of("pods", "leases", "events", "configmaps");

  /// A client lists, compacts and takes a new lease after so many objects.
  private static final int OBJECTS_OF_A_LEASE = 50;

  @Mixin private ClientOptions options = new ClientOptions();

  @Option(names = "--objects", description = "Objects of each client; each takes 7 requests.")
  private int objects;

  private TrainingLoad() {}

  public static void main(String[] args) {
    Logging.start(LogSettings.Format.CONSOLE);
    System.exit(new CommandLine(new TrainingLoad()).execute(args));
  }

  /// The watches and their threads end with the process.
  @Override
  public Integer call() throws InterruptedException, ExecutionException {
    var threads = Executors.newCachedThreadPool();
    var members = new ArrayList<Connection>();
    for (String endpoint : options.endpoints()) {
      var member = options.connect(List.of(endpoint), options.dial());
      members.add(member);
      var _ = threads.submit(watch(member, RESOURCES.get(members.size() % RESOURCES.size())));
      var _ = threads.submit(watch(member, RESOURCES.getFirst()));
    }
    var clients = new ArrayList<Future<?>>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(threads.submit(new Client(members, i)::run));
    }
    for (Future<?> client : clients) {
      client.get();
    }
    return 0;
  }

  private static Callable<Boolean> watch(Connection member, String resource) {
    var wanted =
        WatchCreateRequest.newBuilder()
            .setKey(key(resource + "/"))
            .setRangeEnd(key(resource + "0"))
            .setPrevKv(true)
            .setProgressNotify(true);
    return () -> {
      new WatchFeed(wanted.build()).run(member, _ -> true);
      return true;
    };
  }

  private static ByteString key(String path) {
    return ByteString.copyFromUtf8("/registry/" + path);
  }

  /// Sends one request at a time.
  private final class Client {
    private final Supplier<Connection> nextMember;
    private final int number;
    private int requests;
    private long lease;

    Client(List<Connection> members, int number) {
      this.nextMember = () -> members.get(requests++ % members.size());
      this.number = number;
    }

    void run() {
      long revision = 0;
      for (int i = 0; i < objects; i++) {
        if (i % OBJECTS_OF_A_LEASE == 0) {
          doRareWork(revision);
        }
        String name = "/client-%d/%d-%d".formatted(number, ProcessHandle.current().pid(), i);
        var value = ByteString.copyFromUtf8(name.repeat(10 + i % 100));
        revision = live(key(RESOURCES.get(i % RESOURCES.size()) + name), value);
        var event = key("events" + name + ".created");
        var _ = changeIf(event, 0, put(event, value, lease));
      }
    }

    /// Creates, updates, reads and deletes an object. One update has an old revision, and fails.
    ///
    /// @return the revision of its creation
    private long live(ByteString key, ByteString value) {
      long created = changeIf(key, 0, put(key, value, 0));
      long updated = changeIf(key, created, put(key, value, 0));
      var read = RangeRequest.newBuilder().setKey(key);
      var _ = nextMember.get().read(KVGrpc.getRangeMethod(), read.build());
      var _ = changeIf(key, created, put(key, value, 0));
      long last = changeIf(key, updated, put(key, value, 0));
      var delete = DeleteRangeRequest.newBuilder().setKey(key);
      var _ = changeIf(key, last, RequestOp.newBuilder().setRequestDeleteRange(delete));
      return created;
    }

    private void doRareWork(long revision) {
      var grant = LeaseGrantRequest.newBuilder().setTTL(60).build();
      lease = nextMember.get().write(LeaseGrpc.getLeaseGrantMethod(), grant).getID();
      var list = RangeRequest.newBuilder().setKey(key("events/")).setRangeEnd(key("events0"));
      var _ = nextMember.get().read(KVGrpc.getRangeMethod(), list.setLimit(500).build());
      var _ = nextMember.get().read(KVGrpc.getRangeMethod(), list.setCountOnly(true).build());
      if (number == 0 && revision > 0) {
        var compaction = CompactionRequest.newBuilder().setRevision(revision).build();
        var _ = nextMember.get().write(KVGrpc.getCompactMethod(), compaction);
      }
    }

    /// Changes a key if it has a revision, and otherwise reads it.
    ///
    /// @return the revision of the store afterwards
    private long changeIf(ByteString key, long revision, RequestOp.Builder change) {
      var unchanged =
          Compare.newBuilder()
              .setKey(key)
              .setTarget(Compare.CompareTarget.MOD)
              .setModRevision(revision);
      var read = RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key));
      var txn = TxnRequest.newBuilder().addCompare(unchanged).addSuccess(change).addFailure(read);
      return nextMember.get().write(KVGrpc.getTxnMethod(), txn.build()).getHeader().getRevision();
    }

    private static RequestOp.Builder put(ByteString key, ByteString value, long lease) {
      var put = PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease);
      return RequestOp.newBuilder().setRequestPut(put);
    }
  }
}
