package sampo.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.fixture.Nodes;

/// A member inside an application that refuses to start leaves no thread and no open store, so that
/// the application can correct the settings and start it again.
final class RefusedStartTest {

  private static final String AUDIT_FILE = "sampo.audit.file";

  private final Set<Thread> earlier = Thread.getAllStackTraces().keySet();
  private final Map<String, Integer> peerPorts = Map.of("m1", Ports.free(), "m2", Ports.free());

  @TempDir private Path folder;

  @BeforeEach
  void writeSecret() throws IOException {
    Files.writeString(folder.resolve("secret"), "0123456789abcdef".repeat(4));
  }

  @AfterEach
  void restore() {
    System.clearProperty(AUDIT_FILE);
    ConfigFactory.invalidateCaches();
  }

  private SampoNode start(String name, String auditFile) throws InterruptedException {
    System.setProperty(AUDIT_FILE, folder.resolve(auditFile).toString());
    ConfigFactory.invalidateCaches();
    int peerPort = peerPorts.get(name);
    var flags =
        new MemberFlags(name, folder.resolve("data"), Ports.free(), peerPort, "", List.of())
            .with("--peer-secret-file=" + folder.resolve("secret"))
            .with("--initial-cluster-token=" + name);
    return Nodes.start(flags.inCluster(name + "=" + flags.peerUrl()));
  }

  private List<String> newThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !earlier.contains(thread))
        .map(Thread::getName)
        .toList();
  }

  private void awaitEndOfThreads() {
    Awaitility.await()
        .untilAsserted(() -> assertThat(newThreads()).doesNotContain("audit-log", "tls-peer"));
  }

  @Test
  void aMemberStartsOnceItsAuditLogCanBeWritten() throws Exception {
    assertThatThrownBy(() -> start("m1", "secret/audit.json")).hasMessageContaining(AUDIT_FILE);
    awaitEndOfThreads();

    try (var _ = start("m1", "audit.json")) {
      assertThat(newThreads()).contains("audit-log", "tls-peer");
    }
    awaitEndOfThreads();
  }

  @Test
  void theFolderOfAnotherMemberIsRefusedWithoutTraces() throws Exception {
    start("m1", "audit.json").close();

    assertThatThrownBy(() -> start("m2", "audit.json")).hasMessageContaining("belongs to");
    awaitEndOfThreads();
  }
}
