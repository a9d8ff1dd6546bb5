package sampo.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.x500.X500Name;

/// The self-signed certificate that a member creates for itself and keeps in its data folder, as
/// etcd does.
final class SelfSigned {

  /// A certificate that expires sooner is replaced when the member starts.
  private static final Duration MIN_VALIDITY = Duration.ofDays(1);

  private static final Duration YEAR = Duration.ofDays(365);
  private static final X500Name NAME = new X500Name("O=sampo");

  private SelfSigned() {}

  /// Returns the files of the certificate in a folder. Creates them if they are missing or expire
  /// soon.
  ///
  /// @throws InvalidTls if the folder cannot be used
  static CertificateSource.Files in(
      Path folder, List<String> hosts, int years, InstantSource clock) {
    var files =
        new CertificateSource.Files(
            folder.resolve("cert.pem"), folder.resolve("key.pem"), null, null, null, null);
    try {
      if (!isUsable(files, clock.instant())) {
        Files.createDirectories(folder);
        create(files, hosts, years, clock.instant());
      }
      return files;
    } catch (IOException | GeneralSecurityException failed) {
      throw new InvalidTls("cannot make a certificate in " + folder + ": " + failed.getMessage());
    }
  }

  private static boolean isUsable(CertificateSource.Files files, Instant now) throws IOException {
    if (isUnwritten(files.certificate()) || isUnwritten(files.key())) {
      return false;
    }
    return Contexts.FileContents.of(files.all().toList())
        .credentials(files.certificate(), files.key())
        .expiry()
        .isAfter(now.plus(MIN_VALIDITY));
  }

  /// Whether a file is missing, or a power cut has left it empty or with zeros.
  private static boolean isUnwritten(Path file) throws IOException {
    byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    return Arrays.equals(bytes, new byte[bytes.length]);
  }

  /// The certificate goes first and comes last, so that no crash leaves it beside another key.
  private static void create(
      CertificateSource.Files files, List<String> hosts, int years, Instant now)
      throws IOException, GeneralSecurityException {
    var pair = Certificates.newKeys();
    var builder =
        Certificates.builder(NAME, NAME, pair.getPublic(), now, now.plus(YEAR.multipliedBy(years)));
    Certificates.addUses(builder, hosts);
    var certificate = Certificates.sign(builder, pair.getPrivate());
    Files.deleteIfExists(files.certificate());
    write(files.key(), Certificates.pem(pair.getPrivate()));
    write(files.certificate(), Certificates.pem(List.of(certificate)));
  }

  /// Writes the file atomically, readable only by its owner. It gets its name only when its content
  /// is on the disk.
  private static void write(Path file, String pem) throws IOException {
    var fresh = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(fresh);
    Files.createFile(fresh);
    if (fresh.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(
          fresh, Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE));
    }
    Files.writeString(fresh, pem, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }
}
