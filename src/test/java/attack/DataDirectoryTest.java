package attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.Status;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Backups;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// A careless operator and a faulty disk change the files of a member. It serves nothing that was
/// not written, does not take part with data that are not its own, and says what to do. This class
/// finds a foreign or changed file that a process accepts.
@Tag("process")
@Tag("slow")
final class DataDirectoryTest {

  /// The tests share a store. With one value, a test could change an older revision of it.
  private static final String BALANCE = "balance 1234567890";

  private static final String DEPOSIT = "deposit 9081726354";

  @RegisterExtension static final Cluster cluster = Cluster.of(3).withElections();

  private static Path folder(Member member, String... names) {
    return Path.of(member.flags().dataDir().resolve("member").toString(), names);
  }

  private static void put(String key, String value) {
    var _ =
        cluster
            .awaitLeader()
            .kv(Member.TIMEOUT)
            .put(PutRequest.newBuilder().setKey(Bytes.of(key)).setValue(Bytes.of(value)).build());
  }

  private static String get(Member member, String key) {
    var read = RangeRequest.newBuilder().setKey(Bytes.of(key)).setSerializable(true).build();
    return member.kv(Member.TIMEOUT).range(read).getKvs(0).getValue().toStringUtf8();
  }

  private static void stop(Member member) {
    member.terminate();
    assertThat(member.awaitExit()).isZero();
  }

  /// Starts a member that must refuse to run, and returns what it says.
  private static String refusal(Member member) {
    var refused = Processes.run(Map.of(), "", Program.SAMPO.command(member.flags().words()));
    assertThat(refused.exitCode()).as("%s", refused).isEqualTo(1);
    return refused.out() + refused.err();
  }

  /// Changes one digit of a value in the tables of a member's store.
  private static void flipDigit(Member member, String value) throws IOException {
    try (Stream<Path> files = Files.list(folder(member, "store"))) {
      for (Path file : files.filter(it -> it.toString().endsWith(".sst")).toList()) {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        int at = content.indexOf(value);
        if (at >= 0) {
          try (var bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(at + value.length() - 1);
            bytes.write('9');
          }
          return;
        }
      }
    }
    throw new AssertionError("no table has the value");
  }

  /// The alarms that the cluster has, as `etcdctl alarm list` shows them.
  private static List<AlarmMember> alarms() {
    var all = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET).build();
    return MaintenanceGrpc.newBlockingStub(cluster.awaitLeader().channel())
        .alarm(all)
        .getAlarmsList();
  }

  /// Checks that a member with a changed digit replaces its store by itself, while the others go
  /// on.
  private static void assertFoundAndRepaired(Member victim) {
    Awaitility.await("a new store")
        .until(() -> victim.log().stream().anyMatch(line -> line.contains("store.damaged")));
    put("meanwhile", "written");
    victim.awaitServing();
    assertThat(get(victim, "account")).isEqualTo(BALANCE);
    assertThat(get(victim, "meanwhile")).isEqualTo("written");
    Awaitility.await("the end of the alarm").until(() -> alarms().isEmpty());
  }

  /// Checks that a member that must not repair itself has ended, and that the printed advice helps.
  private static void assertFoundAndRepairable(Member victim, long id) {
    assertThat(victim.awaitExit()).isEqualTo(1);
    assertThat(victim.log())
        .anyMatch(line -> line.contains("stops: ") && line.contains("store is damaged: "));
    assertThat(alarms())
        .containsExactly(
            AlarmMember.newBuilder().setMemberID(id).setAlarm(AlarmType.CORRUPT).build());
    assertThat(refusal(victim)).contains("is damaged, as was found before", "never the journal");
    put("meanwhile", "written");

    Folders.delete(folder(victim, "store"));
    Folders.delete(folder(victim, "store-index"));
    victim.start();
    victim.awaitServing();
    assertThat(get(victim, "account")).isEqualTo(DEPOSIT);
    assertThat(get(victim, "meanwhile")).isEqualTo("written");
    Awaitility.await("the end of the alarm").until(() -> alarms().isEmpty());
  }

  @Test
  void aFlippedDigitIsNeverServed() throws IOException {
    put("account", BALANCE);
    cluster.awaitEverywhere();
    Member victim = cluster.awaitFollower();
    stop(victim);
    cluster.heal();
    flipDigit(victim, BALANCE);
    Throwable refused = catchThrowable(() -> get(victim, "account"));
    assertThat(Status.fromThrowable(refused).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertFoundAndRepaired(victim);
  }

  @Test
  void aFlippedDigitThatNobodyReadsIsFoundByAScan() throws IOException {
    put("account", DEPOSIT);
    cluster.awaitEverywhere();
    Member follower = cluster.awaitFollower();
    long id = follower.status().getHeader().getMemberId();
    stop(follower);
    var scanning =
        follower
            .flags()
            .with("-Dsampo.integrity.scan-interval=5s", "-Dsampo.store.self-repair=off");
    Member victim = new Member(Program.SAMPO, scanning, cluster.folder().resolve("scan.log"));
    victim.start();
    victim.awaitServing();
    flipDigit(victim, DEPOSIT);
    assertFoundAndRepairable(victim, id);
    stop(victim);
    cluster.heal();
  }

  @Test
  void theStoreOrJournalOfAnotherMemberIsRefused() throws IOException {
    Member victim = cluster.awaitFollower();
    Member other = cluster.awaitLeader();
    stop(victim);
    stop(other);
    for (String part : List.of("store", "journal")) {
      Path own = cluster.folder().resolve("own-" + part);
      Path foreign = cluster.folder().resolve("foreign-" + part);
      Files.move(folder(victim, part), own);
      Files.move(folder(other, part), folder(victim, part));
      assertThat(refusal(victim)).contains(part, "is another member's, or a copy");
      Files.move(folder(victim, part), foreign);
      Files.move(foreign, folder(other, part));
      Files.move(own, folder(victim, part));
    }
    cluster.heal();
  }

  @Test
  @Tag("long")
  void aSnapshotRestoredOverOneMemberOfALiveClusterIsRefused() throws IOException {
    put("before", "1");
    Path saved = cluster.folder().resolve("saved");
    Backups.save(cluster.awaitLeader(), saved);
    Member victim = cluster.awaitFollower();
    stop(victim);
    Path kept = cluster.folder().resolve("kept");
    Files.move(folder(victim), kept);
    Backups.restore(saved, victim);

    assertThat(refusal(victim)).contains("cluster");

    Folders.delete(folder(victim));
    Files.move(kept, folder(victim));
    cluster.heal();
    assertThat(get(victim, "before")).isEqualTo("1");
  }

  @Test
  void onlyTheUserOfAMemberCanReadItsFilesWhateverTheUmask() throws IOException {
    Member member = cluster.awaitFollower();
    stop(member);
    member.start("sh", "-c", "umask 0; exec \"$@\"", "sh");
    member.awaitServing();
    put("new", "file");
    cluster.awaitEverywhere();
    try (Stream<Path> all = Files.walk(folder(member))) {
      for (Path path : all.toList()) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
            .as("%s", path)
            .isEqualTo(Files.isDirectory(path) ? "rwx------" : "rw-------");
      }
    }
  }
}
