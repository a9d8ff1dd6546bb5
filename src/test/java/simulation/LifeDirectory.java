package simulation;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import sampo.config.InitialCluster;
import sampo.etcd.mvccpb.KeyValue;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.journal.JournalEvent;
import sampo.startup.Disk;
import sampo.state.mvcc.RestoredRows;
import sampo.storage.MemoryBackend;

/// A data directory in a [Life]: the real journal and store, and the facts of its small files.
final class LifeDirectory {

  final List<JournalEvent> journal = new ArrayList<>();
  final MemberId member;

  /// The members as long as no entry names them.
  final Membership first;

  long clusterId;
  MemoryBackend rows = new MemoryBackend();
  boolean hasLostJournal;
  boolean isRemoved;
  String voided = "";

  /// See [Disk.Continuing]; 0 for none.
  long continuesAt;

  /// The contents of the store and the members in the log, for the checker.
  LifeWrite last = LifeWrite.NONE;

  long revision = 1;
  boolean isComplete;
  Membership members;

  LifeDirectory(long clusterId, MemberId member, Membership first) {
    this.clusterId = clusterId;
    this.member = member;
    this.first = first;
    this.members = first;
  }

  /// The result of a restore. Its store has the key of the client, and no history.
  static LifeDirectory restored(
      LifeLocation.Backup backup, long revision, InitialCluster cluster, String name) {
    var made = new LifeDirectory(cluster.clusterId(), cluster.memberId(name), cluster.membership());
    var rows = new RestoredRows(made.rows);
    rows.lineage(backup.lineage().child(backup.end().clusterId(), backup.end().revision()));
    if (backup.last() != LifeWrite.NONE) {
      long written = backup.last().depth + 1;
      var row =
          KeyValue.newBuilder()
              .setKey(LifeClient.KEY)
              .setValue(LifeWrite.value(backup.last().number))
              .setCreateRevision(2)
              .setModRevision(written)
              .setVersion(backup.last().depth);
      rows.revision(
          ByteBuffer.allocate(2 * Long.BYTES + 1).putLong(written).put((byte) '_').array(),
          row.build().toByteArray());
    }
    rows.finish(revision, revision);
    made.last = backup.last();
    made.revision = revision;
    return made;
  }

  Disk read() {
    if (isRemoved) {
      return new Disk.Removed(clusterId, member.value(), addresses(members));
    }
    return continuesAt > 0 ? new Disk.Continuing(continuesAt) : new Disk.Used(clusterId, voided);
  }

  /// A snapshot of the volume.
  LifeDirectory copy() {
    var copy = new LifeDirectory(clusterId, member, first);
    copy.journal.addAll(journal);
    copy.rows = copyOfRows();
    copy.hasLostJournal = hasLostJournal;
    copy.isRemoved = isRemoved;
    copy.voided = voided;
    copy.continuesAt = continuesAt;
    copy.last = last;
    copy.isComplete = isComplete;
    copy.revision = revision;
    copy.members = members;
    return copy;
  }

  private MemoryBackend copyOfRows() {
    var copy = new MemoryBackend();
    copy.write(
        sink ->
            rows.scan(
                new byte[0],
                (key, value) -> {
                  sink.put(key, value);
                  return true;
                }),
        true);
    return copy;
  }

  static Set<String> addresses(Membership members) {
    var all = new TreeSet<String>();
    members.peerUrls().values().forEach(urls -> all.add(address(urls.getFirst())));
    return all;
  }

  static String address(String url) {
    return url.substring("http://".length());
  }

  @Override
  public String toString() {
    return "cluster %x up to %s at %d".formatted(clusterId, last, revision);
  }
}
