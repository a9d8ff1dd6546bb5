package simulation;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import sampo.backup.archive.Archive;
import sampo.backup.archive.NoBackupException;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Upload;

/// The backup location of one member, in memory.
final class SpaceBucket implements Destination {

  private final TreeMap<String, byte[]> files = new TreeMap<>();
  private final Predicate<String> rejects;

  /// @param rejects whether the upload of a file with a name fails now
  SpaceBucket(Predicate<String> rejects) {
    this.rejects = rejects;
  }

  /// The newest revision that a restore finds in the files; 0 if it finds no backup. Nothing that
  /// the member remembers of its uploads counts.
  long restorable() {
    try {
      return Archive.open(this, 0, 0, Path.of("simulated")).newestRevision();
    } catch (NoBackupException none) {
      return 0;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  @Override
  public List<Entry> list(String prefix) {
    return listAll(prefix).stream()
        .filter(file -> file.name().indexOf('/', prefix.length()) < 0)
        .toList();
  }

  @Override
  public List<Entry> listAll(String prefix) {
    return files.subMap(prefix, prefix + Character.MAX_VALUE).entrySet().stream()
        .map(file -> new Entry(file.getKey(), file.getValue().length, Instant.EPOCH))
        .toList();
  }

  @Override
  public InputStream read(String name) throws IOException {
    byte[] content = files.get(name);
    if (content == null) {
      throw new NoSuchFileException(name);
    }
    return new ByteArrayInputStream(content);
  }

  @Override
  public Optional<Path> inPlace(String name) {
    return Optional.empty();
  }

  @Override
  public Upload create(String name, long expectedBytes) throws IOException {
    if (rejects.test(name)) {
      throw new IOException("the simulated bucket is down");
    }
    var content = new ByteArrayOutputStream();
    return new Upload() {
      @Override
      protected void append(byte[] bytes, int offset, int length) {
        content.write(bytes, offset, length);
      }

      @Override
      protected void complete() {
        files.put(name, content.toByteArray());
      }

      @Override
      protected void release() {}
    };
  }

  @Override
  public void delete(String name) {
    files.remove(name);
  }

  @Override
  public void discardUnfinished(String prefix) {}

  @Override
  public void close() {}
}
