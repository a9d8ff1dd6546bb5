package actors;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import sampo.fixture.PlainLevelDb;

/// The same with LevelDB in Java, which members use where the native library does not work.
@Tag("slow")
final class JournalCompactionInJavaTest extends JournalCompactionTest {

  @Override
  Map<String, ?> settings() {
    return Map.of("sampo.store.native", false, "pekko.persistence.journal.leveldb.native", false);
  }

  @Override
  JournalRows rows() {
    return new JournalRows(directory, PlainLevelDb.factory());
  }
}
