package sampo.state.mvcc.read;

/// The work that a read may still do before it yields its thread, in bytes. Visiting a key and
/// reading a row count as the number of bytes that take as long to copy.
public final class Effort {

  private static final int KEY_BYTES = 128;
  private static final int ROW_BYTES = 1024;

  private long left;

  public Effort(long bytes) {
    this.left = bytes;
  }

  /// An effort that is never spent.
  public static Effort unlimited() {
    return new Effort(Long.MAX_VALUE);
  }

  /// The effort to visit a number of keys.
  static Effort ofKeys(long keys) {
    return new Effort(keys * KEY_BYTES);
  }

  public boolean isSpent() {
    return left <= 0;
  }

  void visitKey() {
    left -= KEY_BYTES;
  }

  /// Counts bytes that are copied into a chunk. An empty key-value costs as much as a key.
  public void copy(int bytes) {
    left -= Math.max(KEY_BYTES, bytes);
  }

  /// Counts a key-value that was read.
  void readRow(int bytes) {
    left -= ROW_BYTES + bytes;
  }
}
