package sampo.destination;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Adds an [Encryption] to a destination. An encrypted file is stored as `NAME.age`, and callers
/// see `NAME`. Both kinds of files may be there, because encryption can be switched on and off.
record EncryptingDestination(Destination stored, Encryption encryption) implements Destination {

  private static final String SUFFIX = ".age";

  @Override
  public List<Entry> list(String prefix) throws IOException {
    var entries = new TreeMap<String, Entry>();
    for (Entry entry : stored.list(prefix)) {
      String name = entry.name();
      if (name.endsWith(SUFFIX) && name.length() - SUFFIX.length() >= prefix.length()) {
        name = name.substring(0, name.length() - SUFFIX.length());
      }
      entries.put(name, new Entry(name, entry.bytes(), entry.modified()));
    }
    return List.copyOf(entries.values());
  }

  /// Tries the more probable name first, which saves a request to a bucket.
  @Override
  public InputStream read(String name) throws IOException {
    boolean expectsEncrypted = encryption.decrypts();
    try {
      return open(expectsEncrypted ? name + SUFFIX : name);
    } catch (NoSuchFileException first) {
      try {
        return open(expectsEncrypted ? name : name + SUFFIX);
      } catch (NoSuchFileException second) {
        throw expectsEncrypted ? second : first;
      }
    }
  }

  private InputStream open(String name) throws IOException {
    return encryption.decrypted(stored.read(name), stored + "/" + name);
  }

  @Override
  public Optional<Path> inPlace(String name) {
    return stored.inPlace(name).filter(file -> !Encryption.isEncrypted(file));
  }

  @Override
  public Upload create(String name, long expectedBytes) throws IOException {
    if (!encryption.encrypts()) {
      return stored.create(name, expectedBytes);
    }
    Upload upload = stored.create(name + SUFFIX, expectedBytes);
    try {
      return new EncryptedUpload(upload, encryption);
    } catch (IOException | RuntimeException failure) {
      try (upload) {
        throw failure;
      }
    }
  }

  @Override
  public void delete(String name) throws IOException {
    stored.delete(name);
    stored.delete(name + SUFFIX);
  }

  @Override
  public void discardUnfinished(String prefix) throws IOException {
    stored.discardUnfinished(prefix);
  }

  @Override
  public void close() throws IOException {
    stored.close();
  }

  @Override
  public String toString() {
    return stored.toString();
  }

  private static final class EncryptedUpload extends Upload {
    private final Upload stored;
    private final OutputStream plain;

    EncryptedUpload(Upload stored, Encryption encryption) throws IOException {
      this.stored = stored;
      // Only closing writes the last chunk of age, and it must not discard the upload.
      this.plain =
          encryption.encrypting(
              new OutputStream() {
                @Override
                public void write(int value) throws IOException {
                  stored.write(value);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                  stored.write(bytes, offset, length);
                }
              });
    }

    @Override
    protected void append(byte[] bytes, int offset, int length) throws IOException {
      plain.write(bytes, offset, length);
    }

    @Override
    protected void complete() throws IOException {
      plain.close();
      stored.commit();
    }

    @Override
    protected void release() throws IOException {
      stored.close();
    }
  }
}
