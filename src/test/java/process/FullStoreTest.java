package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Program;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.PutRequest;

/// This class finds a flag, an archive or a report that is not connected to the protection of the
/// quota, or a release that disagrees with this build about a full store.
@Tag("process")
final class FullStoreTest {

  private static final int VALUE_BYTES = 100_000;

  private static long put(Member member, String key, String digit) {
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(digit.repeat(VALUE_BYTES)));
    return member.kv(Member.TIMEOUT).put(put.build()).getHeader().getRevision();
  }

  @Test
  void aRunawayIsNamedAndCompactedHistoryIsInTheArchive(@TempDir Path directory) {
    var flags =
        MemberFlags.alone(directory, "m1")
            .with(
                "--quota-backend-bytes=" + 100 * VALUE_BYTES,
                "--protect-quota",
                "--backup-dir=" + directory.resolve("saved"),
                "--backup-continuous");
    try (var member = new Member(flags)) {
      member.start();
      member.awaitServing();
      await("the first backup").until(() -> !member.logLines("saved the backup").isEmpty());
      long first = put(member, "/app/large", "1");
      IntStream.range(0, 250).forEach(_ -> put(member, "/app/large", "2"));

      assertThatThrownBy(() -> IntStream.range(0, 100).forEach(i -> put(member, "/jobs/" + i, "3")))
          .hasMessageContaining(EtcdError.PREFIX_FULL.text());

      assertThat(member.sampo("doctor"))
          .contains("\"/jobs/\"", "127.0.0.1:")
          .doesNotContain("(space)");
      await("the line in the log").until(() -> !member.logLines("fills the store, and").isEmpty());
      assertThat(member.sampo("get", "/app/large", "--rev=" + first)).contains("compacted");
      String undo = member.sampo("undo", "/app/", "--to=" + first, "--revert-changed", "--yes");
      assertThat(member.sampo("get", "/app/large")).as(undo).contains("1111");
    }
  }

  /// The archive has a position before it has a backup, and restores nothing until then.
  @Test
  void historyFromBeforeTheArchiveStaysUntilTheFirstBackupHasIt(@TempDir Path directory) {
    var flags = MemberFlags.alone(directory, "m1");
    long first;
    try (var member = new Member(flags)) {
      member.start();
      member.awaitServing();
      first = put(member, "/app/setting", "1");
      member.sampo("del", "/app/setting");
    }
    var archived =
        flags.with(
            "--auto-compaction-retention=1ms",
            "--backup-dir=" + directory.resolve("saved"),
            "--backup-continuous");
    try (var member = new Member(archived)) {
      member.start();
      member.awaitServing();
      await("the first backup").until(() -> !member.logLines("saved the backup").isEmpty());
      await("the compaction")
          .until(() -> member.sampo("get", "/app/setting", "--rev=" + first).contains("compacted"));

      String undo = member.sampo("undo", "/app/", "--to=" + first, "--yes");

      assertThat(member.sampo("get", "/app/setting")).as(undo).contains("1111");
    }
  }

  /// Only the upgraded member compacts in Kubernetes' place, whoever leads or raises the alarm.
  @Nested
  final class BesideAnOlderRelease {
    /// On a busy machine, a member could withdraw and reject the calls of the test.
    @RegisterExtension
    static final Cluster cluster =
        Cluster.ofRelease(Program.SAMPO_0_4_0, 3)
            .with("--quota-backend-bytes=" + 40 * VALUE_BYTES, "--withdraw-when-impaired=false");

    @Test
    void writesOfKubernetesResumeAndTheStoresStayEqual() {
      Member upgraded = cluster.member(0);
      Member old = cluster.member(1);
      cluster.moveLeadership(old);
      put(old, "compact_rev_key", "");
      upgraded.terminate();
      upgraded.awaitExit();
      upgraded.runNext(Program.SAMPO);
      upgraded.start();
      upgraded.awaitServing();

      for (Member leader : List.of(old, upgraded)) {
        cluster.moveLeadership(leader);
        for (Member writer : List.of(old, upgraded)) {
          fillAndResume(writer);
        }
      }
    }

    private void fillAndResume(Member writer) {
      assertThatThrownBy(() -> IntStream.range(0, 100).forEach(_ -> put(writer, "/large", "1")))
          .hasMessageContaining(EtcdError.NO_SPACE.text());

      for (Member member : cluster.members()) {
        await(member + " accepts a write")
            .ignoreException(StatusRuntimeException.class)
            .until(() -> put(member, "/large", "2") > 0);
      }
      cluster.awaitEverywhere();
      assertThat(cluster.members()).extracting(Member::hash).containsOnly(writer.hash());
    }
  }
}
