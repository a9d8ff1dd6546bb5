package sampo.tls;

import java.net.Socket;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// Accepts certificates with certain public keys. The handshake proves that the other side has the
/// private key. The key of applications is accepted only in a certificate that names an application
/// ([LiveTls#APPLICATION]), so that the name says who the other side is.
final class KeyTrust extends X509ExtendedTrustManager {

  private final Path file;
  private final Predicate<PublicKey> members;
  private final Predicate<PublicKey> applications;

  /// @param file the origin of the keys, for error messages
  KeyTrust(Path file, Predicate<PublicKey> members, Predicate<PublicKey> applications) {
    this.file = file;
    this.members = members;
    this.applications = applications;
  }

  private void check(X509Certificate[] chain) throws CertificateException {
    var key = chain[0].getPublicKey();
    boolean isApplication = CommonName.of(chain[0]).equals(LiveTls.APPLICATION);
    boolean isKnown = (isApplication ? applications : members).test(key);
    if (!isKnown) {
      throw new CertificateException("the other side does not have the secret of " + file);
    }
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
