package sampo.tls;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.jspecify.annotations.Nullable;

/// The name constraints of one CA, with the verdicts of etcd 3.7, which are those of Go 1.26.
///
/// They apply to the alternative names of all certificates below the CA, and never to a subject. A
/// kind of name is free if no constraint is of that kind, but all names must be well-formed.
record NameRules(List<Subtree> permitted, List<Subtree> excluded) {

  /// @param below the certificates for which the CA vouches
  /// @param host a DNS name for which it vouches besides; null for none
  /// @throws CertificateException if a name is outside the constraints, or these cannot be applied
  static void check(X509Certificate ca, List<X509Certificate> below, @Nullable String host)
      throws CertificateException {
    if (!TrustedCas.hasConstraints(ca)) {
      return;
    }
    var rules = of(ca);
    try {
      for (X509Certificate certificate : below) {
        namesOf(certificate).forEach(rules::checkName);
      }
      if (host != null && !below.isEmpty()) {
        rules.checkName(new GeneralName(GeneralName.dNSName, host));
      }
    } catch (IOException | IllegalArgumentException | IllegalStateException outside) {
      throw new CertificateException(
          "it has a name outside the constraints of its CA %s: %s"
              .formatted(ca.getSubjectX500Principal(), outside.getMessage()));
    }
  }

  private static NameRules of(X509Certificate ca) throws CertificateException {
    try {
      var all =
          NameConstraints.getInstance(
              JcaX509ExtensionUtils.parseExtensionValue(
                  ca.getExtensionValue(TrustedCas.CONSTRAINTS)));
      if (all.getPermittedSubtrees() == null && all.getExcludedSubtrees() == null) {
        throw new IllegalArgumentException("they are empty");
      }
      boolean isCritical = ca.getCriticalExtensionOIDs().contains(TrustedCas.CONSTRAINTS);
      return new NameRules(
          subtrees(all.getPermittedSubtrees(), isCritical),
          subtrees(all.getExcludedSubtrees(), isCritical));
    } catch (IOException | IllegalArgumentException | IllegalStateException unusable) {
      throw new CertificateException(
          "the name constraints of its CA %s cannot be applied: %s"
              .formatted(ca.getSubjectX500Principal(), unusable.getMessage()));
    }
  }

  private static List<Subtree> subtrees(GeneralSubtree @Nullable [] encoded, boolean isCritical) {
    var subtrees = new ArrayList<Subtree>();
    for (GeneralSubtree each : encoded == null ? new GeneralSubtree[0] : encoded) {
      if (AlternativeName.isSupported(each.getBase())) {
        subtrees.add(Subtree.of(each.getBase()));
      } else if (isCritical) {
        throw new IllegalArgumentException(
            "they are critical, and not only for DNS names, IP addresses, URIs and mail addresses");
      }
    }
    return subtrees;
  }

  private static Stream<GeneralName> namesOf(X509Certificate certificate) throws IOException {
    byte[] encoded = certificate.getExtensionValue(Extension.subjectAlternativeName.getId());
    if (encoded == null) {
      return Stream.of();
    }
    var names = GeneralNames.getInstance(JcaX509ExtensionUtils.parseExtensionValue(encoded));
    return Stream.of(names.getNames()).filter(AlternativeName::isSupported);
  }

  private void checkName(GeneralName encoded) {
    var name = AlternativeName.of(encoded);
    int kind = encoded.getTagNo();
    var ofKind = permitted.stream().filter(subtree -> subtree.kind() == kind).toList();
    if (!ofKind.isEmpty() && ofKind.stream().noneMatch(subtree -> subtree.contains(name))) {
      throw new IllegalArgumentException(encoded.getName() + " is not permitted");
    }
    if (excluded.stream().anyMatch(subtree -> subtree.kind() == kind && subtree.overlaps(name))) {
      throw new IllegalArgumentException(encoded.getName() + " is excluded");
    }
  }
}
