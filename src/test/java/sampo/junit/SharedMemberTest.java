package sampo.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import sampo.client.SampoClient;

/// Members in a child process. `samples/spring` uses them from Java 17.
///
/// This class finds a child that outlives its tests, or members of one child that share data.
@Tag("process")
@Tag("slow")
@Timeout(300)
final class SharedMemberTest {

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @SharedSampo
  abstract static class WithTheSharedMember {

    /// Whichever class runs second finds the keys of the first one deleted.
    @Test
    void hasItsUrlAndNoKeysOfOtherClasses(URI url, SampoClient client) {
      assertThat(url).isEqualTo(SharedMember.url());
      assertThat(join(client.counter("classes").increment())).isOne();
    }
  }

  @Nested
  final class OneClass extends WithTheSharedMember {}

  @Nested
  final class AnotherClass extends WithTheSharedMember {

    @Test
    void keepsOnlyKeysWithALease(SampoClient client) {
      var session = join(client.openSession(Duration.ofMinutes(5)));
      var lock = join(session.lock("m", Duration.ofMinutes(1)));
      for (int i = 0; i < 101; i++) {
        join(client.put((i % 2 == 0 ? "a" : "z") + i, ""));
      }
      SharedMember.get().deleteKeysWithoutLease();
      for (int i = 0; i < 101; i++) {
        assertThat(join(client.get((i % 2 == 0 ? "a" : "z") + i)).getCount()).isZero();
      }
      assertThat(join(client.transaction().ifHeld(lock).run()).getSucceeded()).isTrue();
      join(session.close());
    }
  }

  @Test
  void membersOfOneChildAreSeparate() {
    var shared = SharedMember.url();
    var own = ChildMember.start();
    assertThat(own.clientUrl()).isNotEqualTo(shared);
    own.deleteKeys();
    own.close();
    assertThatThrownBy(own::deleteKeys).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(own::node).hasMessageContaining("SampoClient or URI");
    SharedMember.get().deleteKeysWithoutLease();
  }

  @Test
  void aChildThatEndsFailsTheCallWithItsLastLine(@TempDir Path jdk) throws IOException {
    var java = Files.createDirectory(jdk.resolve("bin")).resolve("java");
    Files.createSymbolicLink(java, Path.of("/bin/cat"));
    var jvm = ChildJvm.start(jdk);
    for (int call = 0; call < 2; call++) {
      assertThatThrownBy(() -> jvm.call(ChildJvm.Request.START, ""))
          .hasMessageContainingAll("has ended", ".args");
    }
  }

  /// A JVM with tests, which starts the shared member and waits.
  static final class Tests {
    static void main() throws Exception {
      var _ = SharedMember.url();
      IO.println("started");
      var _ = System.in.read();
    }
  }

  @Test
  void theChildEndsAndDeletesItsDataWhenTheTestsAreKilled() throws Exception {
    var tests =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
                "-Dsampo.quoted=a \"b\" \\ #c\nd",
                "-cp",
                System.getProperty("java.class.path"),
                Tests.class.getName())
            .redirectErrorStream(true)
            .start();
    try {
      var output = new ArrayList<String>();
      var _ = tests.inputReader().lines().peek(output::add).anyMatch("started"::equals);
      assertThat(output).contains("started");
      var child = tests.children().findAny().orElseThrow();
      var data = dataOf(child);
      tests.toHandle().destroyForcibly();
      // A process without a parent may stay a zombie, which has no command.
      await().atMost(Duration.ofMinutes(2)).until(() -> child.info().command().isEmpty());
      assertThat(data).doesNotExist();
    } finally {
      tests.destroyForcibly();
    }
  }

  /// The data directory in which a process has open files.
  private static Path dataOf(ProcessHandle member) throws IOException {
    try (var open = Files.list(Path.of("/proc/" + member.pid() + "/fd"))) {
      for (Path descriptor : open.toList()) {
        var file = descriptor.toFile().getCanonicalPath();
        if (file.matches(".*/sampo-test-\\d+/.*")) {
          return Path.of(file.replaceFirst("(/sampo-test-\\d+)/.*", "$1"));
        }
      }
    }
    throw new AssertionError("the member has no open file");
  }
}
