package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;

/// `undo` and `history` with authentication and the audit log.
@Tag("process")
final class UndoPermissionsTest {

  private static final Path audit = Path.of("target", "undo-" + UUID.randomUUID()).toAbsolutePath();

  @RegisterExtension
  static final Cluster members =
      Cluster.of(1).with("--bcrypt-cost=4", "-Dsampo.audit.file=" + audit).inMemory();

  @AfterAll
  static void deleteAuditLog() throws IOException {
    Files.deleteIfExists(audit);
  }

  @Test
  void undoHasThePermissionsOfItsUserAndIsAudited() throws Exception {
    String root = " --user root:pw";
    try (var c = new UndoCluster(members.awaitLeader().endpoint())) {
      c.ok("user add root:pw", "user grant-role root root", "put p/1 old", "put secret old");
      for (var user : Map.of("bob", "readwrite", "eve", "read").entrySet()) {
        c.ok(
            "user add %s:pw".formatted(user.getKey()),
            "role add " + user.getKey(),
            "role grant-permission %s %s p/ --prefix".formatted(user.getKey(), user.getValue()),
            "user grant-role %1$s %1$s".formatted(user.getKey()));
      }
      String to = " --yes --to " + c.revision();
      c.ok("auth enable", "del --prefix p/ --user bob:pw", "del secret" + root);
      assertThat(c.ok("history p/" + root)).containsPattern("0 +1 +bob ");
      assertThat(c.ok("history p/ --user eve:pw")).containsPattern("0 +1 +- ");
      assertThat(c.run("undo p/" + to).err()).contains("user name is empty");
      assertThat(c.run("history secret --user bob:pw").err()).contains("permission denied");
      assertThat(c.run("undo secret --user bob:pw" + to).err()).contains("permission denied");
      assertThat(c.run("undo p/ --user eve:pw" + to).err())
          .contains("permission denied, after 0 of 1");
      c.ok("undo p/ --user bob:pw" + to);
      assertThat(c.get("a z" + root)).isEqualTo(Map.of("p/1", "old"));
      await()
          .untilAsserted(() ->
              assertThat(Files.readString(audit))
                  .containsPattern("\"user\":\"bob\".*\"Txn\".*\"put\":\"p/1\".*\"OK\""));
    }
  }
}
