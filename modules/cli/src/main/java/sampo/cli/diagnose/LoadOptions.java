package sampo.cli.diagnose;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import sampo.cli.connect.ClientOptions;
import sampo.cli.process.ProgressBar;
import sampo.tools.bench.Load;

/// The options of `sampo bench` for the amount and the duration of the load.
final class LoadOptions {

  private static final Duration LONGEST = Duration.ofDays(1);
  private static final Duration DEFAULT_LENGTH = Duration.ofSeconds(10);

  @Option(
      names = "--conns",
      paramLabel = "N",
      defaultValue = "1",
      description = "Connections, spread over the endpoints (default: ${DEFAULT-VALUE}).")
  private int connections;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "1",
      description = "Clients, spread over the connections (default: ${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--threads",
      paramLabel = "N",
      defaultValue = "1",
      description = "Threads of the load generator (default: ${DEFAULT-VALUE}).")
  private int threads;

  @Option(names = "--total", paramLabel = "N", description = "Total number of requests.")
  private @Nullable Long total;

  @Option(names = "--seconds", paramLabel = "S", description = "Duration in seconds (default: 10).")
  private @Nullable Integer seconds;

  @Option(
      names = "--warmup",
      paramLabel = "S",
      defaultValue = "0",
      description = "Warm-up time in seconds, which is not measured (default: 0).")
  private int warmupSeconds;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Maximum requests per second; latency is then measured from the scheduled time.")
  private long ratePerSecond;

  @Option(names = "--no-progress", description = "Show no progress bar.")
  private boolean noProgress;

  /// @throws NoMemberResponds if no member can be reached
  Load load(ClientOptions options) {
    var dial = options.dial();
    try (var cluster = options.connect(options.endpoints(), dial)) {
      var load =
          new Load(
              options.endpoints(),
              dial,
              connections,
              clients,
              threads,
              Duration.ofSeconds(warmupSeconds),
              total == null ? Long.MAX_VALUE : total,
              longest(),
              ratePerSecond);
      cluster.requireMember();
      return load;
    } catch (IllegalArgumentException e) {
      throw options.misuse(String.valueOf(e.getMessage()));
    }
  }

  boolean showsProgress() {
    return !noProgress && ProgressBar.isTerminal(System.console());
  }

  private Duration longest() {
    if (seconds != null) {
      return Duration.ofSeconds(seconds);
    }
    return total == null ? DEFAULT_LENGTH : LONGEST;
  }
}
