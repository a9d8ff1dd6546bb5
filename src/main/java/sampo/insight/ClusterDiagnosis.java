package sampo.insight;

import static sampo.insight.Finding.Severity.critical;
import static sampo.insight.Finding.Severity.info;
import static sampo.insight.Finding.Severity.warning;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares the reports of all members, and finds what no member can see alone. `sampo doctor` and
/// the web page both show its [Result].
public final class ClusterDiagnosis {

  /// Ends the reason for the silence of a member that runs, but serves no reports.
  public static final String NO_REPORTS =
      "has no reports: it is an etcd, an older Sampo, or sampo.dashboard is off";

  /// Begins the reason for the silence of a member that responds, but rejects the request.
  public static final String REJECTS = "rejects the request: ";

  private static final Duration CLOCKS = Duration.ofSeconds(1);

  /// More than members lack of each other's log while they are asked under load.
  private static final long LAG = 10_000;

  /// The answer of a member.
  ///
  /// @param clockMillis by how much its clock is ahead of that of this machine
  public record Answer(Health health, long clockMillis) {}

  /// @param members the number of members that have responded
  /// @param stale whether one of them has no leader, so that its report may be stale
  public record Result(int members, boolean stale, List<Finding> findings) {}

  private final List<Answer> answers;
  private final Map<String, String> silent;
  private final List<Finding> findings = new ArrayList<>();

  private ClusterDiagnosis(List<Answer> answers, Map<String, String> silent) {
    // Members are listed by their ids. Findings name them in the order of their names.
    this.answers =
        answers.stream().sorted(Comparator.comparing(answer -> answer.health.member())).toList();
    this.silent = new TreeMap<>(silent);
  }

  /// By how much the clock of a member is at least ahead (or behind, if negative), so that a slow
  /// response is not taken for a wrong clock. All times are in milliseconds since 1970.
  ///
  /// @param reported the time in its report
  /// @param began when the request was sent
  /// @param ended when the response arrived
  public static long clockMillis(long reported, long began, long ended) {
    return reported - Math.clamp(reported, began, Math.max(began, ended));
  }

  /// All findings, those of the members included, those that need action first.
  ///
  /// @param silent why other members did not answer, by their names
  /// @param production whether to add what a production cluster lacks
  public static Result result(
      List<Answer> answers, Map<String, String> silent, boolean production) {
    var cluster = new ClusterDiagnosis(answers, silent);
    answers.forEach(answer -> cluster.findings.addAll(answer.health.findings()));
    cluster.losses();
    cluster.spareMember(production);
    cluster.membership();
    cluster.links();
    cluster.clocks();
    cluster.lag();
    cluster.versions();
    cluster.settings();
    var setup = new SetupDiagnosis(cluster.members().toList());
    cluster.findings.addAll(setup.secrets());
    if (production) {
      cluster.findings.addAll(setup.production());
    }
    cluster.findings.sort(Comparator.comparing(Finding::severity).thenComparing(Finding::member));
    boolean stale = cluster.members().anyMatch(member -> member.leader() == null);
    return new Result(answers.size(), stale, cluster.findings);
  }

  private void add(
      String id, Finding.Severity severity, String member, String text, String command) {
    findings.add(new Finding(id, severity, member, text, command));
  }

  private Stream<Health> members() {
    return answers.stream().map(Answer::health);
  }

  private void losses() {
    Stream.concat(silent.keySet().stream(), members().map(Health::member))
        .filter(this::isLockedOut)
        .forEach(
            name ->
                add(
                    "member-locked-out",
                    warning,
                    name,
                    "It runs, but the other members that respond cannot connect to it. Do not"
                        + " replace it: give all members the same peer secret, or certificates of"
                        + " the same CA, or repair the network between their peer URLs. Their logs"
                        + " name the cause.",
                    memberList()));
    silent.forEach(
        (name, reason) -> {
          if (!isLockedOut(name)) {
            add(
                "member-down",
                warning,
                name,
                reason.startsWith(REJECTS)
                    ? "It runs, but " + reason + ". Look at its log."
                    : "It does not answer: " + reason + ". Start it, or replace it if it is lost.",
                memberList());
          }
        });
  }

  /// The command that lists the members, also without a quorum.
  private String memberList() {
    return members().anyMatch(member -> member.leader() != null)
        ? "sampo member list -w table"
        : "sampo member list --consistency=s -w table";
  }

  /// Whether a member runs without a leader, and none of the others that respond hears it.
  private boolean isLockedOut(String name) {
    var others = members().filter(member -> !member.member().equals(name)).toList();
    boolean runs =
        members().anyMatch(member -> member.member().equals(name) && member.leader() == null)
            || silent.getOrDefault(name, "").startsWith(REJECTS)
            || others.stream().anyMatch(other -> names(other, failedHandshakes(other), name));
    return runs
        && !others.isEmpty()
        && others.stream()
            .allMatch(
                other ->
                    names(other, other.silent(), name)
                        || names(other, failedHandshakes(other), name));
  }

  private static List<String> failedHandshakes(Health member) {
    var setup = member.setup();
    return setup == null ? List.of() : setup.failedHandshakes();
  }

  /// Whether one of the ids in a report is that of the member with this name.
  private static boolean names(Health report, List<String> ids, String name) {
    return ids.stream().anyMatch(id -> id.equals(name) || name.equals(report.members().get(id)));
  }

