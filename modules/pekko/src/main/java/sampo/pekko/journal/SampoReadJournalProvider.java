package sampo.pekko.journal;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.ReadJournalProvider;
import sampo.pekko.plugin.Plugin;

/// The queries of a [SampoJournal] as a plugin of Pekko Persistence Query.
public final class SampoReadJournalProvider implements ReadJournalProvider {

  private final SampoReadJournal queries;

  /// Called by Pekko through reflection.
  public SampoReadJournalProvider(ExtendedActorSystem system, Config settings) {
    var journal = settings.getString("write-plugin");
    var plugin = Plugin.of(system, system.settings().config().getConfig(journal), journal);
    this.queries = new SampoReadJournal(plugin, Persistence.get(system).adaptersFor(journal));
  }

  @Override
  public ScalaReadJournal scaladslReadJournal() {
    return new ScalaReadJournal(queries);
  }

  @Override
  public SampoReadJournal javadslReadJournal() {
    return queries;
  }
}
