package sampo.tls;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.function.Supplier;

/// A value that a client makes from files, and again once they have changed. Clients have no thread
/// for that, so each handshake reads the files. Thread-safe.
final class Reloaded<T> implements Supplier<T> {

  @FunctionalInterface
  interface Parser<T> {
    T parse(Contexts.FileContents files) throws GeneralSecurityException;
  }

  private final List<Path> files;
  private final Parser<T> parser;
  private Contexts.FileContents contents;
  private T value;

  /// @throws InvalidTls if the files cannot be used now
  Reloaded(List<Path> files, Parser<T> parser) throws GeneralSecurityException {
    this.files = files;
    this.parser = parser;
    this.contents = Contexts.FileContents.of(files);
    this.value = parser.parse(contents);
  }

  /// The value of the last files that could be used.
  @Override
  public synchronized T get() {
    try {
      // A pipe can be read only once.
      var now =
          files.stream().allMatch(Files::isRegularFile)
              ? Contexts.FileContents.of(files)
              : contents;
      if (!now.sameAs(contents)) {
        value = parser.parse(now);
        contents = now;
      }
    } catch (InvalidTls | GeneralSecurityException halfRenewed) {
      // A certificate and its key are replaced one after the other.
    }
    return value;
  }
}
