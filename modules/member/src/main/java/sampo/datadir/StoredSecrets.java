package sampo.datadir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.storage.Directories;
import sampo.storage.IoFailure;
import sampo.tls.SecretsInUse;

/// Keeps the [SecretsInUse] of a member across restarts, one hash a line. Only the data of releases
/// up to 0.4.0 lack the file. Without it, all lines of `--peer-secret-file` count, also comments.
public final class StoredSecrets {

  static final String FILE = "peer-secrets";

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private StoredSecrets() {}

  /// Notes that no release has used a secret with this directory.
  static void begin(Path member) throws IOException {
    if (!Directories.exists(member.resolve(FILE))) {
      Files.createFile(member.resolve(FILE));
    }
  }

  /// @param isClaimed whether this process has locked the directory, so that it may store changes
  public static SecretsInUse of(Path member, boolean isClaimed) {
    return new SecretsInUse(
        read(member, isClaimed), isClaimed ? now -> write(member, now) : _ -> {});
  }

  private static @Nullable Set<String> read(Path member, boolean isClaimed) {
    Path file = member.resolve(FILE);
    try {
      if (!Directories.exists(file)) {
        var manifest = DirectoryManifest.read(member);
        return isClaimed || (manifest != null && manifest.hasRun()) ? null : Set.of();
      }
      String text = CheckedText.read(file);
      return text == null ? Set.of() : text.lines().collect(Collectors.toSet());
    } catch (IOException unreadable) {
      LOGGER.warn(
          "all text in the secret file is skipped: {}", IoFailure.explain(file, unreadable));
      return Set.of();
    }
  }

  private static void write(Path member, Set<String> hashes) {
    Path file = member.resolve(FILE);
    try {
      CheckedText.replace(file, String.join("\n", hashes) + "\n");
    } catch (IOException failed) {
      LOGGER.warn("cannot note which peer secrets are in use: {}", IoFailure.explain(file, failed));
    }
  }
}
