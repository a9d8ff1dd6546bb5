package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;

/// History fills a disk long before the quota. This class finds an automatic compaction whose space
/// does not return to a real file system.
@Tag("process")
@Tag("slow")
final class SmallDiskTest {

  /// More than twice what the disk has above the reserve.
  private static final int WRITTEN_MB = 450;

  private static int run(String... words) {
    return Processes.run(Map.of(), "", List.of(words)).exitCode();
  }

  @Test
  void writesGoOnWithTheFlag(@TempDir Path directory) throws IOException {
    assertWritesGoOn(true, "/large", directory);
  }

  /// [FullStoreTest] has Kubernetes at the quota.
  @Test
  @Tag("long")
  void writesGoOnUnderKubernetes(@TempDir Path directory) throws IOException {
    assertWritesGoOn(false, "compact_rev_key", directory);
  }

  private static void assertWritesGoOn(boolean protects, String key, Path directory)
      throws IOException {
    Path disk = Files.createDirectory(directory.resolve("disk"));
    assumeTrue(
        run("mount", "-t", "tmpfs", "-o", "size=470m", "tmpfs", disk.toString()) == 0,
        "only root may mount a small disk");
    var flags = MemberFlags.alone(disk, "m1").with("--protect-quota=" + protects);
    var value = new byte[1_000_000];
    new SplittableRandom(1).nextBytes(value);
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(value))
            .build();
    try (var member = new Member(Program.SAMPO, flags, directory.resolve("m1.log"))) {
      member.start();
      member.awaitServing();
      for (int i = 0; i < WRITTEN_MB; i++) {
        await("write " + i)
            .pollDelay(Duration.ZERO)
            .ignoreException(StatusRuntimeException.class)
            .until(() -> member.kv(Member.TIMEOUT).put(put).hasHeader());
      }
      assertThat(member.logLines("its disk has too little room")).isNotEmpty();
    } finally {
      assertThat(run("umount", disk.toString())).isZero();
    }
  }

  /// A journal of the usual size, or a reserve that it can use up, would fill this disk for good.
  @Test
  void aDiskBelowTheReserveServesWithTheSettingsThatTheMemberNames(@TempDir Path directory)
      throws IOException {
    Path disk = Files.createDirectory(directory.resolve("disk"));
    assumeTrue(
        run("mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", disk.toString()) == 0,
        "only root may mount a small disk");
    var flags = MemberFlags.alone(disk, "m1");
    try {
      String[] options;
      try (var member = new Member(Program.SAMPO, flags, directory.resolve("first.log"))) {
        member.start();
        member.awaitServing();
        var advice = member.logLines("is too small for writes").getFirst();
        options = advice.split("\"", -1)[1].split(" ", -1);
      }
      try (var member =
          new Member(Program.SAMPO, flags.with(options), directory.resolve("m1.log"))) {
        member.start();
        member.awaitServing();
        fillAndEmpty(member.kv(Member.TIMEOUT));
      }
    } finally {
      assertThat(run("umount", disk.toString())).isZero();
    }
  }

  private static void fillAndEmpty(KVGrpc.KVBlockingStub kv) {
    var value = new byte[1_000_000];
    new SplittableRandom(1).nextBytes(value);
    var small = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    var large = small.toBuilder().setValue(ByteString.copyFrom(value)).build();
    var _ = kv.put(large);
    assertThatThrownBy(() -> Stream.generate(() -> large).limit(WRITTEN_MB).forEach(kv::put))
        .hasMessageContaining("database space exceeded");
    var deleted = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(small.getKey()).build());
    var _ =
        kv.compact(
            CompactionRequest.newBuilder().setRevision(deleted.getHeader().getRevision()).build());
    await("room")
        .ignoreException(StatusRuntimeException.class)
        .until(() -> kv.put(large).hasHeader());
  }
}
