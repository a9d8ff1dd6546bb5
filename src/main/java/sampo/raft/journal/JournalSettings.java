package sampo.raft.journal;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;

/// The settings of the journal: `sampo.journal` in `application.conf`, which explains them.
///
/// @param directory the directory of the journal's LevelDB files
/// @param maxEventBytes the maximum size of the entries that are merged into one event
/// @param tailBytes the size of the end of the log that is read into memory at the start, in bytes
/// @param indexInterval the size of the log between two points of the index, in bytes
/// @param snapshotBytes the size of the log between two checkpoints of the index, in bytes
/// @param snapshotEvents the number of events between two checkpoints of the index
/// @param keepBytes the size of the end of the log that a compaction keeps for slow followers, in
///   bytes
/// @param readWindow the number of events to read at a time
/// @param stallAfter the time after which the disk counts as stalled while a write waits for it
/// @param writeTimeout the time after which a write counts as failed, which stops the member; zero
///   for no limit
/// @param diskFloor the free space of the disk, in bytes, below which the journal does not write
/// @param diskReserve the free space of the disk, in bytes, below which proposals that may grow the
///   store are refused
public record JournalSettings(
    Path directory,
    int maxEventBytes,
    long tailBytes,
    long indexInterval,
    long snapshotBytes,
    int snapshotEvents,
    long keepBytes,
    int readWindow,
    Duration stallAfter,
    Duration writeTimeout,
    long diskFloor,
    long diskReserve) {

  /// @param config the configuration of the whole application
  public static JournalSettings of(Config config) {
    Config journal = config.getConfig("sampo.journal");
    return new JournalSettings(
        Path.of(config.getString("pekko.persistence.journal.leveldb.dir")),
        Math.toIntExact(journal.getBytes("max-event-bytes")),
        journal.getBytes("tail-bytes"),
        journal.getBytes("index-interval"),
        journal.getBytes("snapshot-bytes"),
        journal.getInt("snapshot-events"),
        journal.getBytes("keep-bytes"),
        journal.getInt("read-window"),
        journal.getDuration("stall-after"),
        journal.getDuration("write-timeout"),
        journal.getBytes("disk-floor"),
        journal.getBytes("disk-reserve"));
  }
}
