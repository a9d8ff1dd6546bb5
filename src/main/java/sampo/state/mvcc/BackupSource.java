package sampo.state.mvcc;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import sampo.storage.Backend;

/// A running backup of a store, produced in pieces of about 32 KiB in the format of [BackupFormat].
/// A larger row makes a larger piece. The backup is consistent: it shows the store after one
/// applied entry.
///
/// Only one thread at a time may use it. It must be closed, even if it was not read to its end.
public final class BackupSource implements AutoCloseable {

  /// The part of the file that the next piece belongs to.
  private enum Part {
    HEADER,
    REVISIONS,
    TABLES,
    END,
    DIGEST,
    DONE
  }

  private final Backend.Cursor rows;
  private final MessageDigest digest;
  private final StoreHead head;
  private final Payload payload = new Payload();
  private Part part = Part.HEADER;
  private long length;

  /// @param digest computes the last piece
  BackupSource(Backend.Cursor rows, MessageDigest digest) {
    this.rows = rows;
    this.digest = digest;
    this.head = readHead(rows);
  }

  /// The head of the store that a cursor shows.
  static StoreHead readHead(Backend.Cursor rows) {
    var found = new StoreHead[] {StoreHead.FRESH};
    rows.seek(RowKey.HEAD);
    rows.visit((row, value) -> {
      if (Arrays.equals(row, RowKey.HEAD)) {
        found[0] = StoreHead.of(value);
      }
      return false;
    });
    return found[0];
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException everyPlatformHasIt) {
      throw new IllegalStateException(everyPlatformHasIt);
    }
  }

  /// The index of the last Raft entry that is applied in the backup.
  public long appliedIndex() {
    return head.appliedIndex();
  }

  /// The next piece; null after the last one, which is the digest of all others.
  public byte @Nullable [] next() {
    return switch (part) {
      case HEADER -> {
        rows.seek(RowKey.FIRST_REVISION);
        part = Part.REVISIONS;
        yield counted(header());
      }
      case REVISIONS -> frameOr(Part.TABLES);
      case TABLES -> frameOr(Part.END);
      case END -> {
        part = Part.DIGEST;
        yield counted(end());
      }
      case DIGEST -> {
        part = Part.DONE;
        yield digest.digest();
      }
      case DONE -> null;
    };
  }

  private byte @Nullable [] frameOr(Part then) {
    rows.visit(payload);
    if (payload.isEmpty()) {
      if (then == Part.TABLES) {
        rows.seek(RowKey.LINEAGE);
      }
      part = then;
      return next();
    }
    return counted(payload.frame());
  }

  private byte[] counted(byte[] piece) {
    digest.update(piece);
    length += piece.length;
    return piece;
  }

  private byte[] header() {
    return bytes(out -> {
      out.write(BackupFormat.MAGIC);
      out.writeInt(BackupFormat.VERSION);
      out.writeLong(head.revision());
      out.writeLong(head.compactRevision());
      out.writeLong(head.appliedIndex());
      out.writeLong(head.appliedTerm());
    });
  }

  private byte[] end() {
    return bytes(out -> {
      out.writeInt(0);
      out.writeLong(payload.count);
      out.write(new byte[BackupFormat.padding(length + Integer.BYTES + Long.BYTES)]);
    });
  }

  /// Collects rows until a frame is full.
  private final class Payload implements Backend.Visitor {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(bytes);
    private long count;

    @Override
    public boolean visit(byte[] row, byte[] value) {
      boolean wanted =
          part == Part.REVISIONS
              ? RowKey.isRevision(row)
              : Arrays.equals(row, RowKey.LINEAGE)
                  || RowKey.isTime(row)
                  || row[0] == RowKey.FIRST_TABLE[0];
      if (!wanted) {
        return false;
      }
      try {
        out.writeInt(row.length);
        out.write(row);
        out.writeInt(value.length);
        out.write(value);
      } catch (IOException inMemory) {
        throw new UncheckedIOException(inMemory);
      }
      count++;
      return bytes.size() < BackupFormat.FRAME_BYTES;
    }

    boolean isEmpty() {
      return bytes.size() == 0;
    }

    byte[] frame() {
      byte[] rows = bytes.toByteArray();
      bytes.reset();
      var crc = new CRC32C();
      crc.update(rows);
      return bytes(frame -> {
        frame.writeInt(rows.length);
        frame.writeInt((int) crc.getValue());
        frame.write(rows);
      });
    }
  }

  private interface Writing {
    void to(DataOutputStream out) throws IOException;
  }

  private static byte[] bytes(Writing writing) {
    var bytes = new ByteArrayOutputStream();
    try {
      writing.to(new DataOutputStream(bytes));
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
    return bytes.toByteArray();
  }

  @Override
  public void close() {
    rows.close();
  }
}
