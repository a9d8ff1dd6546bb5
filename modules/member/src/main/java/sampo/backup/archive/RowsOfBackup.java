package sampo.backup.archive;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import sampo.storage.Backend;

/// Passes the rows that a restore of a backup writes to a [PastState], in place of a store. Their
/// keys are those of [sampo.state.mvcc.RowKey]. It cannot be read.
record RowsOfBackup(PastState state) implements Backend, Backend.Sink {

  @Override
  public void write(Rows rows, boolean sync) {
    rows.into(this);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    if (key[0] == 'k') {
      try {
        state.add(
            Arrays.copyOfRange(key, 1, key.length), value, SegmentReader.parse(value).getKey());
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable);
      }
    } else if (key[0] == 't') {
      var row = PastState.tableRow(Arrays.copyOfRange(key, 1, key.length), value);
      state.set(row.table(), row.key(), row.value());
    }
  }

  @Override
  public void delete(byte[] key) {
    throw new UnsupportedOperationException();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void scan(byte[] from, Visitor visitor) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Cursor cursor() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void compact(byte[] from, byte[] to) {}

  @Override
  public long fileBytes(byte[] from, byte[] to) {
    return 0;
  }

  @Override
  public void close() {}
}
