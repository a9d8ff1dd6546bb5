package sampo.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.slf4j.LoggerFactory;
import sampo.pekko.journal.SampoJournal;
import sampo.pekko.journal.SampoSnapshotStore;

/// Makes Sampo the journal of an application that has chosen none, and then its snapshot store too,
/// unless it has chosen one. `sampo-cluster.conf` names this class in `pekko.library-extensions`.
///
/// A line of that file cannot do this. It would replace an earlier line of the application, whose
/// entities would then recover without their events, and HOCON cannot tell such a line from Pekko's
/// empty default. So this class adds the settings to the actor system before its first entity
/// starts, by reflection. It does not touch an actor system that has both settings.
public final class DefaultPlugins extends AbstractExtensionId<Extension>
    implements ExtensionIdProvider, Extension {

  private static final String JOURNAL = "pekko.persistence.journal.plugin";
  private static final String SNAPSHOTS = "pekko.persistence.snapshot-store.plugin";

  /// Called by Pekko through reflection.
  public DefaultPlugins() {}

  @Override
  public DefaultPlugins lookup() {
    return this;
  }

  @Override
  public Extension createExtension(ExtendedActorSystem application) {
    Config given = application.settings().config();
    Config config = withDefault(given, JOURNAL, SampoJournal.IDENTIFIER);
    if (config.getString(JOURNAL).equals(SampoJournal.IDENTIFIER)) {
      config = withDefault(config, SNAPSHOTS, SampoSnapshotStore.IDENTIFIER);
    }
    if (!config.equals(given)) {
      replace(application.settings(), config);
    }
    return this;
  }

  private static Config withDefault(Config config, String path, String plugin) {
    return config.hasPath(path) && !config.getString(path).isEmpty()
        ? config
        : config.withValue(path, ConfigValueFactory.fromAnyRef(plugin, "sampo-cluster.conf"));
  }

  private static void replace(ActorSystem.Settings settings, Config config) {
    try {
      var field = ActorSystem.Settings.class.getDeclaredField("config");
      field.setAccessible(true);
      field.set(settings, config);
    } catch (ReflectiveOperationException | RuntimeException forbidden) {
      LoggerFactory.getLogger(DefaultPlugins.class)
          .warn(
              "cannot make Sampo the default journal ({}). For event-sourced actors, set {} = {}"
                  + " and {} = {}",
              forbidden.toString(),
              JOURNAL,
              SampoJournal.IDENTIFIER,
              SNAPSHOTS,
              SampoSnapshotStore.IDENTIFIER);
    }
  }
}
