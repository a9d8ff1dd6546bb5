package sampo.backup.destination;

import static sampo.backup.destination.Encryption.SUFFIX;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// Adds an [Encryption] to a destination. An encrypted file is stored as `NAME.age`, and callers
/// see `NAME`. Both kinds of files may be there, because encryption can be switched on and off.
///
/// Names stay readable, and show members, peer addresses, revisions and times.
final class EncryptingDestination implements Destination {

  /// The names under which a file is stored.
  private enum Form {
    PLAIN,
    ENCRYPTED,
    BOTH;

    Form and(Form other) {
      return this == other ? this : BOTH;
    }
  }

  private final Destination stored;
  private final Encryption encryption;

  /// The files of the last listings, and those written since, so that a deletion or a read is one
  /// request. In a versioned bucket, deleting the other name would also leave a delete marker.
  private final ConcurrentNavigableMap<String, Form> known = new ConcurrentSkipListMap<>();

  EncryptingDestination(Destination stored, Encryption encryption) {
    this.stored = stored;
    this.encryption = encryption;
  }

  @Override
  public List<Entry> list(String prefix) throws IOException {
    return named(stored.list(prefix), prefix, false);
  }

  @Override
  public List<Entry> listAll(String prefix) throws IOException {
    return named(stored.listAll(prefix), prefix, true);
  }

  @Override
  public List<Entry> listAfter(String prefix, String after, int enough) throws IOException {
    List<Entry> listing = stored.listAfter(prefix, after, enough);
    List<Entry> named = named(listing, prefix, true);
    // A file that is stored in both forms counts once.
    return listing.size() >= enough && named.size() < enough
        ? listAfter(prefix, after, 2 * listing.size())
        : named;
  }

  /// Gives the files of a listing the names that callers see, and remembers their forms.
  private List<Entry> named(List<Entry> listing, String prefix, boolean hasAll) {
    var entries = new TreeMap<String, Entry>();
    var forms = new TreeMap<String, Form>();
    for (Entry entry : listing) {
      String name = entry.name();
      Form form = Form.PLAIN;
      if (name.endsWith(SUFFIX) && name.length() - SUFFIX.length() >= prefix.length()) {
        name = name.substring(0, name.length() - SUFFIX.length());
        form = Form.ENCRYPTED;
      }
      forms.merge(name, form, Form::and);
      entries.put(name, new Entry(name, entry.bytes(), entry.modified()));
    }
    known
        .subMap(prefix, prefix + Character.MAX_VALUE)
        .keySet()
        .removeIf(
            name -> (hasAll || name.indexOf('/', prefix.length()) < 0) && !forms.containsKey(name));
    known.putAll(forms);
    return List.copyOf(entries.values());
  }

  /// Tries the more probable name first. A bucket denies the read of a missing object to those who
  /// may not list it.
  @Override
  public InputStream read(String name) throws IOException {
    Form form = known.getOrDefault(name, Form.BOTH);
    boolean expectsEncrypted = form == Form.BOTH ? encryption.decrypts() : form == Form.ENCRYPTED;
    try {
      return open(expectsEncrypted ? name + SUFFIX : name);
    } catch (NoSuchFileException | AccessFailure first) {
      if (first instanceof AccessFailure failure && failure.kind() != AccessFailure.Kind.DENIED) {
        throw first;
      }
      try {
        return open(expectsEncrypted ? name : name + SUFFIX);
      } catch (NoSuchFileException second) {
        throw expectsEncrypted && first instanceof NoSuchFileException ? second : first;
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
    known.merge(name, encryption.encrypts() ? Form.ENCRYPTED : Form.PLAIN, Form::and);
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
    Form form = known.getOrDefault(name, Form.BOTH);
    if (form != Form.ENCRYPTED) {
      stored.delete(name);
    }
    if (form != Form.PLAIN) {
      stored.delete(name + SUFFIX);
    }
    known.remove(name);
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
