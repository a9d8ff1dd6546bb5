package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.StatusRequest;

/// Only this class finds a `doctor` that fails at a member which rejects clients, or calls it
/// healthy.
@Tag("process")
final class ClientLimitsTest {

  private static final int MAX_CONNECTIONS = 20;

  private static String doctor(Member member) {
    var words = new ArrayList<>(Program.client());
    words.addAll(List.of("doctor", "--endpoints=" + member.endpoint()));
    words.addAll(List.of("--dial-timeout=60s", "--command-timeout=60s"));
    var result = Processes.run(Map.of(), "", words);
    return result.out() + result.err();
  }

  @Test
  void doctorReportsTheLimitOfConnectionsWhileItIsReached(@TempDir Path directory) {
    var flags =
        MemberFlags.alone(directory, "m1")
            .with("-Dsampo.limits.max-connections=" + MAX_CONNECTIONS);
    var channels = new ArrayList<ManagedChannel>();
    try (var member = new Member(flags)) {
      member.start();
      member.awaitServing();
      for (int i = 0; i < MAX_CONNECTIONS; i++) {
        channels.add(ManagedChannelBuilder.forTarget(member.endpoint()).usePlaintext().build());
        var _ =
            MaintenanceGrpc.newBlockingStub(channels.getLast())
                .status(StatusRequest.getDefaultInstance());
      }

      assertThat(doctor(member)).contains("connections is at 100 %", "(connections)");

      channels.forEach(ManagedChannel::shutdownNow);
      await()
          .untilAsserted(
              () ->
                  assertThat(doctor(member))
                      .contains("(single-member)")
                      .doesNotContain("(connections)"));
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }
}
