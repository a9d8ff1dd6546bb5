package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.FaultyDisk;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Program;
import process.fixture.Scrape;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;

/// A member ends when its disk is broken, because it is unknown then what the disk holds. This
/// class finds an error or a stall of a real file system that a member ignores.
@Tag("process")
@Tag("slow")
final class BrokenDiskTest {

  @RegisterExtension static final FaultyDisk stalling = new FaultyDisk();
  @RegisterExtension static final FaultyDisk failing = new FaultyDisk();

  /// More than LevelDB allocates at a time.
  private static final ByteString VALUE = ByteString.copyFrom(new byte[100_000]);

  private static final String TOO_LONG = ".* m1 stops: .* a write took more than 2000 ms";

  private Path logs = Path.of("");
  private @Nullable Member started;

  private Member start(FaultyDisk disk) throws IOException {
    logs = Folders.create("BrokenDisk-");
    return start(disk.folder().resolve("data"), List.of("-Dsampo.journal.write-timeout=2s"));
  }

  private Member start(Path data, List<String> settings) {
    var bare = new MemberFlags("m1", data, Ports.free(), Ports.free(), "", settings);
    var member =
        new Member(Program.SAMPO, bare.inCluster("m1=" + bare.peerUrl()), logs.resolve("m1.log"));
    started = member;
    member.start();
    member.awaitServing();
    return member;
  }

  @AfterEach
  void end() {
    Objects.requireNonNull(started).close();
    Folders.delete(logs);
  }

  private static void put(Member member) {
    var request = PutRequest.newBuilder().setKey(Bytes.of("k")).setValue(VALUE).build();
    var _ = KVGrpc.newFutureStub(member.channel()).put(request);
  }

  /// The kernel lets no process end that waits for a disk. But the member says why it stops, and
  /// closes its ports.
  @Test
  void aDiskThatStallsForEverStopsTheMember() throws IOException {
    Member member = start(stalling);
    try (var _ = stalling.stall()) {
      Awaitility.await("the client port is closed")
          .untilAsserted(() -> {
            put(member);
            assertThatThrownBy(() -> new Socket("127.0.0.1", member.flags().clientPort()).close())
                .as("%s", member.log())
                .isInstanceOf(ConnectException.class);
          });
      Awaitility.await("the reason")
          .untilAsserted(() -> assertThat(member.log()).anyMatch(line -> line.matches(TOO_LONG)));
    }
    assertThat(member.awaitExit()).isEqualTo(1);
  }

  /// Only the store is on the disk that stalls.
  @Test
  void aStallOfTheStoreIsReportedAndEnds() throws Exception {
    logs = Folders.create("BrokenDisk-");
    Member member = start(logs.resolve("data"), List.of());
    member.terminate();
    member.awaitExit();
    Path store = logs.resolve("data/member/store");
    Path moved = Files.createDirectory(stalling.folder().resolve("store"));
    try (var files = Files.list(store)) {
      for (Path file : files.toList()) {
        Files.move(file, moved.resolve(file.getFileName()));
      }
    }
    Files.delete(store);
    Files.createSymbolicLink(store, moved);
    member.start();
    member.awaitServing();
    try (var _ = stalling.stall()) {
      put(member);
      awaitLine(member, "a write to the store is not complete");
      // On a busy machine, that line may be one of the first run.
      Awaitility.await("the metric")
          .untilAsserted(() ->
              assertThat(Scrape.of(member).values("sampo_disk_"))
                  .containsEntry("sampo_disk_stalled{}", 1.0));
    }
    awaitLine(member, "the write to the store is complete");
  }

  private static void awaitLine(Member member, String text) {
    Awaitility.await(text)
        .untilAsserted(() -> assertThat(member.log()).anyMatch(line -> line.contains(text)));
  }

  @Test
  void aDiskThatFailsASyncStopsTheMember() throws IOException {
    Member member = start(failing);
    failing.fail();
    Awaitility.await("a write fails")
        .until(() -> {
          put(member);
          return !member.isRunning();
        });
    assertThat(member.awaitExit()).isEqualTo(1);
    assertThat(member.log())
        .anyMatch(line -> line.contains("m1 stops: the disk of the journal fails"));
  }
}
