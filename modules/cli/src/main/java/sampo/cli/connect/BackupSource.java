package sampo.cli.connect;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;

/// The options of a command that reads backups or the archive.
public final class BackupSource {

  /// The default of `--identity`.
  private static final String VARIABLE = "SAMPO_BACKUP_IDENTITY";

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // picocli sets it
  private CommandSpec command;

  @Option(
      names = "--identity",
      paramLabel = "FILE",
      description = "Private keys of age that decrypt the backups; may be repeated.")
  private List<Path> identities = new ArrayList<>();

  /// Read only once, because a file may be a pipe from a password manager.
  private @Nullable Encryption keys;

  private final LongAdder bytesRead = new LongAdder();

  /// Opens a location for reading.
  ///
  /// @param location a directory, or `s3://BUCKET/PREFIX`
  public Destination open(String location) {
    try {
      return Location.parse(location).open(keys());
    } catch (IllegalArgumentException invalid) {
      throw misuse(String.valueOf(invalid.getMessage()));
    }
  }

  /// The content of a single file or of a pipe: see [Encryption#decrypted].
  public InputStream decrypted(InputStream stored, String name) throws IOException {
    return keys().decrypted(stored, name);
  }

  /// The bytes that were read so far, but for files that are read in place. Thread-safe.
  public long bytesRead() {
    return bytesRead.sum();
  }

  private Encryption keys() {
    String source = identities.isEmpty() ? VARIABLE : "--identity";
    try {
      if (keys == null) {
        String usual = System.getenv().getOrDefault(VARIABLE, "");
        var files = identities.isEmpty() && !usual.isEmpty() ? List.of(Path.of(usual)) : identities;
        keys = Encryption.withIdentities(files).counting(bytesRead);
      }
      return keys;
    } catch (NoSuchFileException missing) {
      throw misuse(source + ": " + shown(missing.getFile()) + " does not exist");
    } catch (AccessDeniedException denied) {
      throw misuse(source + ": this user may not read " + denied.getFile());
    } catch (IOException | IllegalArgumentException invalid) {
      throw misuse(source + ": " + invalid.getMessage());
    }
  }

  /// Keeps a key that was given in place of its file out of the output.
  private static String shown(@Nullable String file) {
    return file == null || file.contains("AGE-SECRET-KEY-") ? "the file" : file;
  }

  private ParameterException misuse(String message) {
    return new ParameterException(command.commandLine(), message);
  }
}
