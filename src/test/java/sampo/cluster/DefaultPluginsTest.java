package sampo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The journal and the snapshot store that the entities of an application with `sampo-cluster.conf`
/// get.
@Timeout(120)
final class DefaultPluginsTest {

  /// An earlier extension that makes Pekko read the settings.
  private static final String EXTENSION =
      "pekko.library-extensions += org.apache.pekko.persistence.Persistence\n";

  private static final String INCLUDED =
      """

      include required(classpath("sampo-cluster.conf"))
      sampo.cluster { members.m1 = "127.0.0.1:2", name = client }
      pekko.actor.provider = local
      """;

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          '',                   '',            journal.sampo, snapshot-store.sampo
          journal.inmem,        '',            journal.inmem, no-snapshot-store
          '',                   journal.inmem, journal.inmem, no-snapshot-store
          snapshot-store.local, '',            journal.sampo, snapshot-store.local
          journal.sampo,        '',            journal.sampo, snapshot-store.sampo
          """)
  void aChoiceOfTheApplicationStays(String earlier, String later, String journal, String store) {
    var config =
        ConfigFactory.parseString(EXTENSION + choice(earlier) + INCLUDED + choice(later))
            .withFallback(ConfigFactory.defaultReferenceUnresolved())
            .resolve();
    var system = ActorSystem.create("shop", config);
    try {
      var none = ConfigFactory.empty();
      var persistence = Persistence.get(system);
      assertThat(persistence.journalFor("", none).path().name())
          .isEqualTo("pekko.persistence." + journal);
      assertThat(persistence.snapshotStoreFor("", none).path().name())
          .isEqualTo("pekko.persistence." + store);
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  private static String choice(String plugin) {
    return plugin.isEmpty()
        ? ""
        : "pekko.persistence.%s.plugin = pekko.persistence.%s"
            .formatted(plugin.substring(0, plugin.indexOf('.')), plugin);
  }
}
