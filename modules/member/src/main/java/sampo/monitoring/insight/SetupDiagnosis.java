package sampo.monitoring.insight;

import static sampo.monitoring.insight.Finding.Severity.critical;
import static sampo.monitoring.insight.Finding.Severity.info;
import static sampo.monitoring.insight.Finding.Severity.warning;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import sampo.monitoring.insight.Health.Setup;

/// The findings about how the members are protected: their peer secrets, and what a production
/// cluster lacks.
final class SetupDiagnosis {

  static final String TEXT = "peer-secret-text";

  private final List<Health> members;

  /// By the names of the members that report one.
  private final Map<String, Setup> setups = new LinkedHashMap<>();

  /// Whether the setup of some member is unknown, so that no text may speak of all.
  private final boolean isIncomplete;

  /// @param hasSilent whether a member has given no report
  SetupDiagnosis(List<Health> members, boolean hasSilent) {
    this.isIncomplete = hasSilent || members.stream().anyMatch(member -> member.setup() == null);
    this.members = members;
    for (var member : members) {
      if (member.setup() != null) {
        setups.put(member.member(), member.setup());
      }
    }
  }

  /// Open connections outlast a change of the secrets, so a wrong one shows only after a restart.
  List<Finding> secrets() {
    var all = setups.values().stream().map(Setup::secrets).filter(own -> !own.isEmpty()).toList();
    if (all.stream().anyMatch(own -> !all.stream().allMatch(other -> other.contains(own.get(0))))) {
      return List.of(
          new Finding(
              "peer-secrets-differ",
              critical,
              "",
              "A member presents a peer secret that another one does not accept, so a restart or a"
                  + " broken connection locks one of them out. Give all members the same"
                  + " --peer-secret-file; they read it without a restart. "
                  + fingerprints()));
    }
    // With text in use, the line that looks like the old secret may be the only real one.
    boolean usesText =
        members.stream()
            .flatMap(member -> member.findings().stream())
            .anyMatch(found -> Set.of(TEXT, FileDiagnosis.SECOND_SECRET).contains(found.id()));
    return usesText || all.stream().allMatch(own -> own.size() == 1)
        ? List.of()
        : List.of(
            new Finding(
                "peer-secret-rotation",
                info,
                "",
                "A rotation of the peer secret is unfinished, and no member"
                    + thatReports()
                    + " is locked out. Remove"
                    + " the old secret once all members present the new one. "
                    + fingerprints()
                    + " If you have begun no rotation, a line may be text: see \"Text in the secret"
                    + " file\" in security.md."));
  }

  private String thatReports() {
    return isIncomplete ? " that reports its settings" : "";
  }

  static String textInUse(List<Integer> lines) {
    return "It accepts text as a peer secret (--peer-secret-file, line "
        + lines.stream().map(String::valueOf).collect(Collectors.joining(", "))
        + "), so everybody who guesses that text can pose as a member. Finish each step on all"
        + " members: append a new secret; move it to the first line; delete all other lines."
        + " Then restart one after the other. See docs/guides/security.md.";
  }

  private String fingerprints() {
    return setups.entrySet().stream()
        .filter(member -> !member.getValue().secrets().isEmpty())
        .map(member -> {
          var own = member.getValue().secrets();
          return "%s presents %s and accepts %s"
              .formatted(member.getKey(), own.get(0), String.join(" ", own));
        })
        .collect(Collectors.joining("; ", "Fingerprints: ", "."));
  }

  /// The safeguards that a production cluster lacks, except for a spare member.
  List<Finding> production() {
    var found = new ArrayList<Finding>();
    // A member that has lost its data knows no users, and one member's backups are enough.
    if (isInNone(Setup::authentication)) {
      found.add(
          lack(
              "no-authentication",
              "Authentication is off: everybody who can connect may read and write all keys. Create"
                  + " the user root and those of the applications, then enable it. Helm chart:"
                  + " auth.rbac.create=true."));
    }
    found.addAll(tls());
    found.addAll(
        lacking(
            Setup::compaction,
            "no-compaction",
            "Automatic compaction is off at %s, so old revisions fill the store, unless a client"
                + " such as Kubernetes compacts. Set --auto-compaction-retention=24h on all"
                + " members. Helm chart: autoCompactionRetention=24h."));
    if (isInNone(Setup::backups)) {
      found.add(
          lack(
              "no-backups",
              "No member"
                  + thatReports()
                  + " saves backups. Set --backup-dir on all members, to another disk or to"
                  + " s3://BUCKET/PREFIX; with --backup-continuous a restore loses only seconds."
                  + " Helm chart: backups.url."));
    }
    setups.values().stream()
        .map(Setup::findings)
        .filter(Objects::nonNull)
        .flatMap(List::stream)
        .map(BackupDiagnosis::updated)
        .forEach(found::add);
    found.addAll(unknown());
    return found;
  }

  private List<Finding> tls() {
    var found = new ArrayList<Finding>();
    found.addAll(
        lacking(
            Setup::clientTls,
            "no-client-tls",
            "Clients connect to %s without TLS, so the network can read passwords and values. Set"
                + " --cert-file and --key-file, and use https in --listen-client-urls and"
                + " --advertise-client-urls. Helm chart: auth.client.secureTransport=true, with"
                + " auth.client.existingSecret."));
    found.addAll(
        lacking(
            Setup::peerTls,
            "no-peer-tls",
            "Everybody who can reach the peer port of %s can pose as a member. Stop all members,"
                + " and start them with the same --peer-secret-file (openssl rand -hex 32), or with"
                + " peer certificates and --peer-trusted-ca-file."));
    return found;
  }

  private boolean isInNone(Predicate<Setup> has) {
    return !setups.isEmpty() && setups.values().stream().noneMatch(has);
  }

  /// @param text has a place for the names of the members that lack it
  private List<Finding> lacking(Predicate<Setup> has, String id, String text) {
    var without =
        members.stream().filter(one -> one.setup() != null && !has.test(one.setup())).toList();
    var names = without.stream().map(Health::member).collect(Collectors.joining(", "));

    return without.isEmpty() ? List.of() : List.of(lack(id, text.replace("%s", names)));
  }

  private List<Finding> unknown() {
    var found = new ArrayList<Finding>();
    for (var member : members) {
      var setup = member.setup();
      if (setup == null) {
        found.add(unknown(member, warning, "report TLS, compaction and backups"));
      } else if (setup.clientTls() && member.machine() == null) {
        found.add(unknown(member, info, "watch the certificates of clients"));
      }
    }
    return found;
  }

  private static Finding unknown(Health member, Finding.Severity severity, String lack) {
    var text = "Its release does not " + lack + ". Upgrade it.";
    return new Finding("setup-unknown", severity, member.member(), text);
  }

  private static Finding lack(String id, String text) {
    return new Finding(id, warning, "", text);
  }
}
