package sampo.backup.bolt;

import java.io.IOException;

/// A file that is no file of bbolt, or a damaged one. The message says what is wrong and where.
public final class BoltException extends IOException {

  private static final long serialVersionUID = 1L;

  /// @param offset the position of the damage in the file, in bytes
  BoltException(long offset, String what) {
    super("%s (at byte %d)".formatted(what, offset));
  }
}
