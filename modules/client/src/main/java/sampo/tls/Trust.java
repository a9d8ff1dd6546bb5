package sampo.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Verifies the certificate of the other side: it must be signed by a trusted CA, not be revoked,
/// and have an allowed name.
final class Trust extends X509ExtendedTrustManager {

  private final Supplier<TrustedCas> trusted;
  private final List<X509CRL> revoked;
  private final AllowedNames allowed;

  /// @param trusted is asked for each handshake
  Trust(Supplier<TrustedCas> trusted, List<X509CRL> revoked, AllowedNames allowed) {
    this.trusted = trusted;
    this.revoked = revoked;
    this.allowed = allowed;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, null, (jdk, path) -> jdk.checkClientTrusted(path, type, engine));
  }

  /// The JDK compares no host name that has an underscore with a certificate, but refuses it.
  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    String host = engine.getPeerHost();
    boolean compares = engine.getSSLParameters().getEndpointIdentificationAlgorithm() != null;
    if (compares && host != null && host.indexOf('_') >= 0) {
      check(chain, null, (jdk, path) -> jdk.checkServerTrusted(path, type));
      // gRPC gives such a host with its port.
      new AllowedNames(List.of(), List.of(host.replaceFirst(":\\d+$", ""))).check(chain[0]);
    } else {
      String name = comparedName(engine.getSSLParameters(), host);
      check(chain, name, (jdk, path) -> jdk.checkServerTrusted(path, type, engine));
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, null, (jdk, path) -> jdk.checkClientTrusted(path, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    String name =
        socket instanceof SSLSocket tls && tls.getHandshakeSession() != null
            ? comparedName(tls.getSSLParameters(), tls.getHandshakeSession().getPeerHost())
            : null;
    check(chain, name, (jdk, path) -> jdk.checkServerTrusted(path, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, null, (jdk, path) -> jdk.checkClientTrusted(path, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, null, (jdk, path) -> jdk.checkServerTrusted(path, type));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return trusted.get().jdk().getAcceptedIssuers();
  }

  /// The DNS name that the JDK compares with the certificate of a server; null for none.
  private static @Nullable String comparedName(SSLParameters parameters, @Nullable String host) {
    String algorithm = parameters.getEndpointIdentificationAlgorithm();
    boolean compares = algorithm != null && !algorithm.isEmpty();
    return compares && host != null && !AlternativeName.Host.isAddress(host)
        ? host.replaceFirst("\\.$", "")
        : null;
  }

  private void check(X509Certificate[] chain, @Nullable String host, TrustedCas.JdkCheck byJdk)
      throws CertificateException {
    trusted.get().check(chain, host, byJdk);
    for (var certificate : chain) {
      for (var list : revoked) {
        if (list.getIssuerX500Principal().equals(certificate.getIssuerX500Principal())
            && list.isRevoked(certificate)) {
          throw new CertificateException(
              "revoked: serial number %x".formatted(certificate.getSerialNumber()));
        }
      }
    }
    allowed.check(chain[0]);
  }
}
