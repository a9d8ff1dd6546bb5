package sampo.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.BERTags;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PublicKeyParameters;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.bouncycastle.crypto.util.PrivateKeyInfoFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// A pair of Ed25519 keys (RFC 8032) that is computed from a secret. The same secret gives the same
/// keys.
///
/// @param seed the private key as 32 bytes, from which both keys can be computed again
record SecretKeys(byte[] seed) {

  static final int KEY_BYTES = Ed25519PrivateKeyParameters.KEY_SIZE;

  /// The certificate is made anew at each start, and nobody looks at its times.
  static final Instant EXPIRY = Instant.parse("9999-12-31T23:59:59Z");

  /// The same times in ASN.1.
  private static final Time FROM = time(BERTags.UTC_TIME, "700101000000Z");

  private static final Time TO = time(BERTags.GENERALIZED_TIME, "99991231235959Z");

  private static final String ALGORITHM = "Ed25519";

  /// Reads a time from its bytes in DER: a tag, the length and the text. The constructors of Bouncy
  /// Castle for text load Java's calendars, which takes 50 ms of processor time at each start.
  private static Time time(int tag, String text) {
    byte[] encoded = new byte[2 + text.length()];
    encoded[0] = (byte) tag;
    encoded[1] = (byte) text.length();
    System.arraycopy(text.getBytes(US_ASCII), 0, encoded, 2, text.length());
    try {
      return Time.getInstance(ASN1Primitive.fromByteArray(encoded));
    } catch (IOException e) {
      throw new AssertionError("a constant is no time", e);
    }
  }

  /// The keys of a secret for one purpose (RFC 5869). Those for different purposes have nothing in
  /// common that could be seen without the secret.
  static SecretKeys of(String secret, String purpose) {
    var hkdf = new HKDFBytesGenerator(new SHA256Digest());
    hkdf.init(new HKDFParameters(secret.getBytes(UTF_8), null, purpose.getBytes(UTF_8)));
    var seed = new byte[KEY_BYTES];
    hkdf.generateBytes(seed, 0, KEY_BYTES);
    return new SecretKeys(seed);
  }

  /// Both keys, whose computation takes a few hundredths of a second at a start.
  KeyPair pair() {
    return new KeyPair(publicKey(publicBytes()), privateKey());
  }

  private Ed25519PrivateKeyParameters key() {
    return new Ed25519PrivateKeyParameters(seed);
  }

  /// The public key as 32 bytes.
  byte[] publicBytes() {
    return key().generatePublicKey().getEncoded();
  }

  /// The public key that consists of these 32 bytes.
  static PublicKey publicKey(byte[] bytes) {
    try {
      var info =
          SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(
              new Ed25519PublicKeyParameters(bytes));
      return KeyFactory.getInstance(ALGORITHM)
          .generatePublic(new X509EncodedKeySpec(info.getEncoded()));
    } catch (GeneralSecurityException | IOException e) {
      throw new AssertionError("every Java platform has Ed25519", e);
    }
  }

  private PrivateKey privateKey() {
    try {
      return KeyFactory.getInstance(ALGORITHM)
          .generatePrivate(
              new PKCS8EncodedKeySpec(
                  PrivateKeyInfoFactory.createPrivateKeyInfo(key()).getEncoded()));
    } catch (GeneralSecurityException | IOException e) {
      throw new AssertionError("every Java platform has Ed25519", e);
    }
  }

  /// A certificate that is signed with its own keys.
  ///
  /// @param commonName the common name of its subject
  static X509Certificate certificate(KeyPair keys, String commonName)
      throws GeneralSecurityException, OperatorCreationException {
    var name = new X500Name("O=sampo,CN=" + commonName);
    return new JcaX509CertificateConverter()
        .getCertificate(
            new X509v3CertificateBuilder(
                    name,
                    BigInteger.ONE,
                    FROM,
                    TO,
                    name,
                    SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded()))
                .build(new JcaContentSignerBuilder(ALGORITHM).build(keys.getPrivate())));
  }
}