  private void spareMember(boolean production) {
    int voters = members().mapToInt(member -> member.voters().size()).max().orElse(0);
    var responding = members().filter(member -> member.voters().contains(member.id())).toList();
    long connected = responding.stream().filter(member -> !isLockedOut(member.member())).count();
    long up = responding.isEmpty() ? 0 : Math.max(1, connected);
    int quorum = voters / 2 + 1;
    if (voters == 1) {
      add(
          "single-member",
          production ? warning : info,
          "",
          "The cluster has one member, so nobody takes over when it fails. Add two.",
          "sampo member add NAME URL");
    } else if (up > 0 && up - 1 < quorum) {
      add(
          "no-spare-member",
          up < quorum ? critical : warning,
          "",
          up < quorum
              ? ("%d of %d voters answer, and writes need %d. If the others cannot be started,"
                      + " follow \"Most members are lost\" in backups.md.")
                  .formatted(up, voters, quorum)
              : "One more loss stops the cluster: %d of %d voters answer, and writes need %d."
                  .formatted(up, voters, quorum),
          voters == 2 ? "sampo member add NAME URL" : memberList());
    }
  }

  private void membership() {
    if (values(Health::cluster).size() > 1) {
      add(
          "clusters-differ",
          critical,
          "",
          "The endpoints belong to different clusters: " + by(Health::cluster) + ".",
          "sampo endpoint status -w table");
      return;
    }
    if (values(member -> new TreeMap<>(member.members()).toString()).size() > 1) {
      add(
          "members-differ",
          warning,
          "",
          "The members do not agree on who belongs to the cluster. One is behind, or was removed: "
              + by(member -> String.join(",", new TreeSet<>(member.members().values())))
              + ".",
          "sampo member list -w table");
    }
    if (values(member -> member.leader() + "@" + member.term()).size() > 1) {
      add(
          "leaders-differ",
          warning,
          "",
          "The members do not agree on the leader: "
              + by(member -> name(String.valueOf(member.leader())) + " in term " + member.term())
              + ". If this stays, a network between them is cut.",
          "sampo endpoint status --cluster -w table");
    }
  }

  /// Finds members that answer here, but not each other.
  private void links() {
    var up = members().map(Health::id).collect(Collectors.toSet());
    members()
        .forEach(
            member ->
                member.silent().stream()
                    .filter(up::contains)
                    .forEach(
                        other ->
                            add(
                                "link-down",
                                warning,
                                member.member(),
                                "It does not hear "
                                    + name(other)
                                    + ", which runs. Look at the network and the certificates"
                                    + " between their peer URLs.",
                                "sampo member list -w table")));
  }

  private void clocks() {
    var clocks = answers.stream().mapToLong(Answer::clockMillis).summaryStatistics();
    if (clocks.getCount() > 1 && clocks.getMax() - clocks.getMin() > CLOCKS.toMillis()) {
      add(
          "clocks-differ",
          warning,
          "",
          "The clocks of the members differ by %,d ms. Tokens and certificates may be refused, and"
                  .formatted(clocks.getMax() - clocks.getMin())
              + " the lines of logs do not fit together. Synchronize them.",
          "timedatectl set-ntp true");
    }
  }

  private void lag() {
    long committed = members().mapToLong(Health::commitIndex).max().orElse(0);
    members()
        .filter(member -> committed - member.appliedIndex() > LAG)
        .forEach(
            member ->
                add(
                    "behind",
                    warning,
                    member.member(),
                    "It lacks %,d entries that others have: its disk, processor or network is too"
                            .formatted(committed - member.appliedIndex())
                        + " slow, or it has just started.",
                    "sampo top"));
  }

  /// Sampo 0.2.0 has reports but no version in them, and 0.1.0 has no reports.
  private void versions() {
    Function<Health, String> version =
        member -> Objects.requireNonNullElse(member.sampoVersion(), "0.2.0");
    var withoutReports =
        silent.entrySet().stream()
            .filter(member -> member.getValue().endsWith(NO_REPORTS))
            .map(member -> ", " + member.getKey() + ": 0.1.0, unless sampo.dashboard is off")
            .collect(Collectors.joining());
    if (values(version).size() > 1 || (!answers.isEmpty() && !withoutReports.isEmpty())) {
      add(
          "versions-differ",
          info,
          "",
          "The members run different releases: %s%s. Finish the upgrade."
              .formatted(by(version), withoutReports),
          "sampo status -w table");
    }
  }

  private void settings() {
    members()
        .flatMap(member -> member.settings().keySet().stream())
        .distinct()
        .filter(name -> values(member -> setting(member, name)).size() > 1)
        .forEach(
            name ->
                add(
                    "settings-differ",
                    warning,
                    "",
                    "--%s differs: %s. What clients see then depends on who leads."
                        .formatted(name, by(member -> setting(member, name))),
                    ""));
  }

  private static String setting(Health member, String name) {
    return member.settings().getOrDefault(name, "unknown");
  }

  private List<String> values(Function<Health, String> value) {
    return members().map(value).distinct().toList();
  }

  /// The members by their values, such as `m1: 3.7, m2 and m3: 3.6`.
  private String by(Function<Health, String> value) {
    var names = new HashMap<String, List<String>>();
    members()
        .forEach(
            member ->
                names
                    .computeIfAbsent(value.apply(member), _ -> new ArrayList<>())
                    .add(member.member()));
    return names.entrySet().stream()
        .map(each -> String.join(" and ", each.getValue()) + ": " + each.getKey())
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private String name(String id) {
    return members()
        .map(member -> member.members().getOrDefault(id, ""))
        .filter(name -> !name.isEmpty())
        .findFirst()
        .orElse(id.equals("null") ? "nobody" : id);
  }
}
