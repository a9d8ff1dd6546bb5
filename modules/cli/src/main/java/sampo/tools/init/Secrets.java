package sampo.tools.init;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import sampo.backup.destination.Encryption;
import sampo.config.InvalidSettings;
import sampo.state.auth.Passwords;
import sampo.storage.IoFailure;
import sampo.tls.SecretLines;
import sampo.util.text.TextDecoder;
import sampo.util.text.Verbatim;

/// The secrets in `admin`, of which each machine gets a copy. Only `--root-password-file` replaces
/// one.
final class Secrets {

  static final List<String> NAMES = List.of("peer-secret", "root-password", "backup-key");

  private static final String PASSWORD = "root-password";
  private static final int MAX_FILE_BYTES = 4096;

  private final PlannedFiles files;
  private final Warnings warnings;

  Secrets(PlannedFiles files, Warnings warnings) {
    this.files = files;
    this.warnings = warnings;
  }

  static String random(int bytes) {
    byte[] random = new byte[bytes];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  /// Generates the secrets of a new cluster.
  ///
  /// @return the public key of its backups
  String create() throws GeneralSecurityException {
    var key = Encryption.newKey();
    files.putKey("admin/peer-secret", random(32) + "\n");
    files.putKey("admin/" + PASSWORD, random(16) + "\n");
    files.putKey(
        "admin/backup-key", "# public key: %s\n%s\n".formatted(key.getPublic(), key.getPrivate()));
    return key.getPublic().toString();
  }

  /// Replaces the original of the root password and all its copies.
  ///
  /// @param file may be a pipe
  void setPassword(Path file, List<Machine> machines) throws IOException {
    String text;
    try (var in = Files.newInputStream(file)) {
      text = TextDecoder.decode(in.readNBytes(MAX_FILE_BYTES));
    } catch (IOException unreadable) {
      throw new InvalidSettings("--root-password-file: " + IoFailure.explainFile(file, unreadable));
    }
    var flaw = flaw(text);
    if (flaw.isPresent()) {
      throw new InvalidSettings(file + " " + flaw.get());
    }
    String line = password(text) + "\n";
    files.replace("admin/" + PASSWORD, line);
    for (var machine : machines) {
      files.replace(machine.name() + "/" + PASSWORD, line);
    }
  }

  /// The password that a member takes from this text.
  private static String password(String text) {
    return text.replaceFirst("[\r\n]+\\z", "");
  }

  /// Why nobody can log in with the password of a file, or hardly with the intended one.
  private static Optional<String> flaw(String text) {
    String password = password(text);
    int bytes = password.getBytes(UTF_8).length;
    if (bytes > Passwords.MAX_BYTES) {
      return Optional.of(
          "has %d bytes, and a password at most %d: choose a shorter one"
              .formatted(bytes, Passwords.MAX_BYTES));
    }
    if (bytes == 0) {
      return Optional.of("is empty: write the password into it");
    }
    return password.lines().count() > 1
            || !password.equals(password.strip())
            || SecretLines.isOnlyComments(password)
        ? Optional.of(
            "must have only the password: no comment, no second line, and no space around it")
        : Optional.empty();
  }

  /// Plans the copies that a machine lacks.
  void copyTo(Machine machine) throws IOException {
    for (String secret : NAMES) {
      String original = "admin/" + secret;
      String copy = machine.name() + "/" + secret;
      if (!files.has(copy)) {
        copy(original, copy);
      } else if (files.has(original) && !files.text(original).equals(files.text(copy))) {
        warnings.add(
            "%s differs from %s, and was kept. Delete it to get a new copy.%s",
            files.path(copy),
            files.path(original),
            secret.equals(PASSWORD) ? " --root-password-file replaces all copies." : "");
      }
    }
    String copy = machine.name() + "/" + PASSWORD;
    String text = files.text(copy);
    flaw(text)
        .or(() -> Verbatim.doubtOfPassword(password(text)))
        .ifPresent(flaw -> warnings.add("%s %s.", files.path(copy), flaw));
  }

  private void copy(String original, String copy) throws IOException {
    if (!files.has(original) || files.text(original).isBlank()) {
      throw new InvalidSettings(
          "%s is missing or empty: copy it from /etc/sampo of a member"
              .formatted(files.path(original)));
    }
    files.putKey(copy, files.text(original));
  }

  void warnOfMissing() {
    NAMES.stream()
        .map(secret -> "admin/" + secret)
        .filter(original -> !files.has(original))
        .forEach(original ->
            warnings.add(
                "%s is missing: copy it from /etc/sampo of a member.", files.path(original)));
  }
}
