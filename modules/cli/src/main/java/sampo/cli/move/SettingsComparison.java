package sampo.cli.move;

import java.util.List;
import java.util.Set;
import sampo.config.AuthSettings;
import sampo.config.AutoCompaction;
import sampo.config.Settings;
import sampo.tls.CertificateSource;
import sampo.tls.TlsSettings;

/// Finds the settings of etcd that clients rely on, and that the new member narrows or drops.
record SettingsComparison(Settings etcd, Settings member, MoveFindings findings) {

  void check() {
    var old = etcd.service();
    var next = member.service();
    atLeast("max-request-bytes", old.requests().maxBytes(), next.requests().maxBytes());
    atLeast("max-txn-ops", old.requests().maxTxnOps(), next.requests().maxTxnOps());
    atLeast(
        "max-concurrent-streams",
        old.connections().maxConcurrentStreams(),
        next.connections().maxConcurrentStreams());
    differs(
        old.connections().minPingInterval().compareTo(next.connections().minPingInterval()) < 0,
        Subject.limits,
        "grpc-keepalive-min-time",
        "the new member would disconnect clients that ping often");
    differs(
        next.space().autoCompaction() instanceof AutoCompaction.Off
            && !(old.space().autoCompaction() instanceof AutoCompaction.Off),
        Subject.limits,
        "auto-compaction-retention",
        "the history would grow without a limit");
    differs(
        isNarrower(old.http().hosts(), next.http().hosts())
            || isNarrower(old.http().cors(), next.http().cors()),
        Subject.gateway,
        "host-whitelist or cors",
        "the new member would reject more requests");
    differs(
        isNarrower(next.http().hosts(), old.http().hosts())
            || isNarrower(next.http().cors(), old.http().cors()),
        Subject.gateway,
        "host-whitelist or cors",
        "the new member would accept more requests of web pages");
    differs(
        etcd.security().auth().token() instanceof AuthSettings.Token.Jwt
            && !(member.security().auth().token() instanceof AuthSettings.Token.Jwt),
        Subject.authentication,
        "auth-token",
        "the new member would reject clients that bring a JSON Web Token");
    compareTls(etcd.security().clients(), member.security().clients());
  }

  private void compareTls(TlsSettings old, TlsSettings next) {
    if (!old.isOn() || !next.isOn()) {
      return;
    }
    differs(
        hasRevocations(old) && !hasRevocations(next),
        Subject.clients,
        "client-crl-file",
        "the new member would accept revoked certificates");
    differs(
        !Set.copyOf(old.allowedHosts()).equals(Set.copyOf(next.allowedHosts())),
        Subject.clients,
        "client-cert-allowed-hostname",
        "the new member would accept other clients");
    differs(
        !next.protocols().versions().containsAll(old.protocols().versions())
            || isNarrower(old.protocols().cipherSuites(), next.protocols().cipherSuites()),
        Subject.clients,
        "tls-min-version, tls-max-version or cipher-suites",
        "the new member would reject more clients");
  }

  private static boolean hasRevocations(TlsSettings tls) {
    return tls.source() instanceof CertificateSource.Files files && files.revoked() != null;
  }

  /// Compares two lists of what is allowed. An empty one, or `*`, allows all.
  static boolean isNarrower(List<String> old, List<String> next) {
    return !next.isEmpty() && !next.contains("*") && (old.isEmpty() || !next.containsAll(old));
  }

  private void differs(boolean matters, Subject subject, String setting, String effect) {
    if (matters) {
      findings.problem(
          subject,
          "etcd has another %s, and %s".formatted(setting, effect),
          "Copy etcd's setting.");
    }
  }

  private void atLeast(String setting, long old, long next) {
    if (next < old) {
      lower(setting, old, next, findings);
    }
  }

  static void lower(String setting, long old, long next, MoveFindings findings) {
    findings.problem(
        Subject.limits,
        "%s is %d in etcd, and would be %d".formatted(setting, old, next),
        "Set %s: %d".formatted(setting, old));
  }
}
