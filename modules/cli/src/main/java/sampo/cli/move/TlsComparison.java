package sampo.cli.move;

import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import sampo.config.HostAddresses;
import sampo.config.SecuritySettings;
import sampo.config.Settings;
import sampo.tls.CertificateSource;
import sampo.tls.ClientContext;
import sampo.tls.InvalidTls;
import sampo.tls.TlsSettings;
import sampo.tools.client.Reasons;

/// Compares the handshakes of etcd with the certificates of the new member: each client that
/// connects now must connect then, and no other.
///
/// @param clientsCa the CAs that etcd's clients trust; null if the operator has not named them
record TlsComparison(
    Settings member, RunningEtcd etcd, @Nullable Path clientsCa, MoveFindings findings) {

  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;
  private static final String AUTHORITY_KEY = "2.5.29.35";

  /// The type of key exchange that TLS 1.3 gives to a trust manager.
  private static final String ANY_EXCHANGE = "UNKNOWN";

  void check() throws CertificateException {
    var files = NewMemberCheck.filesOf(member.security().clients(), member.clientSockets());
    for (Port port : etcd.ports().stream().filter(Port::isSecure).toList()) {
      if (files != null) {
        var chain = chain(files.certificate(), files.key());
        compareNames(port.chain().getFirst(), chain.getFirst(), files.certificate());
        compareIssuers(port.chain(), chain, files);
      } else if (member.security().clients().source() instanceof CertificateSource.SelfSigned) {
        findings.problem(
            Subject.certificate,
            "auto-tls creates a new certificate, which clients that verify etcd's reject",
            "Name etcd's certificate and key as cert-file and key-file.");
      }
      if (member.security().clients().isOn()) {
        compareClients(port, files == null ? null : files.trusted());
      }
    }
    checkPeers();
    comparePeers();
  }

  private void compareNames(X509Certificate old, X509Certificate next, Path file)
      throws CertificateException {
    var has = names(next);
    var missing = names(old).stream().filter(name -> !covers(has, name)).toList();
    if (!missing.isEmpty()) {
      findings.problem(
          Subject.certificate,
          "%s lacks names of etcd's certificate: %s".formatted(file, String.join(",", missing)),
          "Use etcd's certificate, or add the names. For sampo init, append them to the machine's"
              + " line in admin/machines, with commas.");
    }
  }

  /// Clients trust some CA above etcd's certificate. The nearest one that is known must be above
  /// the new certificate too.
  private void compareIssuers(
      List<X509Certificate> old, List<X509Certificate> next, CertificateSource.Files files) {
    var known = new ArrayList<>(cas(clientsCa));
    known.addAll(etcdCas(SecuritySettings::clients, Subject.clients));
    known.addAll(cas(files.trusted()));
    known.addAll(old);
    known.addAll(next);
    var top = old.getLast();
    var anchor = known.stream().filter(ca -> leadsTo(List.of(top), ca)).findFirst();
    boolean isSameName =
        top.getIssuerX500Principal().equals(next.getLast().getIssuerX500Principal());
    byte[] key = top.getExtensionValue(AUTHORITY_KEY);
    String remedy =
        "Use a certificate of etcd's CA, with its intermediates: sampo init takes that CA as"
            + " --ca-cert and --ca-key. If clients trust the new CA too, give their file as"
            + " --cacert.";
    if (cas(clientsCa).stream().anyMatch(ca -> leadsTo(next, ca))) {
      return;
    }
    if (old.equals(next) || anchor.filter(ca -> leadsTo(next, ca)).isPresent()) {
      return;
    }
    if (anchor.isPresent() || !isSameName) {
      findings.problem(
          Subject.certificate,
          "%s is not from the CA of etcd's certificate, %s"
              .formatted(files.certificate(), top.getIssuerX500Principal()),
          remedy);
    } else if (key == null
        || !Arrays.equals(key, next.getLast().getExtensionValue(AUTHORITY_KEY))) {
      findings.unknown(
          Subject.certificate,
          "the CA of %s has the name of etcd's, but may have another key"
              .formatted(files.certificate()),
          "Give the CA file of etcd's clients as --cacert.");
    }
  }

  private void compareClients(Port port, @Nullable Path trusted) {
    var issuers = port.issuers();
    if ((issuers != null) != member.security().clients().requiresClientCertificate()) {
      findings.problem(
          Subject.clients,
          issuers == null
              ? "etcd serves clients without a certificate, and the new member would reject them"
              : "etcd requires a client certificate, and the new member would let anybody connect",
          issuers == null
              ? "Remove trusted-ca-file and client-cert-auth, or first give each client a"
                  + " certificate."
              : "Name etcd's CA file as trusted-ca-file.");
      return;
    }
    if (issuers == null) {
      return;
    }
    var next = trust(trusted).getAcceptedIssuers();
    var old = etcdCas(SecuritySettings::clients, Subject.clients);
    if (issuers.isEmpty() && trusted != null) {
      findings.unknown(
          Subject.clients,
          "etcd does not tell which CAs it accepts",
          "Check that %s has the CAs of all clients.".formatted(trusted));
    }
    for (Principal issuer : issuers) {
      var namesakes =
          old.stream().filter(ca -> ca.getSubjectX500Principal().equals(issuer)).toList();
      var kept = Stream.of(next).filter(ca -> ca.getSubjectX500Principal().equals(issuer));
      var keys = kept.map(X509Certificate::getPublicKey).toList();
      if (keys.isEmpty() || namesakes.stream().anyMatch(ca -> !keys.contains(ca.getPublicKey()))) {
        findings.problem(
            Subject.clients,
            "etcd accepts the clients of the CA %s, and the new member would not".formatted(issuer),
            "Append that CA's certificate to %s; for sampo init, to admin/client-ca.pem."
                .formatted(Objects.requireNonNullElse(trusted, "a trusted-ca-file")));
      }
    }
  }

  /// The other members have the same CAs, so this one must accept its own certificates.
  private void checkPeers() {
    var tls = member.security().peers();
    var files = NewMemberCheck.filesOf(tls, member.listenPeerUrls());
    if (files == null || member.initialCluster().members().size() == 1) {
      return;
    }
    var served = chain(files.certificate(), files.key());
    var dialed =
        chain(
            Objects.requireNonNullElse(files.clientCertificate(), files.certificate()),
            Objects.requireNonNullElse(files.clientKey(), files.key()));
    String host = member.initialAdvertisePeerUrls().getFirst().host();
    try {
      trust(files.trusted())
          .checkServerTrusted(served.toArray(X509Certificate[]::new), ANY_EXCHANGE);
      if (tls.requiresClientCertificate()) {
        trust(files.trusted())
            .checkClientTrusted(dialed.toArray(X509Certificate[]::new), ANY_EXCHANGE);
      }
      var names = names(served.getFirst());
      if (!names.isEmpty() && !covers(names, normal(host))) {
        throw new CertificateException("it is not for " + host);
      }
    } catch (CertificateException rejected) {
      findings.problem(
          Subject.members,
          "the other members would reject %s: %s"
              .formatted(files.certificate(), Reasons.ofRootCause(rejected)),
          "Use the certificates and the CA file of etcd's peer-transport-security.");
    }
  }

  /// Each certificate that the peer port accepts makes its owner a member. So that port must accept
  /// no clients that etcd's rejects.
  private void comparePeers() {
    var settings = etcd.settings();
    var next = member.security().peers();
    if (settings == null || next.isForAllUrls() || !NewMemberCheck.verifiesPeers(settings)) {
      return;
    }
    var old = settings.security().peers();
    var files = NewMemberCheck.filesOf(next, member.listenPeerUrls());
    if (files == null || !next.requiresClientCertificate()) {
      findings.problem(
          Subject.members,
          "etcd requires a certificate of its peers, and the new member would let anybody connect",
          "Copy etcd's peer-transport-security, or give the members a peer-secret-file.");
      return;
    }
    var ofClients = new ArrayList<>(etcdCas(SecuritySettings::clients, Subject.clients));
    var clients = NewMemberCheck.filesOf(member.security().clients(), member.clientSockets());
    ofClients.addAll(cas(clients == null ? null : clients.trusted()));
    var ofPeers = etcdCas(SecuritySettings::peers, Subject.members);
    for (var ca : cas(files.trusted())) {
      if (ofClients.contains(ca) && !ofPeers.contains(ca)) {
        findings.problem(
            Subject.members,
            "the clients of the CA %s could pose as members, which etcd does not allow"
                .formatted(ca.getSubjectX500Principal()),
            "Name a file that has only the CAs of etcd's peers in peer-transport-security.");
      }
    }
    if (SettingsComparison.isNarrower(next.allowedNames(), old.allowedNames())
        || SettingsComparison.isNarrower(next.allowedHosts(), old.allowedHosts())) {
      findings.problem(
          Subject.members,
          "etcd has another peer-cert-allowed-cn or peer-cert-allowed-hostname, and the new member"
              + " would accept more certificates as those of members",
          "Copy etcd's setting.");
    }
  }

  /// The CAs in a file of etcd, which has the keys that its handshake lacks; empty if unknown.
  private List<X509Certificate> etcdCas(
      Function<SecuritySettings, TlsSettings> side, Subject subject) {
    var settings = etcd.settings();
    var process = etcd.process();
    try {
      return settings != null
              && process != null
              && side.apply(settings.security()).source() instanceof CertificateSource.Files files
              && files.trusted() != null
          ? cas(process.resolve(files.trusted()))
          : List.of();
    } catch (InvalidTls unreadable) {
      findings.unknown(
          subject,
          "etcd's CAs were not fully compared: " + unreadable.getMessage(),
          "Check that the new trusted-ca-file has the same certificates as etcd's.");
      return List.of();
    }
  }

  private static X509TrustManager trust(@Nullable Path file) {
    return (X509TrustManager) ClientContext.of(file, null, null, false).trust();
  }

  private static List<X509Certificate> cas(@Nullable Path file) {
    return file == null ? List.of() : List.of(trust(file).getAcceptedIssuers());
  }

  private static List<X509Certificate> chain(Path certificate, Path key) {
    var keys = (X509KeyManager) ClientContext.of(null, certificate, key, true).keys().getFirst();
    String alias = keys.chooseClientAlias(new String[] {"RSA", "EC", "EdDSA"}, null, null);
    return List.of(keys.getCertificateChain(alias));
  }

  /// Whether a CA has signed a certificate, directly or through the ones that follow it.
  private static boolean leadsTo(List<X509Certificate> chain, X509Certificate ca) {
    var rest = chain.subList(1, chain.size());
    return hasSigned(ca, chain.getFirst())
        || (!rest.isEmpty() && hasSigned(rest.getFirst(), chain.getFirst()) && leadsTo(rest, ca));
  }

  private static boolean hasSigned(X509Certificate ca, X509Certificate certificate) {
    try {
      certificate.verify(ca.getPublicKey());
      return ca.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    } catch (GeneralSecurityException other) {
      return false;
    }
  }

  private static List<String> names(X509Certificate certificate) throws CertificateException {
    var all = certificate.getSubjectAlternativeNames();
    return all == null
        ? List.of()
        : all.stream()
            .filter(name -> name.getFirst().equals(DNS_NAME) || name.getFirst().equals(IP_ADDRESS))
            .map(name -> normal(name.get(1).toString()))
            .toList();
  }

  /// An IPv6 address has many spellings.
  private static String normal(String host) {
    return host.contains(":")
        ? HostAddresses.of(host).stream().map(InetAddress::getHostAddress).findFirst().orElse(host)
        : host.toLowerCase(Locale.ROOT);
  }

  private static boolean covers(List<String> names, String name) {
    return names.contains(name) || names.contains(name.replaceFirst("^[^.]+\\.", "*."));
  }
}
