package sampo.cli.connect;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import sampo.backup.archive.Archive;
import sampo.backup.archive.SavedBackup;
import sampo.backup.destination.AccessFailure;
import sampo.backup.destination.Encryption;
import sampo.backup.file.BackupFile;
import sampo.backup.file.BackupFile.Digest;
import sampo.history.Times;

/// The argument of a command that reads one backup, or all files of a `--backup-dir`.
public record BackupArgument(String text, BackupSource source) {

  private boolean isInBucket() {
    return text.startsWith("s3://");
  }

  /// Whether it is a `--backup-dir`. A local directory without backups is not, so that the error
  /// can say what else it is.
  public boolean isDirectory() throws IOException {
    if (isInBucket()) {
      return isPrefix();
    }
    if (text.isEmpty() || !Files.isDirectory(Path.of(text))) {
      return false;
    }
    try (var destination = source.open(text)) {
      return !Archive.owners(destination).isEmpty();
    }
  }

  /// Whether a URL names a prefix, and not an object. Credentials may allow only one of the two
  /// questions. The name only decides if both exist, or neither.
  private boolean isPrefix() throws IOException {
    if (!text.matches("s3://[^/]*/.*[^/]")) {
      return true;
    }
    if (text.matches(".*\\.(db|gz|zip|age)")) {
      return !isObject() && hasScheduledBackups();
    }
    return hasScheduledBackups() || !isObject();
  }

  private boolean hasScheduledBackups() throws IOException {
    try (var prefix = source.open(text)) {
      return !Archive.owners(prefix).isEmpty();
    } catch (AccessFailure failure) {
      requireDenied(failure);
      return false;
    }
  }

  private boolean isObject() throws IOException {
    int slash = text.lastIndexOf('/');
    try (var bucket = source.open(text.substring(0, slash + 1));
        var _ = bucket.read(text.substring(slash + 1))) {
      return true;
    } catch (AccessFailure failure) {
      requireDenied(failure);
      return false;
    } catch (NoSuchFileException missing) {
      return false;
    }
  }

  private static void requireDenied(AccessFailure failure) throws AccessFailure {
    if (failure.kind() != AccessFailure.Kind.DENIED) {
      throw failure;
    }
  }

  /// Says for the user when the one backup was saved, as far as that is known. etcd's format has no
  /// place for the time.
  public String describeTime() throws IOException {
    var named = namedTime();
    if (named.isPresent()) {
      return "this state is of %s, by the name of the file".formatted(Times.format(named.get()));
    }
    return isInBucket() || text.equals("/dev/stdin") || !Files.isRegularFile(Path.of(text))
        ? "the time of this state is unknown, because a backup does not record it"
        : "this state is of %s or earlier: the file was last written then"
            .formatted(Times.format(Files.getLastModifiedTime(Path.of(text)).toInstant()));
  }

  /// The time in the name of a scheduled backup.
  public Optional<Instant> namedTime() {
    return SavedBackup.timeOf(text.substring(text.lastIndexOf('/') + 1));
  }

  /// Opens it as one backup.
  ///
  /// @param scratch the directory for a temporary copy
  public BackupFile open(Digest digest, Path scratch) throws IOException {
    if (isInBucket()) {
      int slash = text.lastIndexOf('/');
      try (var bucket = source.open(text.substring(0, slash + 1));
          InputStream in = bucket.read(text.substring(slash + 1))) {
        return BackupFile.open(in, text, digest, scratch);
      } catch (NoSuchFileException missing) {
        throw new IOException("there is no file " + text, missing);
      }
    }
    // /dev/stdin cannot be opened if it is a socket, or the pipe of another user.
    if (List.of("-", "/dev/stdin").contains(text)) {
      return decrypted(System.in, text.equals("-") ? "the standard input" : text, digest, scratch);
    }
    Path file = localFile();
    boolean isStream =
        Files.isReadable(file)
            && !Files.isDirectory(file)
            && (!Files.isRegularFile(file) || Encryption.isEncrypted(file));
    if (!isStream) {
      return BackupFile.open(file, digest, scratch);
    }
    try (var in = new FileInputStream(file.toFile())) {
      return decrypted(in, text, digest, scratch);
    }
  }

  /// Lists and logs name an encrypted backup without its suffix, and a bucket finds it by that
  /// name.
  private Path localFile() {
    Path named = Path.of(text);
    Path encrypted = Path.of(text + Encryption.SUFFIX);
    return Files.notExists(named) && Files.isRegularFile(encrypted) ? encrypted : named;
  }

  private BackupFile decrypted(InputStream in, String name, Digest digest, Path scratch)
      throws IOException {
    return BackupFile.open(source.decrypted(in, name), name, digest, scratch);
  }
}
