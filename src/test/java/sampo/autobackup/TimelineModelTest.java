package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.TestAbortedException;
import process.fixture.AgeKey;
import sampo.backup.archive.Archive;
import sampo.backup.archive.Keep;
import sampo.backup.archive.Owner;
import sampo.backup.archive.Point;
import sampo.backup.archive.Restorable.Problem;
import sampo.backup.archive.UncertainTimelineException;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.backup.destination.ServerSideEncryption;
import sampo.config.BackupSettings;
import sampo.etcd.mvccpb.KeyValue;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.storage.MemoryBackend;

/// Clusters with equal flags come and go in one `--backup-dir`, as [Step] lists. After each step:
///
/// 1. No member has replaced or deleted a file that another cluster needs.
/// 2. A member that says that it is healthy has its state restored, with its current key alone.
/// 3. An undo reads the model's state of its own cluster, or fails.
/// 4. A restore without a choice has the state of the cluster that ran at that time, or fails. It
///    succeeds as long as there were only restores and forced new clusters.
///
/// [ArchiveModelTest] checks the details within one timeline. `-Darchive.seeds=N` runs more seeds.
///
/// This class finds a cluster that takes the files of another one for its own after an unusual
/// order of these steps.
@Tag("slow")
final class TimelineModelTest {

  private enum Step {
    WRITE,
    RESTART,
    RENAME,
    RESTORE,
    FORCE,
    CHANGE_KEY,
    REJECT_DELETIONS,
    OUTAGE,
    // After any of the following, a restore may need a choice, or have lost its files.
    VANISH,
    ROLL_BACK,
    COPY,
    EMPTY,
    TWIN,
    STOP_ONE,
    STEP_CLOCK
  }

  private static final Duration TICK = Duration.ofSeconds(5);

  @TempDir private Path folder;

  private SplittableRandom random = new SplittableRandom(0);
  private Instant now = Instant.parse("2024-01-01T00:00:00Z");
  private final List<AgeKey> keys = new ArrayList<>();
  private final List<Cluster> clusters = new ArrayList<>();
  private final List<Cluster> running = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();

  /// The cluster that has written each existing file.
  private final Map<String, Cluster> writers = new HashMap<>();

  private boolean isContinuous;

  private final class Cluster {
    final ArchivedLog log;
    final long id;
    Instant ended = Instant.MAX;
    ArchivedMember member;
    @Nullable AgeKey key = keys.isEmpty() ? null : keys.getLast();

    /// The first entry that it does not share with a cluster that it was copied from.
    final int firstOwn;

    Cluster(ArchivedLog log, long id) {
      this.log = log;
      this.id = id;
      this.firstOwn = log.entries().size();
      log.millis = now.toEpochMilli();
      log.elect();
      this.member = start("m1");
      clusters.add(this);
      running.add(this);
    }

    ArchivedMember start(String name) {
      var settings =
          new BackupSettings(
              location(),
              key == null ? Encryption.NONE : Encryption.to(key.recipient()),
              Duration.ofSeconds(isContinuous ? 150 : 40),
              Keep.newest(1 + random.nextInt(3)),
              isContinuous,
              ServerSideEncryption.DEFAULT);
      var started = new ArchivedMember(new Owner(name, id), log, settings, () -> now);
      started.destination.onCommit = file -> assertThat(writers.put(file, this)).isIn(null, this);
      started.destination.onDelete = this::deletes;
      return started;
    }

    /// A copy may expire the files of an original that has written nothing since the copy.
    private void deletes(String file) {
      Cluster writer = writers.remove(file);
      if (writer != null && !writer.equals(this)) {
        assertThat(log.entries().getFirst())
            .as("the deleted %s", file)
            .isSameAs(writer.log.entries().getFirst());
      }
    }

    /// The time of the last state that it has reported as restorable.
    Instant reported = Instant.MAX;

    void stop() {
      reported = Instant.ofEpochMilli(member.health.restorableMillis());
      member.kill();
      running.remove(this);
      ended = now;
      now = now.plusSeconds(3);
    }

    Optional<ArchivedLog.Entry> at(long revision) {
      return log.entries().reversed().stream().filter(e -> e.revision() == revision).findFirst();
    }

    long revisionAt(Instant time) {
      return log.entries().stream()
          .filter(e -> e.millis() <= time.toEpochMilli())
          .mapToLong(ArchivedLog.Entry::revision)
          .max()
          .orElse(0);
    }

