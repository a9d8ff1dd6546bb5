package sampo.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.NoSuchProviderException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.security.spec.PSSParameterSpec;
import java.util.Date;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.DLSequence;
import org.bouncycastle.asn1.DLTaggedObject;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.jspecify.annotations.Nullable;

/// A certificate that Go accepts, and the JDK does not parse or judges differently:
///
/// - one with an empty subject or issuer. The self-signed certificates of cert-manager are such,
///   unless they are given a subject.
/// - one with name constraints, of which the JDK does not parse all, such as an empty one for URIs.
///
/// The JDK parses a copy with placeholders for empty names and without the constraints, which
/// supplies all other fields. The signature, the names and the constraints are the original's.
///
/// Commands, `SampoClient` and embedded members may still fail to parse an intermediate CA in a
/// handshake, if its critical constraints have an empty URI or mail domain, or a URI domain with an
/// underscore. The remedy is to add that CA to their trusted CAs.
@SuppressWarnings({"serial", "JavaUtilDate"}) // a certificate is serialized as its bytes
final class AdaptedCertificate extends X509Certificate {

  /// The positions of fields, in a certificate with a version (RFC 5280, section 4.1).
  private static final int ISSUER = 3;

  private static final int SUBJECT = 5;

  /// The tag of the last field.
  private static final int EXTENSIONS = 3;

  private final byte[] encoded;
  private final byte[] signed;
  private final X500Principal issuer;
  private final X500Principal subject;
  private final @Nullable Extension constraints;
  private final X509Certificate copy;

  /// @param showsCopy whether [#getEncoded] returns the bytes of the copy
  private AdaptedCertificate(byte[] original, CertificateFactory jdk, boolean showsCopy)
      throws IOException, CertificateException {
    ASN1Encodable[] parts = ASN1Sequence.getInstance(original).toArray();
    ASN1Encodable[] fields = ASN1Sequence.getInstance(parts[0]).toArray();
    int shift = fields[0] instanceof ASN1TaggedObject ? 0 : -1;
    this.signed = parts[0].toASN1Primitive().getEncoded();
    this.issuer = takeName(fields, ISSUER + shift);
    this.subject = takeName(fields, SUBJECT + shift);
    this.constraints = takeConstraints(fields);
    parts[0] = new DLSequence(fields);
    byte[] adapted = new DLSequence(parts).getEncoded();
    this.copy = (X509Certificate) jdk.generateCertificate(new ByteArrayInputStream(adapted));
    this.encoded = showsCopy ? adapted : original;
  }

  private static X500Principal takeName(ASN1Encodable[] fields, int at) throws IOException {
    var name = new X500Principal(fields[at].toASN1Primitive().getEncoded());
    if (name.getName().isEmpty()) {
      fields[at] = new X500Name("CN=none");
    }
    return name;
  }

  private static @Nullable Extension takeConstraints(ASN1Encodable[] fields) {
    int last = fields.length - 1;
    if (!(fields[last] instanceof ASN1TaggedObject tagged) || tagged.getTagNo() != EXTENSIONS) {
      return null;
    }
    var all = Extensions.getInstance(tagged, true);
    var others =
        Stream.of(all.getExtensionOIDs())
            .filter(oid -> !oid.equals(Extension.nameConstraints))
            .map(all::getExtension)
            .toArray(ASN1Encodable[]::new);
    fields[last] = new DLTaggedObject(true, EXTENSIONS, new DLSequence(others));
    return all.getExtension(Extension.nameConstraints);
  }

  /// Returns null if the bytes are no certificate without a subject or with name constraints.
  static @Nullable AdaptedCertificate parse(byte[] encoded, CertificateFactory jdk) {
    try {
      var parsed = new AdaptedCertificate(encoded, jdk, false);
      return parsed.subject.getName().isEmpty() || parsed.constraints != null ? parsed : null;
    } catch (IOException
        | CertificateException
        | IllegalArgumentException
        | IllegalStateException
        | IndexOutOfBoundsException malformed) {
      return null;
    }
  }

  /// An intermediate CA of which the JDK verifies everything but the name constraints. It has no
  /// switch for these, but takes them from the bytes, and leaves the signature to [#verify]. The
  /// caller must apply the [NameRules].
  static X509Certificate hidingConstraints(X509Certificate ca) throws CertificateException {
    try {
      return TrustedCas.hasConstraints(ca)
          ? new AdaptedCertificate(ca.getEncoded(), CertificateFactory.getInstance("X.509"), true)
          : ca;
    } catch (IOException | IllegalArgumentException | IllegalStateException malformed) {
      throw new CertificateException(malformed);
    }
  }

