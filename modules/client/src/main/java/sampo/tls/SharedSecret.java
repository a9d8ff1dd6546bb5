package sampo.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.bouncycastle.operator.OperatorCreationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// TLS between processes that share a secret, without certificates from a CA
/// (`--peer-secret-file`).
///
/// 1. Each process derives a key pair from the secret. The same secret gives the same keys.
/// 2. Both sides of a connection show a certificate with the public key, and prove in the handshake
///    that they have the private one.
/// 3. Each side accepts no other key. So a process without the secret cannot connect.
///
/// The file has one secret a line. The keys of the first one are shown, those of all are accepted:
/// so a secret can be replaced while the members run. Other text is skipped ([SecretLines]).
///
/// An application may get a secret of its own, which is derived from that of the members
/// ([#ofApplications]). Members accept it, but know by the key and the name in the certificate that
/// the other side is no member ([LiveTls#isApplication]). The secret of the members cannot be
/// computed from it.
///
/// Every process that connects learns the public key, and could try secrets against it. So a secret
/// must be long and random; nothing slows such an attack down. The fingerprint of a secret is
/// computed from that public key alone, so it tells less than a connection attempt.
public final class SharedSecret {

  private static final Logger LOGGER = LoggerFactory.getLogger(SharedSecret.class);

  private static final String PEERS = "sampo peers 1";
  private static final String APPLICATIONS = "sampo applications 1";

  /// The common name in the certificates of members.
  private static final String PEER_NAME = "peer";

  private static final HexFormat HEX = HexFormat.of();

  private SharedSecret() {}

  /// One line of the file.
  ///
  /// @param own the keys of this process
  /// @param name the common name in its certificate
  /// @param members the key of members
  /// @param secret the secret of members; null for an application, which accepts only members
  private record Line(KeyPair own, String name, PublicKey members, @Nullable String secret) {

    static Line of(Path file, String text) {
      if (text.startsWith(SecretFile.APPLICATION)) {
        return ofApplication(file, text.substring(SecretFile.APPLICATION.length()));
      }
      if (!SecretFile.isLongEnough(text)) {
        throw tooShort(file);
      }
      var own = SecretKeys.of(text, PEERS).pair();
      return new Line(own, PEER_NAME, own.getPublic(), text);
    }

    private static Line ofApplication(Path file, String text) {
      try {
        byte[] both = HEX.parseHex(text.split("\\s", 2)[0].replace(":", ""));
        if (both.length == 2 * SecretKeys.KEY_BYTES) {
          var own = new SecretKeys(Arrays.copyOf(both, SecretKeys.KEY_BYTES));
          byte[] members = Arrays.copyOfRange(both, SecretKeys.KEY_BYTES, both.length);
          return new Line(own.pair(), LiveTls.APPLICATION, SecretKeys.publicKey(members), null);
        }
      } catch (IllegalArgumentException malformed) {
        // no hexadecimal number
      }
      throw new InvalidTls(file + ": this is no line that `sampo application-secret` has made");
    }
  }

  /// The secrets of applications that belong to the secrets of members in a file.
  ///
  /// @param file the file of the members
  /// @return lines for the file of an application
  /// @throws InvalidTls if the file cannot be read or has no secret of members
  public static List<String> ofApplications(Path file) {
    byte[] content = Contexts.FileContents.of(List.of(file)).of(file);
    return secrets(file, content, SecretsInUse.none()).stream()
        .map(secret -> ofApplications(file, secret))
        .toList();
  }

  private static String ofApplications(Path file, String secret) {
    if (secret.startsWith(SecretFile.APPLICATION)) {
      throw new InvalidTls(file + " has the secret of an application, not of members");
    }
    return SecretFile.APPLICATION
        + HEX.formatHex(SecretKeys.of(secret, APPLICATIONS).seed())
        + ":"
        + HEX.formatHex(SecretKeys.of(secret, PEERS).publicBytes());
  }

  private static List<String> secrets(Path file, byte[] content, SecretsInUse inUse) {
    var secrets = SecretFile.secrets(content, inUse);
    if (secrets.isEmpty()) {
      throw SecretFile.meant(content).stream().noneMatch(SecretFile::isLongEnough)
          ? tooShort(file)
          : new InvalidTls(
              file
                  + " has only comments or other text: add a line with a secret, made by"
                  + " `openssl rand -hex 32`");
    }
    return secrets;
  }

  private static InvalidTls tooShort(Path file) {
    return new InvalidTls(
        ("%s: each line is a secret, which has at least %d random characters;"
                + " make one with `openssl rand -hex 32`")
            .formatted(file, SecretFile.MIN_CHARACTERS));
  }

  private static List<String> fingerprints(List<Line> lines, byte[] content) {
    return SecretFile.meant(content).stream()
        .flatMap(secret -> lines.stream().filter(line -> secret.equals(line.secret())))
        .map(line -> fingerprint(line.members()))
        .distinct()
        .toList();
  }

  /// The first 24 bits of the SHA-256 of a public key, in hexadecimal.
  private static String fingerprint(PublicKey key) {
    try {
      return HEX.formatHex(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), 0, 3);
    } catch (NoSuchAlgorithmException impossible) {
      throw new AssertionError("every Java platform has SHA-256", impossible);
    }
  }

  /// @throws InvalidTls if the file has no secret or one that is too short
  static Contexts contexts(Path file, byte[] content, SecretsInUse inUse) {
    var used = secrets(file, content, inUse);
    var lines = used.stream().map(line -> Line.of(file, line)).toList();
    var shown = lines.get(0);
    var secrets = lines.stream().map(Line::secret).filter(Objects::nonNull).toList();
    Predicate<PublicKey> members = lines.stream().map(Line::members).toList()::contains;
    var trust =
        new KeyTrust(
            file,
            members.or(new AcceptedKeys(secrets, PEERS)),
            new AcceptedKeys(secrets, APPLICATIONS),
            new AcceptedKeys(SecretFile.skippedFirstLine(content, used), PEERS));
    if (SecretFile.changesKeys(content, used)) {
      LOGGER.warn(
          "{} has a byte order mark or is in UTF-16. Secrets of applications must be made from"
              + " this file, not from a copy in plain UTF-8",
          file);
    }
    try {
      var context = SSLContext.getInstance("TLS");
      var certificate = SecretKeys.certificate(shown.own(), shown.name());
      context.init(
          new Credentials(List.of(certificate), shown.own().getPrivate()).keyManagers(),
          new TrustManager[] {trust},
          null);
      inUse.set(used);
      return new Contexts(
          context,
          context,
          SecretKeys.EXPIRY,
          fingerprints(lines, content),
          SecretFile.textLines(content, used),
          List.of());
    } catch (GeneralSecurityException | OperatorCreationException unusable) {
      throw new InvalidTls("%s: %s".formatted(file, unusable.getMessage()));
    }
  }
}
