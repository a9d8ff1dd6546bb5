package sampo.cli.diagnose;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import sampo.cli.connect.ClientOptions;
import sampo.cli.process.AbortShutdownHook;
import sampo.cli.process.ProgressBar;
import sampo.tools.bench.FanOut;
import sampo.tools.bench.Generator;
import sampo.tools.bench.KeepAlives;
import sampo.tools.bench.Load;
import sampo.tools.bench.Report;
import sampo.tools.bench.Work;
import sampo.tools.bench.Workload;

/// `sampo bench`: the load generator.
@Command(
    name = "bench",
    description = {
      "Measures the throughput and latency of Sampo or etcd.",
      "Each client sends its next request when it has the response to the previous one. Ctrl+C"
          + " stops a run early and prints the report."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "put|range|txn|lease|watch")
public final class Bench implements Runnable {

  @Mixin private ClientOptions options = new ClientOptions();

  @Override
  public void run() {
    throw options.misuse("what load? put, range, txn, lease or watch");
  }

  @Command(
      name = "put",
      description = "Benchmarks puts.",
      exitCodeOnInvalidInput = 128,
      mixinStandardHelpOptions = true)
  int put(
      @Mixin ClientOptions options,
      @Mixin LoadOptions load,
      @Mixin KeyOptions keys,
      @Mixin ValueOptions values)
      throws InterruptedException {
    return run(options, load, () -> Workload.put(keys.space(), values.bytes));
  }

  @Command(
      name = "txn",
      description = "Benchmarks transactions of puts.",
      exitCodeOnInvalidInput = 128,
      mixinStandardHelpOptions = true)
  int txn(
      @Mixin ClientOptions options,
      @Mixin LoadOptions load,
      @Mixin KeyOptions keys,
      @Mixin ValueOptions values,
      @Option(
              names = "--txn-ops",
              paramLabel = "N",
              defaultValue = "1",
              description = "Puts in each transaction (default: ${DEFAULT-VALUE}).")
          int puts)
      throws InterruptedException {
    return run(options, load, () -> Workload.txn(keys.space(), values.bytes, puts));
  }

  @Command(
      name = "range",
      description = "Benchmarks reads of a key or a range.",
      exitCodeOnInvalidInput = 128,
      mixinStandardHelpOptions = true)
  int range(
      @Mixin ClientOptions options,
      @Mixin LoadOptions load,
      @Mixin KeyOptions keys,
      @Mixin RangeOptions ranges)
      throws InterruptedException {
    return run(options, load, () -> ranges.workload(keys.space()));
  }

  @Command(
      name = "lease",
      description = "Benchmarks lease grants or keep-alives.",
      exitCodeOnInvalidInput = 128,
      mixinStandardHelpOptions = true)
  int lease(
      @Mixin ClientOptions options,
      @Mixin LoadOptions load,
      @Option(
              names = "--keep-alive",
              description = "Keep one lease per client alive instead of granting leases.")
          boolean keepAlive,
      @Option(
              names = "--ttl",
              paramLabel = "S",
              defaultValue = "60",
              description = "TTL of each lease in seconds (default: ${DEFAULT-VALUE}).")
          long ttlSeconds)
      throws InterruptedException {
    return run(
        options, load, () -> keepAlive ? new KeepAlives(ttlSeconds) : Workload.grant(ttlSeconds));
  }

  @Command(
      name = "watch",
      description = {
        "Benchmarks the delivery of events to many watchers.",
        "Each client is a watcher of the same key. Latency is the time from a put until a watcher"
            + " has its event. Without --rate, at most --puts events are undelivered at a time."
            + " --total counts puts."
      },
      exitCodeOnInvalidInput = 128,
      mixinStandardHelpOptions = true)
  int watch(
      @Mixin ClientOptions options,
      @Mixin LoadOptions loadOptions,
      @Mixin ValueOptions values,
      @Option(
              names = "--streams",
              paramLabel = "N",
              description = "Streams that the clients share (default: one for each connection).")
          @Nullable Integer streams,
      @Option(
              names = "--puts",
              paramLabel = "N",
              defaultValue = "1",
              description = "Puts in flight (default: 1).")
          int puts)
      throws InterruptedException {
    Load load = loadOptions.load(options);
    int shared = streams == null ? load.connections() : streams;
    return report(
        options, loadOptions, progress -> FanOut.run(load, shared, puts, values.bytes, progress));
  }

  private static int run(ClientOptions options, LoadOptions loadOptions, Supplier<Work> what)
      throws InterruptedException {
    Work work = work(options, what);
    Load load = loadOptions.load(options);
    try (var _ = new AbortShutdownHook(Thread.currentThread())) {
      return report(options, loadOptions, progress -> Generator.run(load, work, progress));
    }
  }

  /// A run that reports its progress.
  private interface Measured {
    Report run(Generator.Progress progress) throws InterruptedException;
  }

  private static int report(ClientOptions options, LoadOptions loadOptions, Measured measured)
      throws InterruptedException {
    ProgressBar bar = new ProgressBar(System.err);
    boolean showsProgress = loadOptions.showsProgress();
    Report report;
    try {
      report = measured.run(showsProgress ? bar : (_, _) -> {});
    } catch (IllegalArgumentException e) {
      throw options.misuse(String.valueOf(e.getMessage()));
    }
    if (showsProgress) {
      bar.clear();
    }
    System.out.println(
        switch (options.format()) {
          case simple, fields, table, protobuf -> report.text();
          case json -> report.json();
        });
    return report.failed() == 0 && report.succeeded() > 0 ? 0 : 1;
  }

  private static Work work(ClientOptions options, Supplier<Work> what) {
    try {
      return what.get();
    } catch (IllegalArgumentException e) {
      throw options.misuse(String.valueOf(e.getMessage()));
    }
  }

  /// The options of values.
  static final class ValueOptions {
    @Option(
        names = "--val-size",
        paramLabel = "BYTES",
        defaultValue = "256",
        description = "Size of each value (default: ${DEFAULT-VALUE}).")
    private int bytes;
  }
}
