package sampo.storage;

import com.google.protobuf.MessageLite;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An ordered store of rows, which are pairs of byte arrays. Keys are in unsigned byte order.
///
/// Only one thread at a time may write; reading is thread-safe. The caller and the backend must not
/// modify arrays that they have passed to each other.
///
/// Every method raises [BackendException] if the disk or the files fail.
public interface Backend extends AutoCloseable {

  /// The value of `key`; null if there is none.
  byte @Nullable [] get(byte[] key);

  /// Writes all changes of `rows` atomically. If a key occurs more than once, its last change wins.
  ///
  /// @param sync whether this write and all earlier ones must survive a crash of the machine once
  ///   this method returns. Without it they survive only a crash of the process
  void write(Rows rows, boolean sync);

  /// Visits the rows from the key `from` on, in key order. Concurrent writes may be visible in
  /// part.
  void scan(byte[] from, Visitor visitor);

  /// A cursor over the current rows, which does not see later writes. Close it soon: until then it
  /// keeps deleted rows on disk.
  Cursor cursor();

  /// Frees the disk space of deleted rows between two keys now, instead of in a later background
  /// compaction. Takes long; reads and writes continue.
  void compact(byte[] from, byte[] to);

  /// Whether a [Cursor] is open, which keeps the files that [#compact] replaces.
  default boolean hasCursors() {
    return false;
  }

  /// Whether files may remain that [#compact] has replaced, and whose reader has ended since.
  default boolean hasObsoleteFiles() {
    return false;
  }

  /// Deletes the replaced files that no reader uses any more, without copying the others. It may
  /// wait for a background compaction; reads and writes continue.
  default void deleteObsoleteFiles() {}

  /// The approximate size of the files between two keys, in bytes, with the deleted rows that still
  /// need disk space. Rows of the last seconds may be missing.
  long fileBytes(byte[] from, byte[] to);

  /// Looks whether another program has removed, shortened or replaced a file that the rows need.
  /// One call checks only a part of a large store. If the file system cannot tell, it raises an
  /// exception without telling [#onFailure].
  default void checkFiles() {}

  /// Sets the receiver of all later failures. It is called on the thread of the failed call, before
  /// that call raises its exception. After a failure no answer of this backend can be relied on.
  default void onFailure(Consumer<BackendException> listener) {}

  /// Sets the receiver of stalls. It gets true once a write has taken the time `after`, and false
  /// when that write has ended. It is called on any thread, and must not block.
  default void onStall(Duration after, Consumer<Boolean> listener) {}

  /// Reports that rows are readable but cannot be what was written.
  ///
  /// @param what a short description of the damage
  /// @return the exception to raise
  default BackendException damaged(String what) {
    return new BackendException("the store is damaged: " + what, IoFailure.DAMAGED);
  }

  /// Closes the files. No other call may be running or follow.
  @Override
  void close();

  /// A position in a consistent state of the rows. Only one thread at a time may use it.
  interface Cursor extends AutoCloseable {
    /// Moves to the first row at or after `key`.
    void seek(byte[] key);

    /// Visits the rows from the current position on. The next call continues after the last visited
    /// row.
    ///
    /// @return false if there are no more rows
    /// @throws BackendException also if the backend has been closed
    boolean visit(Visitor visitor);

    @Override
    void close();
  }

  /// Receives one row after another.
  @FunctionalInterface
  interface Visitor {
    /// Returns whether to continue with the next row.
    boolean visit(byte[] key, byte[] value);
  }

  /// Receives the changes of one write, in their order.
  interface Sink {
    /// Sets the value of `key`.
    void put(byte[] key, byte[] value);

    /// Sets the value of `key` to an encoded message. A backend may save a copy this way.
    default void put(byte[] key, MessageLite value) {
      put(key, value.toByteArray());
    }

    /// Deletes `key`, if it exists.
    void delete(byte[] key);
  }

  /// The changes of one write. They are passed to a sink directly, so that they need not be
  /// collected in a list first.
  @FunctionalInterface
  interface Rows {
    /// Passes every change to the sink. Called once.
    void into(Sink sink);
  }
}
