package sampo.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import process.fixture.Member;
import sampo.SampoNode;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Nodes;

/// The code that ends or restarts a failed member runs rarely, so it may lack a class, as after its
/// jar was replaced. This class finds a member that then neither serves nor ends.
@Tag("slow")
final class FailedEndTest {

  private final Logger logger = (Logger) LoggerFactory.getLogger("sampo.node");
  private final Set<String> stepsToFail = ConcurrentHashMap.newKeySet();
  private final Set<String> loggedCauses = ConcurrentHashMap.newKeySet();
  private final Nodes nodes = new Nodes();

  FailedEndTest() throws IOException {}

  @AfterEach
  void close() {
    logger.detachAppender("planted");
    logger.setLevel(null);
    nodes.close();
  }

  /// Logback lets an `Error` of an appender reach the code that logs.
  private void throwOnceAtEach(List<String> steps) {
    stepsToFail.addAll(steps);
    var appender =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getThrowableProxy() != null) {
              loggedCauses.add(event.getThrowableProxy().getMessage());
            }
            if (stepsToFail.removeIf(event.getMessage()::contains)) {
              throw new NoClassDefFoundError("planted");
            }
          }
        };
    appender.setName("planted");
    appender.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(appender);
  }

  private static void emptyManifests(Path journal) throws IOException {
    try (var files = Files.walk(journal)) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().startsWith("MANIFEST")) {
          Files.delete(file);
          Files.createFile(file);
        }
      }
    }
  }

  /// A single member stops for a corrupt journal, and one with peers starts again, or stops if that
  /// throws.
  @ParameterizedTest
  @CsvSource({"1, stops:", "3, starts again", "3, starts again|stops:"})
  void aMemberEndsAlthoughItsEndOrRestartThrows(int members, String steps) throws Exception {
    nodes.startCluster(members);
    throwOnceAtEach(List.of(steps.split("\\|")));
    // Without an end, its close would never return.
    var node = nodes.nodes.removeFirst();
    emptyManifests(nodes.directory.resolve("m1/member/journal"));

    var _ = node.kv().put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());

    var stopped = node.whenStopped().toCompletableFuture();
    assertThatThrownBy(() -> stopped.get(Member.TIMEOUT.toSeconds(), SECONDS))
        .hasCauseInstanceOf(SampoNode.Stopped.class);
    assertThat(stepsToFail).isEmpty();
    assertThat(node.exitCode()).isOne();
    assertThat(loggedCauses.contains("planted")).isEqualTo(steps.contains("starts again"));
  }
}
