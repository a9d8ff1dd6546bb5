package fuzz;

import java.util.function.Supplier;
import sampo.backup.archive.Segments;

/// A decoder that reads the input of clients or peers.
enum Target {
  GRPC(GrpcBodies::new),
  JSON(JsonBodies::new),
  HTTP(HttpBytes::new),
  PEERS(PeerMessages::new),
  BACKUPS(BackupFiles::new),
  ARCHIVE(() -> Segments::read);

  /// Passes bytes to a decoder.
  interface Reader extends AutoCloseable {

    /// @throws AssertionError if the decoder breaks a rule
    /// @throws Exception if it fails with anything but its declared errors
    void read(byte[] input) throws Exception;

    @Override
    default void close() {}
  }

  private final Supplier<Reader> reader;

  Target(Supplier<Reader> reader) {
    this.reader = reader;
  }

  Reader open() {
    return reader.get();
  }
}
