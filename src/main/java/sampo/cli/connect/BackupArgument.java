package sampo.cli.connect;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import sampo.archive.Archive;
import sampo.destination.Encryption;
import sampo.state.backup.BackupFile;
import sampo.state.backup.BackupFile.Digest;

/// The argument of a command that reads one backup, or all files of a `--backup-dir`.
public record BackupArgument(String text, BackupSource source) {

  private boolean isInBucket() {
    return text.startsWith("s3://");
  }

  /// Whether it is a `--backup-dir`. A local directory without backups is not, so that the error
  /// can say what else it is.
  public boolean isDirectory() throws IOException {
    if (isInBucket()) {
      return !text.matches(".*/.*/.*/.*\\.(db|gz|zip|age)");
    }
    if (text.isEmpty() || !Files.isDirectory(Path.of(text))) {
      return false;
    }
    try (var destination = source.open(text)) {
      return !Archive.owners(destination).isEmpty();
    }
  }

  /// Opens it as one backup.
  ///
  /// @param scratch the directory for a temporary copy
  public BackupFile open(Digest digest, Path scratch) throws IOException {
    if (isInBucket()) {
      int slash = text.lastIndexOf('/');
      try (var bucket = source.open(text.substring(0, slash));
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
    Path file = Path.of(text);
    boolean isStream =
        Files.isReadable(file)
            && !Files.isDirectory(file)
            && (!Files.isRegularFile(file) || Encryption.isEncrypted(file));
    if (!isStream) {
      return BackupFile.open(file, digest, scratch);
    }
    try (var in = new FileInputStream(text)) {
      return decrypted(in, text, digest, scratch);
    }
  }

  private BackupFile decrypted(InputStream in, String name, Digest digest, Path scratch)
      throws IOException {
    return BackupFile.open(source.decrypted(in, name), name, digest, scratch);
  }
}
