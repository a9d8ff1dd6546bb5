package sampo.destination;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;

/// A file that one thread is writing to a [Destination]. Nobody sees it before [#commit], and
/// closing it without a commit discards it.
public abstract class Upload extends OutputStream {

  Upload() {}

  @Override
  public final void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public abstract void write(byte[] bytes, int offset, int length) throws IOException;

  /// Syncs the bytes so far, and returns their file, which the caller can verify before the commit.
  /// Empty unless the file is local and unencrypted.
  public Optional<Path> written() throws IOException {
    return Optional.empty();
  }

  /// Gives the file its name, atomically and durably. After a failure, the complete file may exist.
  public abstract void commit() throws IOException;
}
