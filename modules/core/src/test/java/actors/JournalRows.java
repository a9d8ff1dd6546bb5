package actors;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.fusesource.leveldbjni.JniDBFactory;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBFactory;
import org.iq80.leveldb.Options;

/// The rows in the volumes of a closed journal, for tests that damage them.
///
/// @param directory the directory of a [JournalNode]
record JournalRows(Path directory, DBFactory factory) {

  /// A row of a database.
  record Row(byte[] key, byte[] value) {

    long number() {
      return ByteBuffer.wrap(key).getLong();
    }
  }

  static JournalRows of(Path directory) {
    return new JournalRows(directory, JniDBFactory.factory);
  }

  /// The volumes by the numbers of their first events. Without those that the journal no longer
  /// needs, whose deletion may outlive it.
  private TreeMap<Long, Path> volumes() throws IOException {
    var volumes = new TreeMap<Long, Path>();
    try (Stream<Path> folders = Files.list(directory.resolve("journal"))) {
      folders
          .filter(Files::isDirectory)
          .filter(folder -> !folder.toString().endsWith(".deleted"))
          .forEach(folder -> volumes.put(Long.parseLong(folder.getFileName().toString()), folder));
    }
    return volumes;
  }

  /// The rows of all events by their number.
  SortedMap<Long, Row> events() throws IOException {
    var events = new TreeMap<Long, Row>();
    for (Path volume : volumes().values()) {
      try (DB db = open(volume);
          var rows = db.iterator()) {
        for (rows.seekToFirst(); rows.hasNext(); ) {
          var found = rows.next();
          var row = new Row(found.getKey(), found.getValue());
          events.put(row.number(), row);
        }
      }
    }
    return events;
  }

  /// Removes an event.
  void delete(long number) throws IOException {
    var events = events();
    assertThat(events).containsKey(number);
    rewrite(volumes().floorKey(number), events, number);
  }

  /// Brings deleted events back. Those of deleted volumes come into a new one.
  void restore(Collection<Row> restored) throws IOException {
    var events = events();
    restored.forEach(event -> events.put(event.number(), event));
    Files.createDirectories(directory.resolve("journal/%019d".formatted(events.firstKey())));
    for (var volume : volumes().entrySet()) {
      // As in a journal of release 0.6.0, no volume names the one before it.
      Files.deleteIfExists(volume.getValue().resolve("previous"));
      rewrite(volume.getKey(), events, 0);
    }
  }

  /// Writes a volume anew with one change for each event, because the journal counts these.
  ///
  /// @param missing the event that gets a deletion in its place; 0 for none
  private void rewrite(long first, SortedMap<Long, Row> events, long missing) throws IOException {
    Path volume = volumes().get(first);
    long next = Objects.requireNonNullElse(volumes().higherKey(first), Long.MAX_VALUE);
    factory.destroy(volume.toFile(), new Options());
    try (DB db = open(volume)) {
      for (Row event : events.subMap(first, next).values()) {
        if (event.number() == missing) {
          db.delete(event.key());
        } else {
          db.put(event.key(), event.value());
        }
      }
    }
  }

  private DB open(Path volume) throws IOException {
    return factory.open(volume.toFile(), new Options().compressionType(CompressionType.NONE));
  }
}
