package sampo.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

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
    var cas = trusted.get();
    cas.jdk().checkClientTrusted(chain, type, engine);
    check(cas, chain);
  }

  /// The JDK compares no host name that has an underscore with a certificate, but refuses it.
  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    var cas = trusted.get();
    String host = engine.getPeerHost();
    boolean compares = engine.getSSLParameters().getEndpointIdentificationAlgorithm() != null;
    if (compares && host != null && host.indexOf('_') >= 0) {
      cas.jdk().checkServerTrusted(chain, type);
      // gRPC gives such a host with its port.
      new AllowedNames(List.of(), List.of(host.replaceFirst(":\\d+$", ""))).check(chain[0]);
    } else {
      cas.jdk().checkServerTrusted(chain, type, engine);
    }
    check(cas, chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    var cas = trusted.get();
    cas.jdk().checkClientTrusted(chain, type, socket);
    check(cas, chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    var cas = trusted.get();
    cas.jdk().checkServerTrusted(chain, type, socket);
    check(cas, chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    var cas = trusted.get();
    cas.jdk().checkClientTrusted(chain, type);
    check(cas, chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    var cas = trusted.get();
    cas.jdk().checkServerTrusted(chain, type);
    check(cas, chain);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return trusted.get().jdk().getAcceptedIssuers();
  }

  private void check(TrustedCas cas, X509Certificate[] chain) throws CertificateException {
    cas.check(chain);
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
