package sampo.cli.diagnose;

import com.google.protobuf.ByteString;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.KeySelection;
import sampo.cli.output.Tabular;
import sampo.cli.process.CommandFailed;
import sampo.cli.process.GracefulShutdownHook;
import sampo.cli.process.ProgressBar;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DefragmentRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.tools.bench.Generator;
import sampo.tools.bench.Load;
import sampo.tools.bench.Report;
import sampo.tools.bench.Workload;
import sampo.tools.client.Connection;

/// A command of `sampo check`: it puts keys below a prefix of their own, and deletes them again.
@Command(exitCodeOnInvalidInput = 128, mixinStandardHelpOptions = true)
abstract class LoadCheck implements Callable<Integer>, Tabular {

  /// The loads of etcdctl.
  enum Size {
    s,
    m,
    l,
    xl
  }

  @Mixin ClientOptions options = new ClientOptions();

  @Option(
      names = "--load",
      paramLabel = "s|m|l|xl",
      defaultValue = "s",
      description = "Size of the workload (default: ${DEFAULT-VALUE}).")
  private String load = "";

  @Option(names = "--auto-compact", description = "Compact the history afterwards.")
  private boolean compacts;

  @Option(names = "--auto-defrag", description = "Defragment the members afterwards.")
  private boolean defragments;

  /// The beginning of all keys that this command puts.
  abstract String prefix();

  /// Runs the check, and returns the exit code.
  abstract int check(Connection cluster, Size size) throws Exception;

  @Override
  public final Integer call() throws Exception {
    var size = size();
    try (Connection cluster = options.connect()) {
      requireNoKeys(cluster);
      return GracefulShutdownHook.run(_ -> check(cluster, size));
    }
  }

  private Size size() {
    return switch (load) {
      case "s", "small" -> Size.s;
      case "m", "medium" -> Size.m;
      case "l", "large" -> Size.l;
      case "xl", "xLarge" -> Size.xl;
      default ->
          throw new CommandFailed(
              CommandFailed.UNSUPPORTED,
              "unknown load option " + load + "; there are s, m, l and xl");
    };
  }

  private KeySelection.Range range() {
    return KeySelection.range(prefix(), null, true, false);
  }

  private void requireNoKeys(Connection cluster) {
    var keys =
        RangeRequest.newBuilder()
            .setKey(range().first())
            .setRangeEnd(range().end())
            .setLimit(1)
            .build();
    if (cluster.read(KVGrpc.getRangeMethod(), keys).getKvsCount() > 0) {
      throw new CommandFailed(
          CommandFailed.INVALID_INPUT,
          "prefix \"%s\" has keys. Delete with 'sampo del --prefix %s' first"
              .formatted(prefix(), prefix()));
    }
  }

  /// Puts random keys, and shows the progress on a terminal.
  final Report put(Load wanted, int keyBytes, int valueBytes) throws InterruptedException {
    var work = Workload.putBelow(ByteString.copyFromUtf8(prefix()), keyBytes, valueBytes);
    var bar = ProgressBar.onTerminal();
    try {
      return Generator.run(
          wanted, work, (done, warming) -> bar.ifPresent(it -> it.at(done, warming)));
    } finally {
      bar.ifPresent(ProgressBar::clear);
    }
  }

  /// Deletes the keys, also if this thread was interrupted.
  final void cleanUp(Connection cluster) {
    boolean wasInterrupted = Thread.interrupted();
    var keys =
        DeleteRangeRequest.newBuilder().setKey(range().first()).setRangeEnd(range().end()).build();
    long revision = cluster.write(KVGrpc.getDeleteRangeMethod(), keys).getHeader().getRevision();
    if (compacts) {
      var request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
      var _ = cluster.write(KVGrpc.getCompactMethod(), request);
      System.out.println("Compacted with revision " + revision);
    }
    if (defragments) {
      for (var endpoint : cluster.endpoints()) {
        var _ =
            cluster.at(
                endpoint,
                MaintenanceGrpc.getDefragmentMethod(),
                DefragmentRequest.getDefaultInstance());
        System.out.println("Defragmented \"" + endpoint + "\"");
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Prints the errors of a load, and returns whether there are any.
  static boolean hasErrors(Report report) {
    if (report.failed() == 0) {
      return false;
    }
    System.out.println("FAIL: too many errors");
    report
        .failures()
        .forEach(
            (error, count) -> System.out.println("FAIL: ERROR(%s) -> %d".formatted(error, count)));
    return true;
  }
}
