package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.backup.archive.Keep;
import sampo.backup.archive.Owner;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.backup.destination.ServerSideEncryption;
import sampo.backup.file.BackupFile;
import sampo.backup.file.BackupFile.Digest;
import sampo.config.BackupSettings;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.PublishMember;
import sampo.state.mvcc.RandomStore;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.Throttle;

/// Members save backups in turns, keep the last ones, and replace none by a worse one.
final class ScheduledBackupsTest {

  private static final Duration INTERVAL = Duration.ofHours(6);
  private static final Instant MIDNIGHT = Instant.parse("2030-01-01T00:00:00Z");

  @TempDir private Path folder;

  private RandomStore random = new RandomStore(1);
  private Instant now = MIDNIGHT.plus(Duration.ofHours(1));
  private boolean hasLeader = true;
  private boolean isCorrupt;
  private final Map<ScheduledBackups, BackupHealth> health = new HashMap<>();

  private BackupSettings settings(int keep) {
    var location = new Location.Directory(folder.resolve("saved"));
    return new BackupSettings(
        location,
        Encryption.NONE,
        INTERVAL,
        Keep.newest(keep),
        false,
        ServerSideEncryption.DEFAULT);
  }

  private ScheduledBackups member(int position, int keep) {
    return member(position, keep, 0);
  }

  private ScheduledBackups member(int position, int keep, long reserve) {
    var settings = settings(keep);
    var owner = new Owner("m/" + position, 7);
    var files = new BackupDirectory(settings, settings.open(), owner, folder, reserve, () -> 0);
    var member =
        new ScheduledBackups.Member(
            () -> new BackupTimes.Turn(position, 3),
            new BackupEpoch(
                random.store(),
                () ->
                    hasLeader
                        ? CompletableFuture.completedFuture(true)
                        : CompletableFuture.failedFuture(new IOException("no leader")),
                this::publish),
            () -> isCorrupt,
            random.store(),
            Throttle.FULL);
    var checks = new BackupHealth(settings, files, random.store(), null, () -> now);
    var backups = new ScheduledBackups(settings, files, member, checks, () -> now);
    health.put(backups, checks);
    return backups;
  }

  private CompletableFuture<Boolean> publish() {
    Store store = random.store();
    var proposal = Proposal.newBuilder().setPublishMember(PublishMember.getDefaultInstance());
    var batch = store.begin();
    batch.recordEntry(
        store.appliedIndex() + 1, 1, proposal.setProposerLife(now.toEpochMilli()).build());
    batch.commit(store.appliedIndex() + 1, 1);
    return CompletableFuture.completedFuture(true);
  }

  /// Ticks every 10 s in the first and the last ten minutes. Ticks between them are rarer, because
  /// each listing of the files takes CPU time.
  private void pass(Duration time, List<ScheduledBackups> members) throws InterruptedException {
    for (long second = 0; second < time.toSeconds(); ) {
      for (var member : members) {
        Objects.requireNonNull(health.get(member)).tick();
        member.tick(() -> {});
      }
      int step = second < 600 || time.toSeconds() - second <= 600 ? 10 : 600;
      second += step;
      now = now.plusSeconds(step);
    }
  }

