package sampo.tls;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses certificates as the JDK does, and an [AdaptedCertificate] too.
///
/// A handshake parses the certificate of the other side with the first provider of the JVM, and has
/// no other hook. So this class becomes that provider, but only in a process that needs it: one
/// that has such a certificate in its own files, that trusts any, or that is only a member.
public final class CertificateParser extends CertificateFactorySpi {

  private static final String TYPE = "X.509";

  private final CertificateFactory jdk;

  private CertificateParser(CertificateFactory jdk) {
    this.jdk = jdk;
  }

  /// Parses a certificate in DER from a file of this process.
  static X509Certificate parse(byte[] encoded) throws CertificateException {
    var parser = new CertificateParser(CertificateFactory.getInstance(TYPE));
    var certificate = parser.engineGenerateCertificate(new ByteArrayInputStream(encoded));
    if (certificate instanceof AdaptedCertificate) {
      useInHandshakes();
    }
    return (X509Certificate) certificate;
  }

  /// Lets the handshakes of this JVM parse such certificates. A second call has no effect.
  ///
  /// @throws InvalidTls if the JVM has no parser of its own
  public static void useInHandshakes() {
    try {
      Security.insertProviderAt(new First(CertificateFactory.getInstance(TYPE)), 1);
    } catch (CertificateException missing) {
      throw new InvalidTls(String.valueOf(missing.getMessage()));
    }
  }

  @SuppressWarnings("serial") // never serialized
  private static final class First extends Provider {

    First(CertificateFactory jdk) {
      super("SampoCertificates", "1", "X.509 certificates, also without a subject");
      var name = CertificateParser.class.getName();
      putService(
          new Service(this, "CertificateFactory", TYPE, name, null, null) {
            @Override
            public Object newInstance(@Nullable Object parameter) {
              return new CertificateParser(jdk);
            }
          });
    }
  }

  @Override
  public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
    if (!(in instanceof ByteArrayInputStream bytes)) {
      return jdk.generateCertificate(in);
    }
    bytes.mark(0);
    try {
      return jdk.generateCertificate(bytes);
    } catch (CertificateException rejected) {
      if (BouncyCastle.isMissing()) {
        throw new CertificateException(
            "%s. A certificate with an empty subject or with name constraints %s"
                .formatted(rejected.getMessage(), BouncyCastle.NEEDED),
            rejected);
      }
      bytes.reset();
      var adapted = AdaptedCertificate.parse(bytes.readAllBytes(), jdk);
      if (adapted == null) {
        throw rejected;
      }
      return adapted;
    }
  }

  // -- the rest is unchanged

  @Override
  public Collection<? extends Certificate> engineGenerateCertificates(InputStream in)
      throws CertificateException {
    return jdk.generateCertificates(in);
  }

  @Override
  public CertPath engineGenerateCertPath(InputStream in) throws CertificateException {
    return jdk.generateCertPath(in);
  }

  @Override
  public CertPath engineGenerateCertPath(InputStream in, String encoding)
      throws CertificateException {
    return jdk.generateCertPath(in, encoding);
  }

  @Override
  public CertPath engineGenerateCertPath(List<? extends Certificate> certificates)
      throws CertificateException {
    return jdk.generateCertPath(certificates);
  }

  @Override
  public Iterator<String> engineGetCertPathEncodings() {
    return jdk.getCertPathEncodings();
  }

  @Override
  public CRL engineGenerateCRL(InputStream in) throws CRLException {
    return jdk.generateCRL(in);
  }

  @Override
  public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
    return jdk.generateCRLs(in);
  }
}
