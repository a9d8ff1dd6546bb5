package sampo.tls;

import java.net.Socket;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accepts certificates with certain public keys. The handshake proves that the other side has the
/// private key. The key of applications is accepted only in a certificate that names an application
/// ([LiveTls#APPLICATION]), so that the name says who the other side is.
final class KeyTrust extends X509ExtendedTrustManager {

  private static final Logger LOGGER = LoggerFactory.getLogger(SharedSecret.class);

  private final Path file;
  private final Predicate<PublicKey> members;
  private final Predicate<PublicKey> applications;
  private final Predicate<PublicKey> text;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /// @param file the origin of the keys, for error messages
  /// @param text the keys of a first line that is skipped. An older member presents that line.
  KeyTrust(
      Path file,
      Predicate<PublicKey> members,
      Predicate<PublicKey> applications,
      Predicate<PublicKey> text) {
    this.text = text;
    this.file = file;
    this.members = members;
    this.applications = applications;
  }

  private void check(X509Certificate[] chain) throws CertificateException {
    var key = chain[0].getPublicKey();
    boolean isApplication = CommonName.of(chain[0]).equals(LiveTls.APPLICATION);
    boolean isKnown = (isApplication ? applications : members).test(key);
    if (isKnown) {
      return;
    }
    String reason = "the other side does not have the secret of " + file;
    if (!text.test(key)) {
      throw new CertificateException(reason);
    }
    if (!hasWarned.getAndSet(true)) {
      LOGGER.warn(
          "cannot connect with a member that presents the first line of {} as its secret: that line"
              + " is a comment or other text, which only 0.4.0 and earlier, and members upgraded"
              + " from them, use. On all other members, append the secret of this file if it is"
              + " missing, and then move it to the very first line. Nothing needs a restart. See"
              + " docs/guides/security.md, \"Text in the secret file\"",
          file);
    }
    throw new CertificateException(reason + ": it presents the comment in the first line");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