  private List<String> saved(String prefix) throws IOException {
    if (!Files.exists(folder.resolve("saved"))) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder.resolve("saved"))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith(prefix) && !name.startsWith("."))
          .sorted()
          .toList();
    }
  }

  @Test
  void membersTakeTurnsAndKeepTheirLastBackups() throws Exception {
    random.write(50);
    var members = IntStream.range(0, 3).mapToObj(i -> member(i, 2)).toList();
    pass(Duration.ofMinutes(10), members);
    assertThat(saved("m_"))
        .containsExactly(
            "m_0-0000000000000007-20300101T010100Z.db",
            "m_1-0000000000000007-20300101T010200Z.db",
            "m_2-0000000000000007-20300101T010300Z.db");
    Path other = Files.createFile(folder.resolve("saved/m_0-0000000000000008-20300101T000000Z.db"));

    pass(Duration.ofHours(23), members);
    assertThat(saved("m_0-0000000000000007"))
        .containsExactly(
            "m_0-0000000000000007-20300101T180000Z.db", "m_0-0000000000000007-20300102T000000Z.db");
    assertThat(saved("m_1"))
        .containsExactly(
            "m_1-0000000000000007-20300101T140000Z.db", "m_1-0000000000000007-20300101T200000Z.db");
    assertThat(saved("m_2"))
        .containsExactly(
            "m_2-0000000000000007-20300101T160000Z.db", "m_2-0000000000000007-20300101T220000Z.db");
    assertThat(other).exists();
    for (String name : saved("m_1")) {
      try (var backup = BackupFile.open(folder.resolve("saved").resolve(name), Digest.REQUIRED)) {
        assertThat(backup.verify().revision()).isEqualTo(random.store().view().revision());
      }
    }
  }

  @Test
  void aRestartKeepsTheTimes() throws Exception {
    pass(Duration.ofHours(6), List.of(member(1, 8)));
    assertThat(saved("m_1")).hasSize(2);
    var restarted = member(1, 8);
    pass(Duration.ofHours(5), List.of(restarted));
    assertThat(saved("m_1"))
        .containsExactly(
            "m_1-0000000000000007-20300101T010200Z.db",
            "m_1-0000000000000007-20300101T020000Z.db",
            "m_1-0000000000000007-20300101T080000Z.db");
    assertThat(restarted.age())
        .isEqualTo(Duration.between(MIDNIGHT.plus(Duration.ofHours(8)), now));

    now = now.plus(Duration.ofDays(30));
    pass(Duration.ofMinutes(5), List.of(member(1, 8)));
    assertThat(saved("m_1")).as("the missing one follows at once").hasSize(4);
  }

  @Test
  void aFailureIsRepeatedSoonerAndLeavesNoFile() throws Exception {
    Files.createFile(folder.resolve("saved"));
    var member = member(0, 8);
    pass(Duration.ofMinutes(2), List.of(member));
    assertThat(folder.resolve("saved")).isEmptyFile();
    Files.delete(folder.resolve("saved"));
    hasLeader = false;
    pass(Duration.ofMinutes(3), List.of(member));
    assertThat(saved("")).isEmpty();
    hasLeader = true;
    isCorrupt = true;
    pass(Duration.ofMinutes(10), List.of(member));
    assertThat(saved("")).isEmpty();
    assertThat(member.age()).isEqualTo(Duration.ofMinutes(15));
    isCorrupt = false;
    pass(Duration.ofMinutes(10), List.of(member));
    assertThat(saved("")).hasSize(1);
  }

  /// A file with a later time stays from when the clock was wrong. It neither delays a backup nor
  /// takes the place of a new one.
  @Test
  void aWrongClockStopsNothing() throws Exception {
    Instant today = now;
    now = now.plus(Duration.ofDays(3000));
    pass(Duration.ofMinutes(5), List.of(member(0, 1)));
    now = today;
    var names = new ArrayList<>(saved(""));
    pass(Duration.ofMinutes(5), List.of(member(0, 1)));
    assertThat(saved("")).hasSize(1).doesNotContainAnyElementsOf(names);
  }

  @Test
  void aBackupIsNotBegunWithoutSpace() throws Exception {
    var member = member(0, 1, Long.MAX_VALUE / 2);
    pass(Duration.ofMinutes(2), List.of(member));
    assertThat(member.failure()).contains("free some space, or keep fewer backups (--backup-keep)");
    assertThat(saved("")).isEmpty();
  }

  @Test
  void anEmptiedClusterDisplacesNoBackupBeforeIt() throws Exception {
    random.write(50);
    pass(Duration.ofHours(12), List.of(member(0, 2)));
    List<String> before = saved("");
    for (int restart = 0; restart < 2; restart++) {
      random = new RandomStore(2);
      random.write(100);
      pass(Duration.ofHours(24), List.of(member(0, 2)));
    }
    assertThat(saved("")).containsAll(before).hasSize(2 + 2 + 2);
  }

  @Test
  void backupsWithoutKeysDoNotDisplaceTheLastOneWithKeys() throws Exception {
    random.write(50);
    pass(Duration.ofHours(12), List.of(member(0, 2)));
    String last = saved("").getLast();
    var batch = random.store().begin();
    var all = KeyRange.ZERO_BYTE;
    batch.deleteRange(DeleteRangeRequest.newBuilder().setKey(all).setRangeEnd(all).build());
    batch.commit(1000, 1);
    for (int restart = 0; restart < 2; restart++) {
      pass(Duration.ofHours(24), List.of(member(0, 2)));
      assertThat(saved("")).startsWith(last).hasSize(3);
    }
  }
}
