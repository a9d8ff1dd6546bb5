package sampo.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CRLHolder;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemObjectParser;
import sampo.util.text.TextDecoder;

/// The contents of a PEM file, in their order. Text between the blocks is ignored. A file with a
/// list of revoked certificates may also be in DER, which etcd requires.
record Pem(List<X509Certificate> certificates, List<PrivateKey> keys, List<X509CRL> crls) {

  private static final byte DER_SEQUENCE = 0x30;

  /// Parses a PEM file.
  ///
  /// @param name the name of the file, for error messages
  /// @throws InvalidTls if a block is malformed, or a key is encrypted or of an unsupported type
  static Pem parse(String name, byte[] bytes) {
    var pem = new Pem(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    try (var parser = new Parser(TextDecoder.ofPem(bytes))) {
      var factory = CertificateFactory.getInstance("X.509");
      if (isDer(bytes)) {
        pem.crls.add(crl(factory, bytes));
        return pem;
      }
      for (Object next = parser.readObject(); next != null; next = parser.readObject()) {
        pem.take(next, factory);
      }
    } catch (IOException | GeneralSecurityException malformed) {
      throw new InvalidTls("%s: %s".formatted(name, malformed.getMessage()));
    }
    return pem;
  }

  private static X509CRL crl(CertificateFactory factory, byte[] der) throws IOException {
    try {
      return (X509CRL) factory.generateCRL(new ByteArrayInputStream(der));
    } catch (CRLException other) {
      throw new IOException(
          "binary data (DER) instead of PEM: convert it, for example with"
              + " `openssl x509 -inform der` or `openssl pkey -inform der`",
          other);
    }
  }

  /// Whether the bytes begin with a sequence of more than 127 bytes. Text never does, because it
  /// has no negative bytes.
  private static boolean isDer(byte[] bytes) {
    return bytes.length > 1 && bytes[0] == DER_SEQUENCE && bytes[1] < 0;
  }

  private void take(Object block, CertificateFactory factory)
      throws IOException, GeneralSecurityException {
    if (block instanceof PemObject certificate) {
      certificates.add(CertificateParser.parse(certificate.getContent()));
    } else if (block instanceof X509CRLHolder crl) {
      crls.add((X509CRL) factory.generateCRL(new ByteArrayInputStream(crl.getEncoded())));
    } else if (block instanceof PrivateKeyInfo pkcs8) {
      keys.add(key(pkcs8));
    } else if (block instanceof PEMKeyPair pair) {
      keys.add(key(pair.getPrivateKeyInfo()));
    } else if (block instanceof PKCS8EncryptedPrivateKeyInfo
        || block instanceof PEMEncryptedKeyPair) {
      throw new IOException("the private key is encrypted, which is not supported");
    }
  }

  /// Returns a certificate as its [PemObject]. Bouncy Castle would reject one without an issuer.
  private static final class Parser extends PEMParser {

    @SuppressWarnings("unchecked") // the table of the library has no types
    Parser(String text) {
      super(new StringReader(text));
      PemObjectParser unchanged = block -> block;
      parsers.put(TYPE_CERTIFICATE, unchanged);
      parsers.put(TYPE_X509_CERTIFICATE, unchanged);
    }
  }

  private static PrivateKey key(PrivateKeyInfo key) throws IOException, GeneralSecurityException {
    var kind = kind(key.getPrivateKeyAlgorithm().getAlgorithm());
    return KeyFactory.getInstance(kind).generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded()));
  }

  private static String kind(ASN1ObjectIdentifier algorithm) throws IOException {
    if (algorithm.equals(PKCSObjectIdentifiers.rsaEncryption)) {
      return "RSA";
    } else if (algorithm.equals(X9ObjectIdentifiers.id_ecPublicKey)) {
      return "EC";
    } else if (algorithm.equals(EdECObjectIdentifiers.id_Ed25519)) {
      return "Ed25519";
    }
    throw new IOException("a private key is RSA, EC or Ed25519, not " + algorithm);
  }
}
