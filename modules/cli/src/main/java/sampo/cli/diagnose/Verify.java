package sampo.cli.diagnose;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import sampo.cli.connect.ClientOptions;
import sampo.tools.client.Dial;
import sampo.tools.probe.Findings;
import sampo.tools.probe.FindingsReport;
import sampo.tools.probe.Plan;
import sampo.tools.probe.PrefixInUse;
import sampo.tools.probe.Probe;

/// `sampo verify`: checks the guarantees of a running cluster.
@Command(
    name = "verify",
    description = {
      "Checks the guarantees of a running Sampo or etcd cluster.",
      "Runs a short workload under its own prefix, and checks that responses are linearizable, no"
          + " acknowledged write is lost, watchers get every event once and in order, and leases"
          + " last as long as granted.",
      "Deletes its keys afterwards. If a check fails, prints the violation and exits with 1."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class Verify implements Callable<Integer> {

  @Mixin private ClientOptions options = new ClientOptions();

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "10",
      description = "Duration in seconds (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "8",
      description =
          "Number of clients; three in four stay on one member (default: ${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "10",
      description = "Number of keys (default: ${DEFAULT-VALUE}).")
  private int keys;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "100",
      description = "Maximum requests per second of each client (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--watchers",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of clients that watch all keys (default: ${DEFAULT-VALUE}).")
  private int watchers;

  @Option(
      names = "--leases",
      paramLabel = "N",
      defaultValue = "2",
      description = "Number of clients that hold short leases (default: ${DEFAULT-VALUE}).")
  private int leases;

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Prefix of the keys, which must be unused (default: sampo-verify/RANDOM/).")
  private @Nullable String prefix;

  @Option(names = "--seed", paramLabel = "N", description = "Random seed.")
  private @Nullable Long seed;

  private Optional<Findings> result = Optional.empty();

  /// Returns the findings, once the command has run. Its exit code does not tell a violation from a
  /// check without a result.
  public Optional<Findings> findings() {
    return result;
  }

  @Override
  public Integer call() throws InterruptedException {
    var dial = options.dial();
    var plan = plan(dial);
    try (var cluster = options.connect(plan.endpoints(), dial)) {
      cluster.requireMember();
    }
    try (Probe probe = start(plan)) {
      Thread undo = Thread.ofPlatform().unstarted(probe::abort);
      Runtime.getRuntime().addShutdownHook(undo);
      long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
      while (System.nanoTime() < end) {
        LockSupport.parkNanos(end - System.nanoTime());
      }
      probe.stop();
      Findings findings = probe.judge();
      result = Optional.of(findings);
      boolean clean = probe.cleanUp();
      Runtime.getRuntime().removeShutdownHook(undo);
      FindingsReport report = new FindingsReport(findings);
      switch (options.format()) {
        case simple, fields, table, protobuf -> {
          System.out.print(report.text());
          System.out.println("cleaned up    " + (clean ? "yes" : "NO: no member answered"));
        }
        case json -> System.out.println(report.json());
      }
      return findings.holds() && clean ? 0 : 1;
    }
  }

  private Probe start(Plan plan) {
    try {
      return Probe.start(plan);
    } catch (PrefixInUse e) {
      throw options.misuse(String.valueOf(e.getMessage()));
    }
  }

  private Plan plan(Dial dial) {
    try {
      return new Plan(
          options.endpoints(),
          dial,
          prefix == null ? "sampo-verify/" + UUID.randomUUID() + "/" : prefix,
          clients,
          keys,
          rate,
          options.commandTimeout(),
          seed == null ? ThreadLocalRandom.current().nextLong() : seed,
          Plan.Revisions.SHARED,
          /* mayBeEtcd= */ true,
          new Plan.SideCounts(watchers, leases));
    } catch (IllegalArgumentException e) {
      throw options.misuse(String.valueOf(e.getMessage()));
    }
  }
}