  @Override
  public byte[] getEncoded() {
    return encoded.clone();
  }

  @Override
  public byte[] getTBSCertificate() {
    return signed.clone();
  }

  @Override
  public X500Principal getIssuerX500Principal() {
    return issuer;
  }

  @Override
  public X500Principal getSubjectX500Principal() {
    return subject;
  }

  @Deprecated
  @Override
  public Principal getIssuerDN() {
    return issuer;
  }

  @Deprecated
  @Override
  public Principal getSubjectDN() {
    return subject;
  }

  @Override
  public void verify(PublicKey key)
      throws NoSuchAlgorithmException, InvalidKeyException, SignatureException {
    verify(key, Signature.getInstance(getSigAlgName()));
  }

  @Override
  public void verify(PublicKey key, @Nullable String provider)
      throws NoSuchAlgorithmException,
          NoSuchProviderException,
          InvalidKeyException,
          SignatureException {
    if (provider == null) {
      verify(key);
    } else {
      verify(key, Signature.getInstance(getSigAlgName(), provider));
    }
  }

  private void verify(PublicKey key, Signature signature)
      throws InvalidKeyException, SignatureException {
    signature.initVerify(key);
    if (getSigAlgName().equals("RSASSA-PSS")) {
      try {
        var parameters = AlgorithmParameters.getInstance(getSigAlgName());
        parameters.init(getSigAlgParams());
        signature.setParameter(parameters.getParameterSpec(PSSParameterSpec.class));
      } catch (GeneralSecurityException | IOException malformed) {
        throw new SignatureException(malformed);
      }
    }
    signature.update(signed);
    if (!signature.verify(getSignature())) {
      throw new SignatureException("the signature is not that of this key");
    }
  }

  @Override
  public String toString() {
    return "a certificate of \"%s\", serial number %x".formatted(subject, getSerialNumber());
  }

  @Override
  public Set<String> getCriticalExtensionOIDs() {
    return withConstraints(copy.getCriticalExtensionOIDs(), true);
  }

  @Override
  public Set<String> getNonCriticalExtensionOIDs() {
    return withConstraints(copy.getNonCriticalExtensionOIDs(), false);
  }

  private Set<String> withConstraints(@Nullable Set<String> oids, boolean areCritical) {
    var all = new HashSet<String>(oids == null ? Set.of() : oids);
    if (constraints != null && constraints.isCritical() == areCritical) {
      all.add(TrustedCas.CONSTRAINTS);
    }
    return all;
  }

  @Override
  public byte[] getExtensionValue(String oid) {
    try {
      return constraints != null && oid.equals(TrustedCas.CONSTRAINTS)
          ? constraints.getExtnValue().getEncoded()
          : copy.getExtensionValue(oid);
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
  }

  // -- the fields of the copy

  @Override
  public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
    copy.checkValidity();
  }

  @Override
  public void checkValidity(Date at)
      throws CertificateExpiredException, CertificateNotYetValidException {
    copy.checkValidity(at);
  }

  @Override
  public int getVersion() {
    return copy.getVersion();
  }

  @Override
  public BigInteger getSerialNumber() {
    return copy.getSerialNumber();
  }

  @Override
  public Date getNotBefore() {
    return copy.getNotBefore();
  }

  @Override
  public Date getNotAfter() {
    return copy.getNotAfter();
  }

  @Override
  public byte[] getSignature() {
    return copy.getSignature();
  }

  @Override
  public String getSigAlgName() {
    return copy.getSigAlgName();
  }

  @Override
  public String getSigAlgOID() {
    return copy.getSigAlgOID();
  }

  @Override
  public byte[] getSigAlgParams() {
    return copy.getSigAlgParams();
  }

  @Override
  public boolean[] getIssuerUniqueID() {
    return copy.getIssuerUniqueID();
  }

  @Override
  public boolean[] getSubjectUniqueID() {
    return copy.getSubjectUniqueID();
  }

  @Override
  public boolean[] getKeyUsage() {
    return copy.getKeyUsage();
  }

  @Override
  public int getBasicConstraints() {
    return copy.getBasicConstraints();
  }

  @Override
  public PublicKey getPublicKey() {
    return copy.getPublicKey();
  }

  @Override
  public boolean hasUnsupportedCriticalExtension() {
    return copy.hasUnsupportedCriticalExtension();
  }
}
