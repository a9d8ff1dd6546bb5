package sampo.cli.diagnose;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import sampo.cli.move.MoveCheck;
import sampo.tools.bench.Load;
import sampo.tools.bench.Report;
import sampo.tools.client.Connection;

/// `sampo check`.
@Command(
    name = "check",
    description = "Checks the throughput or memory use of a cluster, or a move from etcd.",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {CheckCommand.Perf.class, CheckCommand.Datascale.class, MoveCheck.class})
public final class CheckCommand {

  private static final int MAX_CONNECTIONS = 10;

  private CheckCommand() {}

  /// `sampo check perf`.
  @Command(
      name = "perf",
      description = {
        "Checks whether the cluster sustains a write rate.",
        "Writes for a minute, and deletes the keys. Fails if the throughput is below 90 percent of"
            + " the rate, a write takes over 0.5 s, or the standard deviation is over 0.1 s.",
        "Loads: s is 150 writes/s from 50 clients; m 1,000 from 200; l 8,000 from 500; xl 15,000"
            + " from 1,000."
      })
  static final class Perf extends LoadCheck {

    private static final int KEY_BYTES = 256;
    private static final int VALUE_BYTES = 1024;
    private static final double LOWEST_SHARE = 0.9;
    private static final double SLOWEST_SECONDS = 0.5;
    private static final double HIGHEST_DEVIATION_SECONDS = 0.1;

    @Option(
        names = "--prefix",
        defaultValue = "/etcdctl-check-perf/",
        description = "Prefix of the keys, which must be unused (default: ${DEFAULT-VALUE}).")
    private String prefix = "";

    @Option(
        names = "--seconds",
        paramLabel = "S",
        defaultValue = "60",
        description = "Duration in seconds (default: ${DEFAULT-VALUE}).")
    private long seconds;

    @Override
    String prefix() {
      return prefix;
    }

    @Override
    int check(Connection cluster, Size size) throws InterruptedException {
      return switch (size) {
        case s -> check(cluster, 150, 50);
        case m -> check(cluster, 1_000, 200);
        case l -> check(cluster, 8_000, 500);
        case xl -> check(cluster, 15_000, 1_000);
      };
    }

    private int check(Connection cluster, int rate, int clients) throws InterruptedException {
      var wanted =
          new Load(
              options.endpoints(),
              options.dial(),
              Math.min(clients, MAX_CONNECTIONS),
              clients,
              1,
              Duration.ZERO,
              Long.MAX_VALUE,
              Duration.ofSeconds(seconds),
              rate);
      Report report;
      try {
        report = put(wanted, KEY_BYTES, VALUE_BYTES);
      } finally {
        cleanUp(cluster);
      }
      return judge(report, rate) ? 0 : 1;
    }

    /// Prints the result, and returns whether the cluster is fast enough.
    private static boolean judge(Report report, int rate) {
      boolean hasErrors = hasErrors(report);
      int reached = (int) report.rate() + 1;
      boolean keepsUp = report.rate() / rate > LOWEST_SHARE;
      System.out.println(
          (keepsUp ? "PASS: Throughput is %d writes/s" : "FAIL: Throughput too low: %d writes/s")
              .formatted(reached));
      double slowest = report.micros().getMaxValue() / 1e6;
      double deviation = report.micros().getStdDeviation() / 1e6;
      boolean isQuick = slowest <= SLOWEST_SECONDS;
      boolean isSteady = deviation <= HIGHEST_DEVIATION_SECONDS;
      System.out.println(
          text(isQuick ? "PASS: Slowest request took" : "Slowest request took too long:", slowest));
      System.out.println(text(isSteady ? "PASS: Stddev is" : "Stddev too high:", deviation));
      boolean passes = !hasErrors && keepsUp && isQuick && isSteady;
      System.out.println(passes ? "PASS" : "FAIL");
      return passes;
    }

    private static String text(String what, double time) {
      return String.format(Locale.ROOT, "%s %fs", what, time);
    }
  }

  /// `sampo check datascale`.
  @Command(
      name = "datascale",
      description = {
        "Measures the memory that the first endpoint needs for data.",
        "Writes key-values of 1 KiB, and deletes them. Loads: s is 10,000 key-values; m 100,000; l"
            + " 1,000,000; xl 3,000,000."
      })
  static final class Datascale extends LoadCheck {

    private static final int KEY_BYTES = 512;
    private static final int VALUE_BYTES = 512;
    private static final double MEGABYTE = 1024 * 1024;

    @Option(
        names = "--prefix",
        defaultValue = "/etcdctl-check-datascale/",
        description = "Prefix of the keys, which must be unused (default: ${DEFAULT-VALUE}).")
    private String prefix = "";

    @Option(
        names = "--total",
        paramLabel = "N",
        description = "Number of key-values, instead of that of --load.")
    private long total;

    @Override
    String prefix() {
      return prefix;
    }

    @Override
    int check(Connection cluster, Size size) throws IOException, InterruptedException {
      return switch (size) {
        case s -> check(cluster, 10_000, 50);
        case m -> check(cluster, 100_000, 200);
        case l -> check(cluster, 1_000_000, 500);
        case xl -> check(cluster, 3_000_000, 1_000);
      };
    }

    private int check(Connection cluster, long usual, int clients)
        throws IOException, InterruptedException {
      long pairs = total > 0 ? total : usual;
      long before = options.residentMemory();
      System.out.printf(
          "Start data scale check for work load [%d key-value pairs, %d bytes per key-value,"
              + " %d concurrent clients].%n",
          pairs, KEY_BYTES + VALUE_BYTES, clients);
      var wanted =
          new Load(
              options.endpoints(),
              options.dial(),
              Math.min(clients, MAX_CONNECTIONS),
              clients,
              1,
              Duration.ZERO,
              pairs,
              Duration.ofDays(1),
              0);
      Report report;
      long after;
      try {
        report = put(wanted, KEY_BYTES, VALUE_BYTES);
        after = options.residentMemory();
      } finally {
        cleanUp(cluster);
      }
      if (hasErrors(report)) {
        return 1;
      }
      System.out.printf(
          Locale.ROOT,
          "PASS: Approximate system memory used : %.2f MB.%n",
          (after - before) / MEGABYTE);
      return 0;
    }
  }
}
