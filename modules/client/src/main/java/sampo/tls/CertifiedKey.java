package sampo.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.jspecify.annotations.Nullable;

/// A key with its certificate, as `sampo init` creates, signs and renews them. A renewal keeps the
/// key, so that it replaces one file, and old and new certificates are valid side by side.
public final class CertifiedKey {

  private static final String ORGANIZATION = "Sampo";
  private static final int KEY_CERT_SIGN = 5;

  /// The subject of a certificate.
  ///
  /// @param unit tells people whose certificate it is
  /// @param user the common name, which logs that user in; empty for none
  /// @param hosts the names and addresses of a server; empty for a client
  public record Subject(String unit, String user, List<String> hosts) {

    private X500Name name() {
      var name = new X500NameBuilder().addRDN(BCStyle.O, ORGANIZATION).addRDN(BCStyle.OU, unit);
      return (user.isEmpty() ? name : name.addRDN(BCStyle.CN, user)).build();
    }
  }

  private final List<X509Certificate> chain;
  private final KeyPair keys;

  private CertifiedKey(List<X509Certificate> chain, PrivateKey key) {
    this.chain = chain;
    this.keys = new KeyPair(chain.get(0).getPublicKey(), key);
  }

  /// Reads PEM files, each once, so they may be pipes. The certificate of the key may be anywhere
  /// in a bundle.
  ///
  /// @throws InvalidTls if a file cannot be used, or the key belongs to no certificate
  public static CertifiedKey read(Path certificates, Path key) {
    var files = Contexts.FileContents.of(Stream.of(certificates, key).distinct().toList());
    return of(certificates, files.pem(certificates), key, files.pem(key));
  }

  /// As [#read(Path, Path)], for certificates that need not be on the disk yet.
  public static CertifiedKey read(Path certificates, byte[] content, Path key) {
    var secret = Contexts.FileContents.of(List.of(key)).pem(key);
    return of(certificates, Pem.parse(certificates.toString(), content), key, secret);
  }

  private static CertifiedKey of(Path certificates, Pem bundle, Path key, Pem secret) {
    bundle
        .certificates()
        .sort(
            Comparator.comparing(one ->
                secret.keys().stream()
                    .noneMatch(own -> new Credentials(List.of(one), own).match())));
    var read = Credentials.of(certificates.toString(), bundle, key.toString(), secret);
    return new CertifiedKey(read.chain(), read.key());
  }

  /// Creates a root CA, which signs only the certificates of members and clients.
  ///
  /// @param renewed the CA whose name and key it keeps; null for a new one
  public static CertifiedKey root(
      String name, @Nullable CertifiedKey renewed, Instant now, Instant end)
      throws IOException, GeneralSecurityException {
    var keys = renewed == null ? Certificates.newKeys() : renewed.keys;
    var subject =
        renewed == null ? new Subject("CA", name, List.of()).name() : renewed.holder().getSubject();
    var builder =
        Certificates.builder(subject, subject, keys.getPublic(), now, end)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
            .addExtension(
                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
            .addExtension(
                Extension.subjectKeyIdentifier,
                false,
                new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
    return new CertifiedKey(
        List.of(Certificates.sign(builder, keys.getPrivate())), keys.getPrivate());
  }

  /// Whether [#root] has created it with this name, or with a further word after it.
  public boolean isRoot(String name) throws GeneralSecurityException {
    String own = CommonName.of(chain.get(0));
    return (own.equals(name) || own.startsWith(name + " "))
        && holder().getSubject().equals(new Subject("CA", own, List.of()).name());
  }

  /// Signs a certificate with this CA. It ends no later than the CA.
  ///
  /// @param renewed the certificate whose key it keeps; null for a new key
  /// @throws CertificateException if clients would reject it, with the reason
  public CertifiedKey issue(
      Subject subject, @Nullable CertifiedKey renewed, Instant now, Instant end)
      throws IOException, GeneralSecurityException {
    requireCa(now);
    var own = renewed == null ? Certificates.newKeys() : renewed.keys;
    var builder =
        Certificates.builder(
                holder().getSubject(),
                subject.name(),
                own.getPublic(),
                now,
                end.isBefore(expiry()) ? end : expiry())
            .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
    Certificates.addUses(builder, subject.hosts);
    // OpenSSL finds the CA by this id, and CAs calculate it in different ways.
    var id = SubjectKeyIdentifier.fromExtensions(holder().getExtensions());
    if (id != null) {
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new AuthorityKeyIdentifier(id.getKeyIdentifier()));
    }
    var issued = Certificates.sign(builder, keys.getPrivate());
    var presented = new ArrayList<>(List.of(issued));
    for (var ca : path().certificates()) {
      NameRules.check(ca, List.of(issued), null);
      if (!ca.getSubjectX500Principal().equals(ca.getIssuerX500Principal())) {
        presented.add(ca);
      }
    }
    return new CertifiedKey(presented, own.getPrivate());
  }

  /// This certificate and its issuers, as far as the bundle has them.
  public CertificateBundle path() {
    return new CertificateBundle(chain).path();
  }

  /// The other certificates of its bundle.
  public CertificateBundle unrelated() {
    return new CertificateBundle(chain).without(path());
  }

  private void requireCa(Instant now) throws CertificateException {
    boolean[] uses = chain.get(0).getKeyUsage();
    if (chain.get(0).getBasicConstraints() < 0 || (uses != null && !uses[KEY_CERT_SIGN])) {
      throw new CertificateException("it is no CA, which needs CA:TRUE and the usage keyCertSign");
    }
    for (var ca : path().certificates()) {
      Instant from = ca.getNotBefore().toInstant();
      Instant to = ca.getNotAfter().toInstant();
      if (now.isBefore(from) || now.isAfter(to)) {
        throw new CertificateException(
            "%s is valid only from %s to %s".formatted(ca.getSubjectX500Principal(), from, to));
      }
      var purposes = ca.getExtendedKeyUsage();
      if (purposes != null
          && !purposes.contains(KeyPurposeId.anyExtendedKeyUsage.getId())
          && !purposes.containsAll(
              List.of(
                  KeyPurposeId.id_kp_serverAuth.getId(), KeyPurposeId.id_kp_clientAuth.getId()))) {
        throw new CertificateException("its extended key usages lack serverAuth or clientAuth");
      }
    }
  }

  private X509CertificateHolder holder() throws GeneralSecurityException {
    return new JcaX509CertificateHolder(chain.get(0));
  }

  /// Whether the certificate has exactly these alternative names.
  public boolean isFor(List<String> hosts) throws GeneralSecurityException {
    var names =
        GeneralNames.fromExtensions(holder().getExtensions(), Extension.subjectAlternativeName);
    return names == null ? hosts.isEmpty() : names.equals(Certificates.names(hosts));
  }

  /// When the certificate or one of its issuers expires.
  public Instant expiry() {
    return path().expiry();
  }

  /// The certificate alone, in PEM.
  public String certificate() throws IOException {
    return Certificates.pem(chain.subList(0, 1));
  }

  /// The certificate and its issuers, in PEM.
  public String certificates() throws IOException {
    return path().pem();
  }

  /// The private key, in PEM.
  public String key() throws IOException {
    return Certificates.pem(keys.getPrivate());
  }

  /// The key and the certificates in the format that browsers import.
  public byte[] pkcs12(String name, String password) throws IOException, GeneralSecurityException {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(
        name,
        keys.getPrivate(),
        password.toCharArray(),
        path().certificates().toArray(X509Certificate[]::new));
    var bytes = new ByteArrayOutputStream();
    store.store(bytes, password.toCharArray());
    return bytes.toByteArray();
  }
}
