package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.autobackup.SharedLocation.timeline;
import static sampo.backup.archive.Timelines.BUMP;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.AgeKey;
import sampo.backup.file.EtcdBackup;
import sampo.monitoring.insight.BackupState.AutoRestore;
import sampo.startup.MemberRecord;
import sampo.startup.StartupEnvironment;

/// The evidence that a member without data finds in its backup location, and its check beforehand.
final class BackupLocationTest {

  private final Path folder;
  private final SharedLocation saved;
  private Set<String> addresses = Set.of("a:1");
  private Set<String> unstarted = Set.of();
  private CompletableFuture<Boolean> confirmed = CompletableFuture.completedFuture(true);

  BackupLocationTest(@TempDir Path folder) {
    this.folder = folder;
    this.saved = new SharedLocation(folder.resolve("saved"));
  }

  private MemberRecorder recorder(ArchivedMember member, String token) {
    var cluster =
        new MemberRecorder.Cluster(
            member.owner.clusterId(),
            token,
            () -> new MemberRecorder.Members(addresses, unstarted),
            () -> confirmed,
            member.store);
    return new MemberRecorder(member.settings, member.destination, cluster, saved);
  }

  private List<MemberRecord> records() {
    return saved.reader().read().records();
  }

  private RestoreCheck.Result check(ArchivedMember member, String... flags) {
    var check =
        new RestoreCheck(saved.reader(flags), member.owner.clusterId(), member.store, saved);
    assertThat(check.result().state()).isEqualTo(AutoRestore.UNKNOWN);
    check.tick(member.backups.lastMillis());
    return check.result();
  }

