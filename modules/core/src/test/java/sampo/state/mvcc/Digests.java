package sampo.state.mvcc;

import java.util.zip.CRC32C;

/// Shows whether two stores are equal.
public final class Digests {

  private Digests() {}

  /// A checksum of all keys of a view, with their revisions, versions, leases and values. Reads all
  /// values, so no compaction may have overtaken the view.
  public static int of(View view) {
    var state = view.state();
    var crc = new CRC32C();
    state
        .index()
        .ascend(
            null,
            null,
            state.revision(),
            (key, keyRevision) -> {
              crc.update(state.keyValue(key, keyRevision).toByteArray());
              return true;
            });
    return (int) crc.getValue();
  }
}
