package sampo.tls;

import java.math.BigInteger;
import java.net.Socket;
import java.security.KeyPair;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// A certificate with its issuers, up to the root.
///
/// Words describe a certificate: `dns:a.test` is an alternative name, `+uri:test` is permitted,
/// `-ip:10.0.0.0/8` is excluded, `ca` makes it a CA, `lax` makes its constraints not critical, and
/// `expired` makes it so.
///
/// @param keys those of the first certificate
record TestChain(List<X509Certificate> certificates, KeyPair keys) {

  private static final Map<String, Integer> KINDS =
      Map.of(
          "dns", GeneralName.dNSName,
          "ip", GeneralName.iPAddress,
          "uri", GeneralName.uniformResourceIdentifier,
          "mail", GeneralName.rfc822Name,
          "dir", GeneralName.directoryName);

  static TestChain root(String name, String words) throws Exception {
    return root(name, words, TestCa.pair("EC", 256));
  }

  static TestChain root(String name, String words, KeyPair keys) throws Exception {
    return new TestChain(List.of(), keys).issue(name, "ca " + words, keys);
  }

  TestChain issue(String name, String words) throws Exception {
    return issue(name, words, TestCa.pair("EC", 256));
  }

  TestChain issue(String name, String description, KeyPair subjectKeys) throws Exception {
    var words = List.of(description.split(" ", -1));
    var subject = new X500Name("CN=" + name);
    var builder =
        new JcaX509v3CertificateBuilder(
            certificates.isEmpty()
                ? subject
                : new X500Name(first().getSubjectX500Principal().getName()),
            BigInteger.ONE,
            Date.from(Instant.now().minusSeconds(3600)),
            Date.from(Instant.now().plusSeconds(words.contains("expired") ? -60 : 86_400)),
            subject,
            subjectKeys.getPublic());
    builder.addExtension(
        Extension.basicConstraints, true, new BasicConstraints(words.contains("ca")));
    var names = names(words, "").toArray(GeneralName[]::new);
    if (names.length > 0) {
      builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
    }
    if (names(words, "[+-]").findAny().isPresent()) {
      var constraints = new NameConstraints(subtrees(words, "[+]"), subtrees(words, "-"));
      builder.addExtension(Extension.nameConstraints, !words.contains("lax"), constraints);
    }
    var all = new ArrayList<>(certificates);
    all.addFirst(
        CertificateParser.parse(builder.build(signer().build(keys.getPrivate())).getEncoded()));
    return new TestChain(all, subjectKeys);
  }

  /// RSA signs with PSS, the only algorithm that has parameters.
  private JcaContentSignerBuilder signer() {
    return keys.getPrivate().getAlgorithm().equals("RSA")
        ? new JcaContentSignerBuilder("SHA256withRSAandMGF1")
            .setProvider(new BouncyCastleProvider())
        : new JcaContentSignerBuilder("SHA256withECDSA");
  }

  private static GeneralSubtree[] subtrees(List<String> words, String sign) {
    var subtrees = names(words, sign).map(GeneralSubtree::new).toArray(GeneralSubtree[]::new);
    return subtrees.length == 0 ? null : subtrees;
  }

  private static Stream<GeneralName> names(List<String> words, String sign) {
    return words.stream()
        .filter(word -> word.matches(sign + "[a-z]+:.*"))
        .map(word -> word.replaceFirst(sign, "").split(":", 2))
        .map(parts -> name(KINDS.get(parts[0]), parts[1]));
  }

  /// @param text may give any bytes, as `#` and hexadecimal digits
  private static GeneralName name(int kind, String text) {
    return text.startsWith("#")
        ? new GeneralName(kind, new DEROctetString(HexFormat.of().parseHex(text.substring(1))))
        : new GeneralName(kind, text);
  }

  X509Certificate first() {
    return certificates.getFirst();
  }

  /// The certificates that a handshake sends: all but the root.
  X509Certificate[] presented() {
    return certificates.subList(0, certificates.size() - 1).toArray(X509Certificate[]::new);
  }

  /// A context that presents this chain, whichever CAs the other side asks for.
  SSLContext context(TrustManager trust) throws Exception {
    var context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[] {new Keys(this)}, new TrustManager[] {trust}, null);
    return context;
  }

  /// The key stores of the JDK reject some of these chains.
  private static final class Keys extends X509ExtendedKeyManager {

    private final TestChain chain;

    Keys(TestChain chain) {
      this.chain = chain;
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
      return new String[] {type};
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
      return new String[] {type};
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      return types[0];
    }

    @Override
    public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      return type;
    }

    @Override
    public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
      return type;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return chain.presented();
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return chain.keys().getPrivate();
    }
  }
}
