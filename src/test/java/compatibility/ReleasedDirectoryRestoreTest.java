package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.cli.Commands;
import sampo.fixture.Nodes;

/// `snapshot restore` takes the data directory of each release.
final class ReleasedDirectoryRestoreTest {

  @TempDir private Path root;

  static List<Archive> releases() throws IOException {
    return Archive.all();
  }

  private static List<String> withoutMembers(List<String> lines) {
    return lines.stream().filter(line -> !line.matches("(member|alarm) .*")).toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theKeysLeasesAndUsersOfADirectoryAreRestored(Archive release) throws Exception {
    Path old = root.resolve("old");
    release.unpack("folder", old);
    var flags =
        new MemberFlags("m1", root.resolve("m1"), Ports.free(), Ports.free(), "", List.of());
    String data = "--data-dir=" + flags.dataDir();
    assertThat(Commands.run("snapshot", "restore", old.toString(), "--bump-revision=0", data))
        .doesNotContain("warning");
    var channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", flags.clientPort())
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    try (var node = Nodes.start(flags.inCluster("m1=" + flags.peerUrl()))) {
      Nodes.awaitReady(node);
      assertThat(withoutMembers(Contents.of(channel)))
          .isEqualTo(withoutMembers(release.description("folder")));
    } finally {
      channel.shutdownNow();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theStoreOfAKilledMemberHasEveryAcknowledgedWrite(Archive release) throws Exception {
    release.unpack("killed", root);
    long last =
        release.description("killed").stream()
            .skip(1)
            .mapToLong(put -> Long.parseLong(put.substring(put.indexOf(' ') + 1)))
            .max()
            .orElseThrow();
    String status = Commands.run("snapshot", "status", root.toString(), "--write-out=fields");
    long revision = Long.parseLong(status.replaceAll("(?s).*\"Revision\" : (\\d+).*", "$1"));
    assertThat(revision).isGreaterThanOrEqualTo(last);
  }
}
