package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.backup.archive.Archive;
import sampo.backup.archive.Keep;
import sampo.backup.archive.Owner;
import sampo.backup.destination.Destination;
import sampo.history.Moment;
import sampo.storage.MemoryBackend;

/// Measures the costs of the archive, and prints them. The member runs in virtual time, and the
/// restore in real time, with 30 ms added to each request. `-Darchive.minutes=1440` measures the
/// whole day; the default is a short run that is extrapolated.
///
/// This class finds an archive that is right but sends too many requests or leaves too many files.
@Tag("slow")
final class ArchiveCostTest {

  private static final int MINUTES = Integer.getInteger("archive.minutes", 29);
  private static final int WRITES_PER_SECOND = 5;

  @TempDir private Path folder;

  private Instant now = Instant.parse("2024-01-01T00:00:00Z");
  private final ArchivedLog log = new ArchivedLog();

  private ArchivedMember start() throws InterruptedException {
    var keep = new Keep(8, Duration.ofDays(2), 7, 4);
    var member =
        new ArchivedMember(
            new Owner("m1", 7), log, folder.resolve("saved"), Duration.ofHours(6), keep, () -> now);
    member.tick();
    return member;
  }

  @Test
  void anIdleMemberSendsAtMostTwoRequestsAMinute() throws Exception {
    var member = start();
    int minutes = Math.max(MINUTES, 60);
    for (int second = -60; second < minutes * 60; second++) {
      member.destination.requests.updateAndGet(second == 0 ? _ -> 0 : count -> count);
      now = now.plusSeconds(1);
      member.tick();
    }
    double rate = member.destination.requests.get() / (double) minutes;
    System.out.printf("requests of an idle member: %.2f a minute%n", rate);
    assertThat(rate).isLessThanOrEqualTo(2);
    assertThat(member.health.age()).isLessThanOrEqualTo(Duration.ofSeconds(5));
  }

  @Test
  void steadyWritesLeaveFewFilesAndLoseFewSeconds() throws Exception {
    var member = start();
    var random = new SplittableRandom(1);
    long mostLost = 0;
    for (int second = 0; second < MINUTES * 60 - 1; second++) {
      now = now.plusSeconds(1);
      log.millis = now.toEpochMilli();
      for (int i = 0; i < WRITES_PER_SECOND; i++) {
        log.put("/registry/leases/" + random.nextInt(20), ("{\"renewed\":" + now + "}").repeat(8));
      }
      if (second % 300 == 299) {
        log.compact(log.revision() - 100);
      }
      member.apply(Integer.MAX_VALUE);
      mostLost = Math.max(mostLost, log.revision() - member.health.restorableRevision());
      member.tick();
    }
    var files = member.settings.open().listAll("m1");
    System.out.printf(
        "after %d minutes: %d objects, %d kB; most seconds that were not restorable: %d%n",
        MINUTES,
        files.size(),
        files.stream().mapToLong(Destination.Entry::bytes).sum() / 1000,
        mostLost / WRITES_PER_SECOND);
    assertThat(files).hasSizeLessThan(130 + MINUTES * 850 / 1440);
    assertThat(mostLost / WRITES_PER_SECOND).isLessThanOrEqualTo(5);
    restore(member);
  }

  private void restore(ArchivedMember member) throws Exception {
    var bucket = new WatchedDestination(member.settings.open());
    bucket.isReadable = true;
    bucket.latency = Duration.ofMillis(30);
    Instant time = now.minusSeconds(10);
    long began = System.nanoTime();
    var archive = Archive.open(bucket, 0, 0, folder);
    try (var state = archive.load(archive.find(new Moment.At(time), now), false, _ -> {})) {
      state.restore(new MemoryBackend(), 1);
      System.out.printf(
          "restore across %d minutes: %.1f s, %d requests%n",
          Math.min(MINUTES, 360), (System.nanoTime() - began) / 1e9, bucket.requests.get());
      assertThat(state.next()).isEqualTo(log.at(time.toEpochMilli()).keys());
    }
  }
}
