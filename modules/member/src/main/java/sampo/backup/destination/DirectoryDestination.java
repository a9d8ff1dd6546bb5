package sampo.backup.destination;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import sampo.storage.Directories;

/// A directory as a [Destination]. Only the user of the process can read what it creates.
///
/// 1. A file is written as `NAME.RANDOM.part`, and synced. The random component keeps apart two
///    writers of one name, such as an old and a new leader with a shared directory.
/// 2. It is renamed, and its directory is synced.
///
/// A directory that is deleted is created again, with a warning. If its disk is unmounted, every
/// access fails until a disk is mounted there again.
final class DirectoryDestination implements Destination {

  private static final String PART = ".part";

  /// The bytes between two syncs of a file. If the disk had to write all of it at once, the journal
  /// would wait for that.
  private static final long SYNC_BYTES = 8 << 20;

  /// The most bytes of one write. The JDK copies them to a direct buffer, and keeps it.
  private static final int WRITE_BYTES = 1 << 20;

  private final Path root;

  /// Whether the root has existed at the last access.
  private final AtomicBoolean hasExisted = new AtomicBoolean();

  /// Where the root was when it was last seen; null before the first access.
  private volatile @Nullable Mount mount;

  DirectoryDestination(Path root) {
    this.root = root.toAbsolutePath();
  }

  /// The path of a file, on the disk that has held the others.
  private Path resolve(String name) throws IOException {
    Mount known = mount;
    if (known != null && !known.isMounted()) {
      throw new AccessFailure(
          AccessFailure.Kind.UNAVAILABLE,
          "cannot use %s: the disk at %s is not mounted any more: mount it again"
              .formatted(root, known.point()));
    }
    if (Mount.isSealed(root)) {
      throw new AccessFailure(
          AccessFailure.Kind.UNAVAILABLE,
          "cannot use %s: it has the mode 000, as when its disk is not mounted: mount it"
              .formatted(root));
    }
    Mount found = Mount.of(root);
    // A disk that was unmounted just now must stay the expected one.
    if (known == null || !known.point().startsWith(found.point())) {
      mount = found;
    }
    boolean exists = Directories.exists(root);
    if (hasExisted.getAndSet(exists) && !exists) {
      LoggerFactory.getLogger(DirectoryDestination.class)
          .warn("{} has vanished, with the backups in it", root);
    }
    return root.resolve(name);
  }

  @Override
  public List<Entry> list(String prefix) throws IOException {
    return complete(all(prefix, false));
  }

  @Override
  public List<Entry> listAll(String prefix) throws IOException {
    return complete(all(prefix, true));
  }

  private static List<Entry> complete(List<Entry> entries) {
    return entries.stream().filter(entry -> !entry.name().endsWith(PART)).toList();
  }

  private List<Entry> all(String prefix, boolean descends) throws IOException {
    String directory = prefix.substring(0, prefix.lastIndexOf('/') + 1);
    var entries = new ArrayList<Entry>();
    Path path = resolve(directory);
    try (var files = Files.newDirectoryStream(path)) {
      for (Path file : files) {
        String name = directory + file.getFileName();
        if (descends && name.startsWith(prefix) && Directories.isDirectory(file)) {
          entries.addAll(all(name + "/", true));
        } else if (name.startsWith(prefix)) {
          entry(name, file).ifPresent(entries::add);
        }
      }
    } catch (NoSuchFileException notCreatedYet) {
      return new ArrayList<>();
    } catch (DirectoryIteratorException failure) {
      throw failure.getCause();
    }
    entries.sort(Comparator.comparing(Entry::name));
    return entries;
  }

  private static Optional<Entry> entry(String name, Path file) throws IOException {
    try {
      return Optional.of(Files.readAttributes(file, BasicFileAttributes.class))
          .filter(BasicFileAttributes::isRegularFile)
          .map(found -> new Entry(name, found.size(), found.lastModifiedTime().toInstant()));
    } catch (NoSuchFileException deletedMeanwhile) {
      return Optional.empty();
    }
  }

  @Override
  public InputStream read(String name) throws IOException {
    return Files.newInputStream(resolve(name));
  }

  @Override
  public Optional<Path> inPlace(String name) {
    return Optional.of(root.resolve(name)).filter(Files::isRegularFile);
  }

  @Override
  public Upload create(String name, long expectedBytes) throws IOException {
    Path file = resolve(name);
    createDirectory(file.resolveSibling(""));
    hasExisted.set(true);
    return new PartFile(file);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(resolve(name));
  }

  @Override
  public void discardUnfinished(String prefix) throws IOException {
    for (Entry entry : all(prefix, false)) {
      if (entry.name().endsWith(PART)) {
        delete(entry.name());
      }
    }
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return root.toString();
  }

  /// Creates a directory and its missing parents durably. Other members may do so concurrently.
  private static void createDirectory(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (parent == null || Files.isDirectory(directory)) {
      return;
    }
    createDirectory(parent);
    try {
      Files.createDirectory(directory, Directories.permissions(directory, "rwx------"));
    } catch (FileAlreadyExistsException exists) {
      if (!Files.isDirectory(directory)) {
        throw exists;
      }
    }
    Directories.sync(parent);
  }

  private static final class PartFile extends Upload {
    private final Path file;
    private final Path part;
    private final FileChannel out;
    private long unsynced;

    PartFile(Path file) throws IOException {
      this.file = file;
      int random = ThreadLocalRandom.current().nextInt();
      this.part = file.resolveSibling("%s.%08x%s".formatted(file.getFileName(), random, PART));
      this.out =
          FileChannel.open(
              part,
              Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
              Directories.permissions(part, "rw-------"));
    }

    @Override
    protected void append(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; ) {
        int count =
            out.write(ByteBuffer.wrap(bytes, offset + done, Math.min(length - done, WRITE_BYTES)));
        done += count;
        unsynced += count;
        if (unsynced >= SYNC_BYTES) {
          out.force(false);
          unsynced = 0;
        }
      }
    }

    @Override
    public Optional<Path> written() throws IOException {
      out.force(true);
      return Optional.of(part);
    }

    @Override
    protected void complete() throws IOException {
      out.force(true);
      out.close();
      Directories.renameDurably(part, file);
    }

    @Override
    protected void release() throws IOException {
      try (out) {
        Files.deleteIfExists(part);
      }
    }
  }
}
