package process.availability;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import process.fixture.Folders;
import process.fixture.Processes;
import process.fixture.Program;
import process.fixture.ReleasedJar;
import torture.Sandbox;

/// A Pekko cluster with `sampo-cluster.conf`, beside its twin. This class finds a node that is
/// downed where plain Pekko keeps it, an entity or a singleton that does not respond after a fault,
/// a lost write, and two owners that both write.
///
/// `-Davailability.series=0,1,2-defaults` chooses the [Series], and `-Davailability.subject` the
/// [Setup] that is compared with the twin. `-Davailability.keep=true` keeps the logs.
@Tag("process")
@Timeout(3600)
final class AvailabilityTest {

  private static final Setup SUBJECT =
      Setup.valueOf(System.getProperty("availability.subject", "SAMPO"));

  private static Build build;

  @BeforeAll
  static void createTheBuild() throws IOException {
    Assumptions.assumeTrue(Sandbox.isAllowed(), "no network namespaces on this machine");
    Assumptions.assumeTrue(Program.onPath("nft"), "nftables is not installed");
    Program.NEWEST_ETCD.missing().ifPresent(Assumptions::abort);
    build = new Build(Folders.create("AvailabilityBuild-"));
    build.create();
  }

  @AfterAll
  static void deleteTheBuild() {
    if (build != null) {
      Folders.delete(build.directory());
    }
  }

  static Stream<String> series() {
    return Stream.of(System.getProperty("availability.series", "sample").split(","));
  }

  @ParameterizedTest
  @MethodSource("series")
  void sampoDownsNoMoreNodesThanPlainPekko(String series) throws IOException {
    Path directory = Folders.create("Availability-" + series + "-");

    var own = run(directory, series, SUBJECT);
    var twin = run(directory, series, Setup.TWIN);

    System.out.printf(
        "figure: series %s: %d nodes ended (twin %d), %.1f s without service (twin %.1f s)%n",
        series, own.ends(), twin.ends(), own.secondsWithoutService(), twin.secondsWithoutService());
    assertThat(own.violations()).as("see %s", directory).isEmpty();
    assertThat(twin.violations()).as("the twin, see %s", directory).isEmpty();
    assertThat(own.ends()).as("ended nodes, see %s", directory).isLessThanOrEqualTo(twin.ends());
    delete(directory);
  }

  @Test
  void aRunningClusterAdoptsSampoByARollingRestart() throws IOException {
    assertEnds("adoption", Setup.TWIN, 0);
  }

  @Test
  void aClusterOfTheLastReleaseUpgradesByARollingRestart() throws IOException {
    assertEnds("upgrade", Setup.RELEASED, 0);
  }

  @Test
  void aRestoreFromTheArchiveHasTheEventsUpToItsMoment() throws IOException {
    assertEnds("restore", Setup.SAMPO, 0);
  }

  @Test
  @Tag("long")
  void withLeasesAnOutageEndsOnlyTheOldestNode() throws IOException {
    assertEnds("outage", Setup.LEASES, 1);
  }

  private static void assertEnds(String series, Setup setup, int ends) throws IOException {
    Path directory = Folders.create("Availability-" + series + "-");

    var result = run(directory, series, setup);

    assertThat(result.violations()).as("see %s", directory).isEmpty();
    assertThat(result.ends()).as("ended nodes, see %s", directory).isEqualTo(ends);
    delete(directory);
  }

  private static Trial.Result run(Path directory, String series, Setup setup) throws IOException {
    if (setup == Setup.RELEASED) {
      Program.of(ReleasedJar.last()).missing().ifPresent(Assumptions::abort);
      // The sandbox could not build it.
      var _ = Program.of(ReleasedJar.last()).libraries();
    }
    Path own = Files.createDirectory(directory.resolve(setup.name()));
    var arguments = List.of(own.toString(), build.directory().toString(), series, setup.name());
    var run =
        Processes.run(
            Map.of(), "", Sandbox.command(Trial.class, arguments), Duration.ofMinutes(25));
    System.out.printf("series %s, %s:%n%s", series, setup, run.out());
    assertThat(run.exitCode()).as("%s, see %s", run, own).isZero();
    return Trial.Result.read(own);
  }

  private static void delete(Path directory) {
    if (!Boolean.getBoolean("availability.keep")) {
      Folders.delete(directory);
    }
  }
}
