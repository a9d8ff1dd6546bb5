package sampo.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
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
import java.util.Date;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.DLSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.jspecify.annotations.Nullable;

/// A certificate with an empty subject or issuer, which Go accepts and the JDK does not parse. The
/// self-signed certificates of cert-manager are such, unless they are given a subject.
///
/// The JDK parses a copy with placeholders for these names, which supplies all other fields. The
/// bytes, the signature and the names are those of the original.
@SuppressWarnings({"serial", "JavaUtilDate"}) // a certificate is serialized as its bytes
final class NamelessCertificate extends X509Certificate {

  /// The positions of fields, in a certificate with a version (RFC 5280, section 4.1).
  private static final int ISSUER = 3;

  private static final int SUBJECT = 5;

  private final byte[] encoded;
  private final byte[] signed;
  private final X500Principal issuer;
  private final X500Principal subject;
  private final X509Certificate copy;

  private NamelessCertificate(byte[] encoded, CertificateFactory jdk)
      throws IOException, CertificateException {
    ASN1Encodable[] parts = ASN1Sequence.getInstance(encoded).toArray();
    ASN1Encodable[] fields = ASN1Sequence.getInstance(parts[0]).toArray();
    int shift = fields[0] instanceof ASN1TaggedObject ? 0 : -1;
    this.encoded = encoded;
    this.signed = parts[0].toASN1Primitive().getEncoded();
    this.issuer = takeName(fields, ISSUER + shift);
    this.subject = takeName(fields, SUBJECT + shift);
    parts[0] = new DLSequence(fields);
    var named = new ByteArrayInputStream(new DLSequence(parts).getEncoded());
    this.copy = (X509Certificate) jdk.generateCertificate(named);
  }

  private static X500Principal takeName(ASN1Encodable[] fields, int at) throws IOException {
    var name = new X500Principal(fields[at].toASN1Primitive().getEncoded());
    fields[at] = new X500Name("CN=none");
    return name;
  }

  /// Returns null if the bytes are no certificate without a subject.
  static @Nullable NamelessCertificate parse(byte[] encoded, CertificateFactory jdk) {
    try {
      var certificate = new NamelessCertificate(encoded, jdk);
      return certificate.subject.getName().isEmpty() ? certificate : null;
    } catch (IOException
        | CertificateException
        | IllegalArgumentException
        | IndexOutOfBoundsException malformed) {
      return null;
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
  public void verify(PublicKey key, String provider)
      throws NoSuchAlgorithmException,
          NoSuchProviderException,
          InvalidKeyException,
          SignatureException {
    verify(key, Signature.getInstance(getSigAlgName(), provider));
  }

  private void verify(PublicKey key, Signature signature)
      throws InvalidKeyException, SignatureException {
    signature.initVerify(key);
    signature.update(signed);
    if (!signature.verify(getSignature())) {
      throw new SignatureException("the signature is not that of this key");
    }
  }

  @Override
  public String toString() {
    return "a certificate without a subject, serial number %x".formatted(getSerialNumber());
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

  @Override
  public Set<String> getCriticalExtensionOIDs() {
    return copy.getCriticalExtensionOIDs();
  }

  @Override
  public Set<String> getNonCriticalExtensionOIDs() {
    return copy.getNonCriticalExtensionOIDs();
  }

  @Override
  public byte[] getExtensionValue(String oid) {
    return copy.getExtensionValue(oid);
  }
}
