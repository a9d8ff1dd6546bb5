package sampo.backup.destination;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/// A file that one thread is writing to a [Destination]. Nobody sees it before [#commit], and
/// closing it without a commit discards it.
public abstract class Upload extends OutputStream {

  /// False after a failed write, which may have lost bytes, and after a commit or a close.
  private boolean isUsable = true;

  protected Upload() {}

  @Override
  public final void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public final void write(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    begin();
    append(bytes, offset, length);
    isUsable = true;
  }

  /// Syncs the bytes so far, and returns their file, which the caller can verify before the commit.
  /// Empty unless the file is local and unencrypted.
  public Optional<Path> written() throws IOException {
    return Optional.empty();
  }

  /// Gives the file its name, atomically and durably. After a failure, the complete file may exist.
  public final void commit() throws IOException {
    begin();
    complete();
  }

  @Override
  public final void close() throws IOException {
    isUsable = false;
    release();
  }

  private void begin() throws IOException {
    if (!isUsable) {
      throw new IOException("the upload has failed or ended");
    }
    isUsable = false;
  }

  protected abstract void append(byte[] bytes, int offset, int length) throws IOException;

  protected abstract void complete() throws IOException;

  /// Discards the file, unless it is complete. May be called more than once.
  protected abstract void release() throws IOException;
}