    boolean has(long revision, List<KeyValue> found) {
      return at(revision).filter(entry -> entry.keys().equals(found)).isPresent();
    }
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("archive.seeds", 4));
  }

  private Location location() {
    return new Location.Directory(folder.resolve("saved"));
  }

  private Destination withAllKeys() throws IOException {
    return location().open(Encryption.withIdentities(keys.stream().map(AgeKey::file).toList()));
  }

  private long life() {
    return clusters.size() + 1;
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyRestoreAndUndoHasTheModelsStateOrFails(long seed) throws Exception {
    random = new SplittableRandom(seed);
    isContinuous = seed % 4 != 3;
    if (seed % 2 == 1) {
      keys.add(AgeKey.generate(folder.resolve("key0")));
    }
    var _ = new Cluster(new ArchivedLog(life()), 7);
    pass(14);
    for (int i = 0; i < 12; i++) {
      int kinds = i < 4 ? Step.VANISH.ordinal() : Step.values().length;
      int first = i >= 4 && random.nextBoolean() ? Step.VANISH.ordinal() : 0;
      // So that few seeds have every kind of step.
      int planned = (int) ((seed * 4 + i / 2) % (i < 4 ? kinds : Step.values().length));
      steps.add(Step.values()[i % 2 == 0 ? planned : random.nextInt(first, kinds)]);
      try {
        take(steps.getLast(), running.get(random.nextInt(running.size())));
        // A minute, in which a member must notice and heal everything.
        pass(12);
        for (Cluster cluster : running) {
          checkHealth(cluster);
          checkUndo(cluster);
        }
        checkNewest();
        checkTime();
        checkTimelineOfTime();
      } catch (TestAbortedException withoutAge) {
        throw withoutAge;
      } catch (AssertionError | IOException | RuntimeException failed) {
        throw new AssertionError("seed %d, after %s: %s".formatted(seed, steps, failed), failed);
      }
    }
  }

  private void pass(int ticks) throws InterruptedException {
    for (int i = 0; i < ticks; i++) {
      now = now.plus(TICK);
      for (Cluster cluster : running) {
        cluster.log.millis = now.toEpochMilli();
        cluster.log.put("heartbeat", cluster.log.revision() + " of " + clusters.indexOf(cluster));
        cluster.log.appendAny(random);
        if (random.nextInt(20) == 0) {
          cluster.log.elect();
        }
        cluster.member.apply(Integer.MAX_VALUE);
        cluster.member.tick();
      }
    }
  }

  private void take(Step step, Cluster cluster) throws Exception {
    ArchivedMember member = cluster.member;
    int size = cluster.log.entries().size();
    int earlier = random.nextInt(Math.max(cluster.firstOwn + 1, size - 60), size);
    switch (step) {
      case WRITE -> pass(random.nextInt(30));
      case RESTART -> {
        member.backend.crash(0);
        member.restart();
      }
      case RENAME -> {
        member.kill();
        cluster.member = cluster.start("n" + steps.size());
      }
      case RESTORE -> restore(cluster);
      case FORCE -> {
        cluster.stop();
        var log = cluster.log.copy(size, life());
        log.force();
        var _ = new Cluster(log, 7 + life());
      }
      case CHANGE_KEY -> {
        cluster.key = AgeKey.generate(folder.resolve("key" + keys.size()));
        keys.add(cluster.key);
        member.encrypt(Encryption.to(cluster.key.recipient()));
        member.restart();
      }
      case REJECT_DELETIONS -> member.destination.rejectsDeletions ^= true;
      case OUTAGE -> {
        member.destination.isDown = true;
        pass(random.nextInt(20));
        member.destination.isDown = false;
        member.destination.losesResponse = true;
        // The backoff after failed backups.
        pass(32);
      }
      case VANISH -> vanish();
      case ROLL_BACK, COPY -> {
        if (step == Step.ROLL_BACK) {
          cluster.stop();
        }
        var _ = new Cluster(cluster.log.copy(earlier, life()), cluster.id);
      }
      case EMPTY, TWIN -> {
        if (step == Step.EMPTY) {
          cluster.stop();
        }
        var _ = new Cluster(new ArchivedLog(life()), cluster.id);
      }
      case STOP_ONE -> running.stream().skip(1).findFirst().ifPresent(Cluster::stop);
      case STEP_CLOCK -> now = now.plusSeconds(random.nextInt(-4000, 4000));
    }
  }

  private void vanish() throws IOException {
    int oneIn = random.nextBoolean() ? 1 : 8;
    try (Stream<Path> files = Files.walk(folder.resolve("saved"))) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        if (random.nextInt(oneIn) == 0) {
          Files.delete(file);
          writers.remove(folder.resolve("saved").relativize(file).toString().replace(".age", ""));
        }
      }
    }
  }

  private void restore(Cluster lost) throws IOException {
    lost.stop();
    Archive archive = pastOf(lost, withAllKeys());
    Point point = archive.newest();
    var rows = new MemoryBackend();
    try (var state = archive.load(point, true, _ -> {})) {
      state.restore(rows, 0);
    }
    var log = ArchivedLog.restoredFrom(lost.at(point.revision()).orElseThrow(), rows, life());
    var _ = new Cluster(log, 7 + life());
  }

  private Archive pastOf(Cluster cluster, Destination destination) throws IOException {
    return Archive.ofStore(
        destination, cluster.id, cluster.member.store.lineage().toBytes(), folder);
  }

  private static List<KeyValue> keys(Archive archive, Point point) throws IOException {
    try (var state = archive.load(point, false, _ -> {})) {
      return state.next();
    }
  }

  private void checkHealth(Cluster cluster) throws IOException {
    BackupHealth health = cluster.member.health;
    assertThat(health.result().problem()).isEqualTo(Problem.NONE);
    if (isContinuous) {
      assertThat(health.age()).isLessThanOrEqualTo(Duration.ofSeconds(10));
    }
    var key = Encryption.withIdentities(Stream.ofNullable(cluster.key).map(AgeKey::file).toList());
    Archive archive = pastOf(cluster, location().open(key));
    Point point = archive.newest();
    assertThat(point.revision()).isGreaterThanOrEqualTo(health.restorableRevision());
    assertThat(keys(archive, point)).isEqualTo(cluster.at(point.revision()).orElseThrow().keys());
  }

  private void checkUndo(Cluster cluster) throws IOException {
    Archive archive = pastOf(cluster, withAllKeys());
    long revision = Math.max(1, cluster.log.revision() - random.nextInt(80));
    try {
      List<KeyValue> found = keys(archive, archive.find(new Moment.Revision(revision), now));
      // A restored cluster has its parent's revisions.
      cluster.at(revision).ifPresent(entry -> assertThat(found).isEqualTo(entry.keys()));
    } catch (HistoryException lacking) {
      assertThat(lacking.isTooOld()).isTrue();
    }
  }

  private void checkNewest() throws IOException {
    var archive = Archive.open(withAllKeys(), 0, 0, folder);
    try {
      Point point = archive.newest();
      List<KeyValue> found = keys(archive, point);
      assertThat(running).as("the clusters that the restore may mean").hasSize(1);
      assertThat(point.revision())
          .isGreaterThanOrEqualTo(running.getFirst().member.health.restorableRevision());
      assertThat(running.getFirst().has(point.revision(), found)).isTrue();
      // Files of a rival are never passed over in silence.
      assertThat(steps.getLast()).isNotIn(Step.EMPTY, Step.TWIN);
    } catch (UncertainTimelineException several) {
      assertThat(steps)
          .as(several.getMessage())
          .anyMatch(s -> s.ordinal() >= Step.VANISH.ordinal());
      for (Cluster cluster : running) {
        assertThat(archive.candidates())
            .anySatisfy(candidate -> {
              assertThat(candidate.revision())
                  .isEqualTo(cluster.member.health.restorableRevision());
              assertThat(candidate.to()).isAfter(now.minusSeconds(60));
              var chosen = Archive.open(withAllKeys(), 0, candidate.timeline(), folder);
              assertThat(cluster.has(candidate.revision(), keys(chosen, chosen.newest()))).isTrue();
            });
      }
    }
  }

  /// A time means the cluster that ran then, also after its end, and none of two that ran at once.
  private void checkTimelineOfTime() throws IOException {
    var archive = Archive.open(withAllKeys(), 0, 0, folder);
    if (running.size() > 1 && !steps.contains(Step.STEP_CLOCK)) {
      assertThatThrownBy(() -> archive.find(new Moment.At(now.minusSeconds(45)), now))
          .isInstanceOf(UncertainTimelineException.class);
    }
    if (isContinuous && steps.stream().allMatch(s -> s.ordinal() < Step.VANISH.ordinal())) {
      for (Cluster old : clusters.subList(0, clusters.size() - 1)) {
        Point point = archive.find(new Moment.At(old.reported), now);
        assertThat(point.clusterId()).isEqualTo(old.id);
        assertThat(old.has(point.revision(), keys(archive, point))).isTrue();
      }
    }
  }

  private void checkTime() throws IOException {
    Instant time = now.minusSeconds(random.nextInt(200));
    var archive = Archive.open(withAllKeys(), 0, 0, folder);
    try {
      Point point = archive.find(new Moment.At(time), now);
      List<KeyValue> found = keys(archive, point);
      boolean isExact = point.earlierBackup().isEmpty() && !steps.contains(Step.STEP_CLOCK);
      assertThat(clusters)
          .filteredOn(each -> !isExact || !each.ended.isBefore(time))
          .as("a cluster with revision %d at %s", point.revision(), time)
          .anyMatch(each ->
              each.has(point.revision(), found)
                  && (!isExact || each.revisionAt(time) == point.revision()));
    } catch (HistoryException | UncertainTimelineException rejected) {
      assertThat(rejected).hasMessageMatching("(?s).{20,}");
    }
  }
}