  @Test
  void aReservationIsReadWithoutABackupOrAKeyOnceItIsComplete() throws Exception {
    var many =
        new Random(1).longs(20).mapToObj("[::1%%%x]:2380"::formatted).collect(Collectors.toSet());
    String key = "--backup-recipient=" + AgeKey.generate(folder.resolve("key")).recipient();
    saved
        .reader(key, "--initial-cluster-token=t")
        .reserve(new StartupEnvironment.NewCluster(-7, BUMP), many, false);
    assertThat(records())
        .containsExactly(
            new MemberRecord(-7, MemberRecord.hash("t"), many, Set.of(), BUMP, saved.millis()));
    assertThat(saved.files("")).hasSizeGreaterThan(1).allMatch(name -> name.startsWith("."));
    saved.open().delete(saved.files("").getLast());
    assertThat(records()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theRecordFollowsTheConfirmedMembersWhateverTheClockShows(boolean deletes) throws Exception {
    var recorder = recorder(saved.found(7, "--backup-delete=" + deletes), "etcd-cluster");
    saved.reader().reserve(new StartupEnvironment.NewCluster(7, BUMP), addresses, false);
    recorder.tick();
    saved.now = saved.now.minusSeconds(3);
    addresses = Set.of("a:1", "b:1");
    confirmed = CompletableFuture.failedFuture(new IOException("no leader"));
    recorder.tick();
    assertThat(records()).map(MemberRecord::addresses).containsExactly(Set.of("a:1"));
    confirmed = CompletableFuture.completedFuture(true);
    recorder.tick();
    assertThat(records()).map(MemberRecord::addresses).containsExactly(addresses);
    assertThat(records()).map(MemberRecord::revision).containsExactly(BUMP);
    assertThat(saved.open().list(".members/")).hasSize(deletes ? 1 : 3);

    MemberRecords.list(saved.open()).delete(_ -> true);
    saved.now = saved.now.plusSeconds(60);
    recorder.tick();
    assertThat(records()).hasSize(1);
  }

  @Test
  void theRecordTellsWhichMembersHaveNeverRun() throws Exception {
    var recorder = recorder(saved.found(7), "t");
    addresses = Set.of("a:1", "b:1");
    unstarted = Set.of("b:1");
    recorder.tick();
    assertThat(records()).map(MemberRecord::addresses).containsExactly(addresses);
    assertThat(records()).map(MemberRecord::unstarted).containsExactly(unstarted);
    unstarted = Set.of();
    recorder.tick();
    assertThat(records()).map(MemberRecord::unstarted).containsExactly(unstarted);
  }

  @Test
  void aMemberWithoutItsTokenKeepsTheRecordOfThatTokenCurrent() throws Exception {
    var member = saved.found(7);
    recorder(member, "t").tick();
    addresses = Set.of("a:1", "b:1");
    recorder(member, "etcd-cluster").tick();
    recorder(saved.restore(8, saved.save(member), BUMP), "etcd-cluster").tick();
    assertThat(records())
        .filteredOn(each -> each.token() == MemberRecord.hash("t"))
        .map(MemberRecord::addresses)
        .containsExactly(addresses, addresses);
  }

  @Test
  void theEndOfATimelineIsKnownAsFarAsTheKeyAllows() throws Exception {
    var key = AgeKey.generate(folder.resolve("key"));
    var member = saved.found(7, "--backup-recipient=" + key.recipient());
    member.log.elect();
    saved.save(member);
    String flag = "--initial-snapshot-identity=";
    assertThat(saved.reader(flag + key.file()).read().timelines().getFirst())
        .extracting("root", "term", "index", "revision")
        .containsExactly(timeline(member), 2L, member.store.appliedIndex(), 3L);
    assertThat(saved.reader().read().timelines().getFirst())
        .extracting("root", "term", "index", "revision")
        .containsExactly(0L, 0L, member.store.appliedIndex(), 3L);
    assertThat(check(member, flag + key.file()).state()).isEqualTo(AutoRestore.READY);
    assertThat(
            check(
                    member,
                    "--backup-recipient=" + key.recipient(),
                    flag + folder.resolve("elsewhere"))
                .state())
        .isEqualTo(AutoRestore.NEEDS_KEY);
    assertThat(check(member, flag + AgeKey.generate(folder.resolve("wrong")).file()).failure())
        .contains("another key");
  }

  @Test
  void theCheckFindsACopyThatWritesToTheLocation() throws Exception {
    var member = saved.found(7);
    saved.restore(8, saved.save(member), BUMP);
    assertThat(check(member).failure()).contains("is not this cluster's");
    saved.save(member);
    assertThat(check(member).failure()).contains("ambiguous");
  }

  @Test
  void aRecoveryDecidesAgainstAllTimelinesThatHadEnded() throws Exception {
    Path backup = saved.save(saved.found(7));
    saved.restore(8, backup, BUMP);
    saved.found(7);
    assertThat(saved.reader().read().problem()).contains("ambiguous");
    var recovered = saved.restore(9, backup, 2 * BUMP);
    assertThat(saved.reader().read().newest()).isEqualTo(timeline(recovered));
    backup = saved.save(recovered);
    saved.now = saved.now.minusSeconds(8);
    var withSlowClock = saved.restore(10, backup, BUMP);
    assertThat(saved.reader().read().newest()).isEqualTo(timeline(withSlowClock));
  }

  /// @param cluster 0 for a file without an identity, as etcd writes it
  private Path seed(ArchivedMember source, long cluster) throws IOException {
    saved.write(source);
    source.apply(Integer.MAX_VALUE);
    Path file = Files.createTempFile(folder, "seed", ".db");
    try (var backup = new EtcdBackup(source.store, cluster);
        var out = Files.newOutputStream(file)) {
      for (byte[] chunk = backup.next(); chunk != null; chunk = backup.next()) {
        out.write(chunk);
      }
    }
    return file;
  }

  private boolean isUsed(Path seed) {
    var found = saved.reader("--initial-snapshot=" + seed).read();
    assertThat(found.problem()).isEmpty();
    return found.isDeclarationUsed();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 5})
  void aSeedNeverReturnsAndAnotherOneCountsOnce(long cluster) throws Exception {
    var source = new SharedLocation(folder.resolve("source")).found(5);
    Path seed = seed(source, cluster);
    Path next = seed(source, cluster);
    assertThat(isUsed(seed)).isFalse();
    var member = saved.restore(8, saved.save(saved.restore(7, seed, BUMP)), BUMP);
    assertThat(isUsed(seed)).isTrue();
    assertThat(isUsed(folder.resolve("gone.db"))).isTrue();
    assertThat(isUsed(next)).isFalse();
    assertThat(isUsed(saved.save(member))).isFalse();
    assertThat(check(member, "--initial-snapshot=" + next).state()).isEqualTo(AutoRestore.DECLARED);

    assertThat(check(member, "--initial-snapshot=" + seed).state()).isEqualTo(AutoRestore.READY);
    Files.copy(next, seed, StandardCopyOption.REPLACE_EXISTING);
    assertThat(isUsed(seed)).as("a file that is refreshed").isTrue();
    saved.restore(9, next, 3 * BUMP);
    saved.reader("--initial-snapshot=" + next).noteDeclaration(9);
    assertThat(isUsed(next)).isTrue();
  }

  @Test
  void aLaterRecoveryUsesADeclarationUpAlsoWithoutTheKey() throws Exception {
    Path seed = saved.save(saved.found(7));
    var reader =
        saved.reader("--initial-snapshot=" + seed, "--initial-snapshot-declared-at=" + saved.now);
    assertThat(reader.read().isDeclarationUsed()).isFalse();
    saved.restore(
        8, seed, BUMP, "--backup-recipient=" + AgeKey.generate(folder.resolve("key")).recipient());
    assertThat(reader.read().isDeclarationUsed()).isTrue();
  }

  @Test
  void aSeedThatMayBeTheOriginDoesNotWin() throws Exception {
    var earlier = new SharedLocation(folder.resolve("earlier"));
    Path seed = seed(earlier.found(5), 0);
    saved.restore(8, earlier.save(earlier.restore(7, seed, BUMP)), BUMP);
    var found = saved.reader("--initial-snapshot=" + seed).read();
    assertThat(found.isDeclarationUsed()).isTrue();
    assertThat(found.problem()).contains("may descend from --initial-snapshot");
    assertThat(isUsed(earlier.directory)).as("a location as the seed").isTrue();
  }
}
