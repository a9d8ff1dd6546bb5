package sampo.backup.file;

import com.google.common.primitives.Longs;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import sampo.backup.bolt.BoltWriter;
import sampo.backup.bolt.BoltWriter.Size;
import sampo.raft.Recovered;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreImage;

/// A running backup of a store, produced in pieces of about 64 KiB. A larger row makes a larger
/// piece. It is consistent: it shows the store after one applied entry.
///
/// The size of the revisions is known from the index, and only the tables are read twice.
///
/// Only one thread at a time may use it. It must be closed, even if it was not read to its end.
public final class EtcdBackup implements AutoCloseable {

  private static final byte[] NOTHING = {};

  /// Some releases of etcd 3.6 warn every few seconds if it is missing. A restore decides who the
  /// members are.
  private static final byte[] ANY_MEMBERS =
      "{\"voters\":[1],\"auto_leave\":false}".getBytes(StandardCharsets.US_ASCII);

  private final StoreImage image;
  private final byte[] clusterId;
  private final byte[] lineage;
  private final MessageDigest digest = BackupFile.sha256();
  private final Deque<byte[]> ready = new ArrayDeque<>();
  private final BoltWriter file;
  private final Iterator<Bucket> buckets;
  private @Nullable Bucket bucket;

  /// The number of rows that were read from the current table.
  private long tableRows;

  private long newest = 1;
  private boolean finished;
  private boolean ended;

  /// Begins a backup of the current state of a store.
  ///
  /// @param clusterId names the cluster in the file; 0 for none
  public EtcdBackup(Store store, long clusterId) {
    this.clusterId = clusterId == 0 ? NOTHING : Longs.toByteArray(clusterId);
    long written = store.times().lastMillis();
    this.image = store.image();
    var restored = new Recovered(Recovered.Kind.RESTORE, image.revision(), written);
    this.lineage =
        store.lineage().child(clusterId, image.revision()).with(restored).toBytes().toByteArray();
    try {
      Map<String, Size> sizes = sizes();
      this.file = new BoltWriter(sizes, ready::add);
      this.buckets = Bucket.all().filter(each -> sizes.containsKey(each.name())).iterator();
    } catch (RuntimeException | Error failed) {
      image.close();
      throw failed;
    }
  }

  private Map<String, Size> sizes() {
    var sizes = new LinkedHashMap<String, Size>();
    Bucket.all().forEach(each -> sizes.put(each.name(), Size.EMPTY));
    byte[] last = lastDeletion();
    sizes.put(
        Bucket.KEY.name(),
        new Size(image.revisions(), image.revisionBytes(), last.length).plus(last, NOTHING));
    sizes.put(
        Bucket.META.name(),
        Size.EMPTY
            .plus(Bucket.CONF_STATE, ANY_MEMBERS)
            .plus(Bucket.FINISHED_COMPACTION, last)
            .plus(Bucket.SCHEDULED_COMPACTION, last));
    if (clusterId.length > 0) {
      sizes.put(
          Bucket.CLUSTER.name(),
          Size.EMPTY.plus(Bucket.CLUSTER_ID, clusterId).plus(Bucket.LINEAGE, lineage));
    }
    for (Bucket table : Bucket.TABLES) {
      var size = new Size[] {Size.EMPTY};
      image.seekTable(table.table());
      while (image.visit(
          (key, value) -> {
            byte[] row = table.keyFor(key, 0);
            if (row != null) {
              size[0] = size[0].plus(row, table.fromTable(key, value));
            }
            return true;
          })) {}
      sizes.put(table.name(), size[0]);
      if (table.isForLongNames() && size[0].rows() == 0) {
        sizes.remove(table.name());
      }
    }
    return sizes;
  }

  /// The store revision of the backup.
  public long revision() {
    return image.revision();
  }

  /// The index of the last entry that is applied in the backup. The file does not have it.
  public long appliedIndex() {
    return image.appliedIndex();
  }

  /// The size of the backup in bytes, without its digest.
  public long length() {
    return file.length();
  }

  /// The next piece; null after the last one, which is the digest of all others.
  public byte @Nullable [] next() {
    while (ready.isEmpty() && !finished) {
      write();
    }
    byte[] piece = ready.poll();
    if (piece != null) {
      digest.update(piece);
    } else if (!ended) {
      ended = true;
      return digest.digest();
    }
    return piece;
  }

  /// Whether the next piece is the last one.
  public boolean isAtDigest() {
    return finished && ready.isEmpty() && !ended;
  }

  /// Writes at least one row, the end of a bucket, or the end of the file.
  private void write() {
    if (bucket != null) {
      if (!writeRows(bucket)) {
        file.end();
        bucket = null;
      }
    } else if (buckets.hasNext()) {
      bucket = buckets.next();
      file.begin(bucket.name());
      if (bucket == Bucket.KEY) {
        image.seekRevisions();
      } else if (!bucket.table().isEmpty()) {
        image.seekTable(bucket.table());
        tableRows = 0;
      }
    } else {
      file.finish();
      finished = true;
    }
  }

  /// Writes the next rows of a bucket, until a piece is ready.
  ///
  /// @return whether there may be more
  private boolean writeRows(Bucket from) {
    if (from == Bucket.KEY) {
      boolean more = image.visit(this::writeRevision);
      if (!more && newest < image.revision()) {
        file.row(lastDeletion(), NOTHING);
      }
      return more;
    }
    if (from == Bucket.META) {
      writeMeta();
      return false;
    }
    if (from.equals(Bucket.CLUSTER) && clusterId.length > 0) {
      file.row(Bucket.CLUSTER_ID, clusterId);
      file.row(Bucket.LINEAGE, lineage);
    }
    return !from.table().isEmpty()
        && image.visit((key, value) -> {
          byte[] row = from.keyFor(key, tableRows++);
          if (row != null) {
            file.row(row, from.fromTable(key, value));
          }
          return ready.isEmpty();
        });
  }

  private boolean writeRevision(byte[] key, byte[] value) {
    newest = Bucket.main(key);
    file.row(key, value);
    return ready.isEmpty();
  }

  /// The row that shows the store revision if a compaction has removed its rows: the deletion of a
  /// key without a name. etcd removes it with its next compaction.
  private byte[] lastDeletion() {
    return Bucket.revision(image.revision(), true);
  }

  private void writeMeta() {
    file.row(Bucket.CONF_STATE, ANY_MEMBERS);
    if (image.compactRevision() > 0) {
      byte[] compacted = Bucket.revision(image.compactRevision(), false);
      file.row(Bucket.FINISHED_COMPACTION, compacted);
      file.row(Bucket.SCHEDULED_COMPACTION, compacted);
    }
  }

  @Override
  public void close() {
    image.close();
  }
}
