package sampo.components;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import process.fixture.ReleasedJar;
import sampo.config.ApplicationConf;

/// A member inside an application that runs Pekko itself.
final class ApplicationConfTest {

  private static final String APPLICATION =
      """
      pekko {
        actor.provider = cluster
        extensions = ["shop.Extension"]
        cluster.seed-nodes = ["pekko://shop@10.0.0.1:25520"]
      }
      sampo.limits.connection-threads = 3
      """;

  @TempDir Path resources;

  private final ClassLoader before = Thread.currentThread().getContextClassLoader();

  /// On the class path of an application, its own files come before those of its libraries.
  @BeforeEach
  void configure() throws IOException {
    Files.writeString(resources.resolve("application.conf"), APPLICATION);
    var own = new URLClassLoader(new URL[] {resources.toUri().toURL()}, null);
    Thread.currentThread()
        .setContextClassLoader(
            new ClassLoader(before) {
              @Override
              public Enumeration<URL> getResources(String name) throws IOException {
                var all = Collections.list(own.findResources(name));
                all.addAll(Collections.list(super.getResources(name)));
                return Collections.enumeration(all);
              }
            });
  }

  @AfterEach
  void restore() {
    Thread.currentThread().setContextClassLoader(before);
  }

  @Test
  void theSettingsOfTheApplicationCountAlsoIfSampoComesFirstOnTheClassPath() throws IOException {
    try (var behind = new URLClassLoader(new URL[] {resources.toUri().toURL()}, before)) {
      Thread.currentThread().setContextClassLoader(behind);

      assertThat(ApplicationConf.load().getString("sampo.limits.connection-threads"))
          .isEqualTo("3");
    }
  }

  /// Users copy the file, or parts of it, into their application.
  @ParameterizedTest
  @EnumSource
  void theFileOfAReleaseNamesTodaysClasses(ReleasedJar release) throws Exception {
    var copy =
        Path.of("src/test/resources/released/%d/application.conf".formatted(release.ordinal() + 1));
    Files.writeString(resources.resolve("application.conf"), Files.readString(copy));
    var names =
        Pattern.compile("\"((?:actors|sampo)[a-z.]*\\.[A-Z][\\w$]*)\"")
            .matcher(ApplicationConf.load().root().render(ConfigRenderOptions.concise()))
            .results()
            .map(found -> found.group(1))
            .distinct()
            .toList();
    assertThat(names).hasSizeGreaterThan(10);
    for (String name : names) {
      Class.forName(name, false, before);
    }
  }

  @Test
  void theApplicationConfiguresTheMemberButNotItsPekko() {
    var member = ApplicationConf.load();
    assertThat(member.getInt("sampo.limits.connection-threads")).isEqualTo(3);
    assertThat(member.getStringList("pekko.extensions")).isEmpty();
    assertThat(member.getStringList("pekko.cluster.seed-nodes")).isEmpty();
    assertThat(member.getBoolean("pekko.remote.artery.untrusted-mode")).isTrue();
  }

  @Test
  void theApplicationTunesTheJournalButDoesNotReplaceIt() throws IOException {
    Files.writeString(
        resources.resolve("application.conf"),
        """
        sampo.actor-system {
          cluster.gossip-interval = 1 s
          persistence.journal { plugin = other, leveldb.volume-bytes = 1 KiB }
          persistence.typed.stash-overflow-strategy = drop
          actor.serialization-bindings."sampo.raft.journal.JournalEvent" = java
        }
        """);
    var pekko = ApplicationConf.load().getConfig("pekko");
    assertThat(pekko.getDuration("cluster.gossip-interval")).hasSeconds(1);
    assertThat(pekko.getBytes("persistence.journal.leveldb.volume-bytes")).isEqualTo(1024);
    assertThat(pekko.getString("persistence.journal.plugin")).endsWith("leveldb");
    assertThat(pekko.getString("persistence.typed.stash-overflow-strategy")).isEqualTo("fail");
    assertThat(pekko.getObject("actor.serialization-bindings").unwrapped())
        .containsEntry("sampo.raft.journal.JournalEvent", "sampo-journal");
  }

  @Test
  void onlyTheCommandGivesItsPekkoPropertiesToTheMember() {
    var properties =
        Map.of(
            "cluster.gossip-interval", "1s",
            "loggers.0", "own.Logger",
            "persistence.journal.plugin", "other");
    try {
      properties.forEach((name, value) -> System.setProperty("pekko." + name, value));
      ConfigFactory.invalidateCaches();
      assertThat(ApplicationConf.load().getDuration("pekko.cluster.gossip-interval")).hasSeconds(5);
      ApplicationConf.adoptPekkoProperties();
      var pekko = ApplicationConf.load().getConfig("pekko");
      assertThat(pekko.getDuration("cluster.gossip-interval")).hasSeconds(1);
      assertThat(pekko.getStringList("loggers")).containsExactly("own.Logger");
      assertThat(pekko.getString("persistence.journal.plugin")).endsWith("leveldb");
    } finally {
      for (String name : properties.keySet()) {
        System.clearProperty("pekko." + name);
        System.clearProperty("sampo.actor-system." + name);
      }
      ConfigFactory.invalidateCaches();
    }
  }

  @Test
  void theSettingsOfAMemberDoNotReachThePekkoOfTheApplication() {
    var application = ConfigFactory.load();
    assertThat(application.getBoolean("pekko.remote.artery.untrusted-mode")).isFalse();
    assertThat(application.getString("pekko.remote.artery.advanced.use-dispatcher"))
        .doesNotContain("sampo");
  }
}
