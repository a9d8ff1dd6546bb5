package sampo.cli.kv;

import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import sampo.backup.past.StoreHistory;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.KeySelection;
import sampo.cli.connect.ResponseLimit;
import sampo.cli.output.RangeView;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest.SortOrder;
import sampo.etcd.etcdserverpb.RangeRequest.SortTarget;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.history.Moment;
import sampo.tools.client.Connection;

/// `sampo get`.
@Command(
    name = "get",
    description = "Prints a key or a range of keys.",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class Get implements Callable<Integer> {

  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private Arguments arguments = new Arguments();

  @Option(names = "--print-value-only", description = "Print only the values.")
  private boolean valuesOnly;

  @Option(names = "--stream", description = "No effect: ranges are always read in chunks.")
  @SuppressWarnings("UnusedVariable") // accepted for scripts that are written for etcdctl
  private boolean stream;

  @Option(
      names = "--at",
      paramLabel = "WHEN",
      description = "Read at a time: RFC 3339, 14:01, 10m.")
  private @Nullable String at;

  @Mixin private PastSourceOptions source = new PastSourceOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  /// The arguments of the command, and of a `get` in a transaction.
  static final class Arguments {
    @Mixin private KeySelection keys = new KeySelection();

    @Option(names = "--rev", paramLabel = "REV", description = "Read at this revision.")
    private long revision;

    @Option(names = "--limit", paramLabel = "N", description = "At most N keys.")
    private long limit;

    @Option(names = "--order", paramLabel = "ORDER", description = "ASCEND or DESCEND.")
    private String order = "";

    @Option(
        names = "--sort-by",
        paramLabel = "FIELD",
        description = "CREATE, KEY, MODIFY, VALUE or VERSION.")
    private String sortBy = "";

    @Option(
        names = "--consistency",
        paramLabel = "l|s",
        description = "Linearizable (default), or serializable, which may be stale.")
    private String consistency = "l";

    @Option(names = "--keys-only", description = "Only the keys.")
    private boolean keysOnly;

    @Option(names = "--count-only", description = "Only the number of keys.")
    private boolean countOnly;

    @Option(
        names = "--min-create-rev",
        paramLabel = "REV",
        description = "Created at or after REV.")
    private long minCreate;

    @Option(
        names = "--max-create-rev",
        paramLabel = "REV",
        description = "Created at or before REV.")
    private long maxCreate;

    @Option(names = "--min-mod-rev", paramLabel = "REV", description = "Modified at or after REV.")
    private long minMod;

    @Option(names = "--max-mod-rev", paramLabel = "REV", description = "Modified at or before REV.")
    private long maxMod;

    /// @throws IllegalArgumentException if a value is wrong, or values contradict each other
    RangeRequest request() {
      var range = keys.range();
      requireOrdered("create", minCreate, maxCreate);
      requireOrdered("mod", minMod, maxMod);
      return RangeRequest.newBuilder()
          .setKey(range.first())
          .setRangeEnd(range.end())
          .setRevision(Math.max(0, revision))
          .setLimit(limit)
          .setSortOrder(sortOrder())
          .setSortTarget(sortTarget())
          .setSerializable(serializable())
          .setKeysOnly(keysOnly)
          .setCountOnly(countOnly)
          .setMinCreateRevision(Math.max(0, minCreate))
          .setMaxCreateRevision(Math.max(0, maxCreate))
          .setMinModRevision(Math.max(0, minMod))
          .setMaxModRevision(Math.max(0, maxMod))
          .build();
    }

    private static void requireOrdered(String kind, long min, long max) {
      if (max > 0 && min > max) {
        throw new IllegalArgumentException(
            "--min-%s-rev=%d is greater than --max-%s-rev=%d".formatted(kind, min, kind, max));
      }
    }

    private boolean serializable() {
      return switch (consistency) {
        case "l" -> false;
        case "s" -> true;
        default ->
            throw new IllegalArgumentException(
                "unknown consistency flag \"%s\"".formatted(consistency));
      };
    }

    /// Without an order, a member would apply the limit before it sorts. With one, it would read
    /// the whole range even for keys in ascending order.
    private SortOrder sortOrder() {
      return switch (order.toUpperCase(Locale.ROOT)) {
        case "", "ASCEND" -> sortTarget() == SortTarget.KEY ? SortOrder.NONE : SortOrder.ASCEND;
        case "DESCEND" -> SortOrder.DESCEND;
        default -> throw new IllegalArgumentException("bad sort order %s".formatted(order));
      };
    }

    private SortTarget sortTarget() {
      return switch (sortBy.toUpperCase(Locale.ROOT)) {
        case "", "KEY" -> SortTarget.KEY;
        case "CREATE" -> SortTarget.CREATE;
        case "MODIFY" -> SortTarget.MOD;
        case "VALUE" -> SortTarget.VALUE;
        case "VERSION" -> SortTarget.VERSION;
        default -> throw new IllegalArgumentException("bad sort target %s".formatted(sortBy));
      };
    }
  }

  @Override
  public Integer call() throws IOException {
    var request = options.checked(arguments::request);
    boolean isPast = options.checked(source::isGiven) || at != null;
    boolean isFile = source.isFile();
    Moment moment = isPast ? options.checked(() -> moment(request, isFile)) : null;
    try (Connection cluster = options.connect()) {
      if (isPast) {
        printPast(cluster, request, moment);
      } else {
        options.output().get(chunks(cluster, request), show());
      }
    }
    return 0;
  }

  private @Nullable Moment moment(RangeRequest request, boolean isFile) {
    if (request.getRevision() > 0 || (at == null && !isFile)) {
      throw new IllegalArgumentException("give the time or the revision with --at, and no --rev");
    }
    return at == null ? null : Moment.parse(at);
  }

  private void printPast(Connection cluster, RangeRequest request, @Nullable Moment moment)
      throws IOException {
    var keyspace = new ClusterKeyspace(cluster);
    var store = new StoreHistory(keyspace, KeyRange.of(request.getKey(), request.getRangeEnd()));
    try (var past = source.find(keyspace, store, store.range(), moment)) {
      past.notes().forEach(spec.commandLine().getErr()::println);
      if (past.isInStore()) {
        options
            .output()
            .get(chunks(cluster, request.toBuilder().setRevision(past.revision()).build()), show());
      } else if (request.getSortOrder() == SortOrder.NONE) {
        options.output().get(new PastChunks(past.keys(), request, store.header()), show());
      } else {
        throw options.misuse(
            "keys from a backup are in ascending order: leave out --sort-by and --order");
      }
    }
  }

  private static Iterator<RangeResponse> chunks(Connection cluster, RangeRequest request) {
    if (request.getSortOrder() == SortOrder.NONE
        && !request.getRangeEnd().isEmpty()
        && !request.getCountOnly()) {
      return new RangeChunks(cluster, request);
    }
    return List.of(ResponseLimit.ofRead(() -> cluster.read(KVGrpc.getRangeMethod(), request)))
        .iterator();
  }

  private RangeView show() {
    if (arguments.countOnly) {
      return RangeView.COUNT;
    }
    if (arguments.keysOnly) {
      return RangeView.KEYS;
    }
    return valuesOnly ? RangeView.VALUES : RangeView.PAIRS;
  }
}
