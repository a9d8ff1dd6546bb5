package process;

import static org.assertj.core.api.Assertions.assertThat;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.PutRequest;

/// History fills a disk long before the quota. Only this class finds an automatic compaction whose
/// space does not return to a real file system.
@Tag("process")
@Tag("slow")
final class SmallDiskTest {

  /// More than twice what the disk has above the reserve.
  private static final int WRITTEN_MB = 450;

  private static int run(String... words) {
    return Processes.run(Map.of(), "", List.of(words)).exitCode();
  }

  @ParameterizedTest
  @CsvSource({"true,/large", "false,compact_rev_key"})
  void writesGoOnWithTheFlagAndUnderKubernetes(
      boolean protects, String key, @TempDir Path directory) throws IOException {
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
}
