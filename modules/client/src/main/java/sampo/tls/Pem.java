package sampo.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import sampo.util.text.TextDecoder;

/// The contents of a PEM file, in their order. Text between the blocks is ignored. A file with a
/// list of revoked certificates may also be in DER, which etcd requires.
record Pem(List<X509Certificate> certificates, List<PrivateKey> keys, List<X509CRL> crls) {

  private static final String BEGIN = "-----BEGIN ";
  private static final Pattern LABEL = Pattern.compile("([^-]+)-----");
  private static final String ENCRYPTED = "the private key is encrypted, which is not supported";

  /// The blocks that tools write beside certificates and keys.
  private static final Set<String> IGNORED =
      Set.of(
          "ATTRIBUTE CERTIFICATE",
          "CERTIFICATE REQUEST",
          "CMS",
          "EC PARAMETERS",
          "NEW CERTIFICATE REQUEST",
          "PKCS7",
          "PUBLIC KEY",
          "RSA PUBLIC KEY",
          "TRUSTED CERTIFICATE");

  /// The object identifiers of algorithms, as the hexadecimal digits of their bytes.
  private static final String RSA = "2a864886f70d010101";

  private static final String EC = "2a8648ce3d0201";
  private static final String ED25519 = "2b6570";

  /// Parses a PEM file.
  ///
  /// @param name the name of the file, for error messages
  /// @throws InvalidTls if a block is malformed, or a key is encrypted or of an unsupported type
  static Pem parse(String name, byte[] bytes) {
    var pem = new Pem(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    try {
      var factory = CertificateFactory.getInstance("X.509");
      if (isDer(bytes)) {
        pem.crls.add(crl(factory, bytes));
        return pem;
      }
      pem.takeBlocks(TextDecoder.ofPem(bytes).lines().iterator(), factory);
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
    return bytes.length > 1 && bytes[0] == Der.SEQUENCE && bytes[1] < 0;
  }

  private void takeBlocks(Iterator<String> lines, CertificateFactory factory)
      throws IOException, GeneralSecurityException {
    while (lines.hasNext()) {
      String line = lines.next();
      if (line.startsWith(BEGIN)) {
        var label = LABEL.matcher(line.substring(BEGIN.length()).trim());
        if (!label.matches()) {
          return;
        }
        take(label.group(1), content(label.group(1), lines), factory);
      }
    }
  }

  /// Reads the rest of a block. Lines with a colon are headers (RFC 1421).
  private static byte[] content(String type, Iterator<String> lines) throws IOException {
    String end = "-----END " + type + "-----";
    var base64 = new StringBuilder();
    while (lines.hasNext()) {
      String line = lines.next();
      if (line.startsWith(end)) {
        try {
          return Base64.getDecoder().decode(base64.toString());
        } catch (IllegalArgumentException malformed) {
          throw new IOException("malformed PEM data: " + malformed.getMessage(), malformed);
        }
      } else if (line.startsWith("Proc-Type:") && line.endsWith("ENCRYPTED")) {
        throw new IOException(ENCRYPTED);
      } else if (!line.contains(":")) {
        base64.append(line.trim().replace(" ", "").replace("\t", ""));
      }
    }
    throw new IOException(end + " not found");
  }

  private void take(String type, byte[] der, CertificateFactory factory)
      throws IOException, GeneralSecurityException {
    switch (type) {
      case "CERTIFICATE", "X509 CERTIFICATE" -> certificates.add(CertificateParser.parse(der));
      case "X509 CRL" -> crls.add((X509CRL) factory.generateCRL(new ByteArrayInputStream(der)));
      case "PRIVATE KEY" -> keys.add(key(der));
      case "RSA PRIVATE KEY" -> keys.add(key(pkcs8(RSA, new Der(Der.NULL, new byte[0]), der)));
      case "EC PRIVATE KEY" -> keys.add(key(ecInPkcs8(der)));
      case "DSA PRIVATE KEY" -> throw unsupported("1.2.840.10040.4.1");
      case "ENCRYPTED PRIVATE KEY" -> throw new IOException(ENCRYPTED);
      default -> {
        if (!IGNORED.contains(type)) {
          throw new IOException("unrecognised object: " + type);
        }
      }
    }
  }

  /// Some tools write PKCS#8, which has a sequence for the algorithm, under the label of SEC1.
  private static byte[] ecInPkcs8(byte[] der) throws IOException {
    var key = Der.first(Der.SEQUENCE, der);
    return key.has(Der.SEQUENCE)
        ? der
        : pkcs8(EC, key.first(Der.FIELD_0).first(Der.OBJECT_IDENTIFIER), der);
  }

  /// Wraps a key of PKCS#1 or SEC1 in PKCS#8 (RFC 5208), the only format that the JDK reads.
  private static byte[] pkcs8(String algorithm, Der parameters, byte[] key) {
    var identifier = new Der(Der.OBJECT_IDENTIFIER, HexFormat.of().parseHex(algorithm));
    return Der.sequence(
            new Der(Der.INTEGER, new byte[] {0}),
            Der.sequence(identifier, parameters),
            new Der(Der.OCTET_STRING, key))
        .encoded();
  }

  private static PrivateKey key(byte[] pkcs8) throws IOException, GeneralSecurityException {
    var algorithm = Der.first(Der.SEQUENCE, pkcs8).first(Der.SEQUENCE).first(Der.OBJECT_IDENTIFIER);
    String kind =
        switch (HexFormat.of().formatHex(algorithm.content())) {
          case RSA -> "RSA";
          case EC -> "EC";
          case ED25519 -> "Ed25519";
          default -> throw unsupported(algorithm.dotted());
        };
    return KeyFactory.getInstance(kind).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
  }

  private static IOException unsupported(String algorithm) {
    return new IOException("a private key is RSA, EC or Ed25519, not " + algorithm);
  }
}
