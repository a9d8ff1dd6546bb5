package sampo.monitoring.insight;

import static sampo.monitoring.insight.Finding.Severity.critical;
import static sampo.monitoring.insight.Finding.Severity.info;
import static sampo.monitoring.insight.Finding.Severity.warning;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares the reports of all members, and finds what no member can see alone. `sampo doctor` and
/// the web page both show its [Result].
public final class ClusterDiagnosis {

  private static final Duration CLOCKS = Duration.ofSeconds(1);

  /// More than members lack of each other's log while they are asked under load.
  private static final long LAG = 10_000;

  /// The findings that need no action in the first seconds of a member.
  private static final Set<String> OF_STARTUP = Set.of("lag", "archive-lag", "archive-gap");

  /// The answer of a member.
  ///
  /// @param clockMillis by how much its clock is ahead of that of this machine
  public record Answer(Health health, long clockMillis) {}

  /// @param members the number of members that have responded
  /// @param stale whether one of them has no leader, so that its report may be stale
  public record Result(int members, boolean stale, List<Finding> findings) {}

  private final List<Answer> answers;
  private final Links links;
  private final List<Finding> findings = new ArrayList<>();

  private ClusterDiagnosis(List<Answer> answers, Map<String, Silence> silent) {
    // Members are listed by their ids. Findings name them in the order of their names.
    this.answers =
        answers.stream().sorted(Comparator.comparing(answer -> answer.health.member())).toList();
    this.links = new Links(members().toList(), withWaiting(silent));
  }

  /// A member that waits tells those that run why.
  private Map<String, Silence> withWaiting(Map<String, Silence> silent) {
    var reasons = new HashMap<String, String>();
    members().map(Health::waiting).filter(Objects::nonNull).forEach(reasons::putAll);
    var all = new TreeMap<>(silent);
    all.replaceAll((_, one) -> {
      var reason = reasons.get(one.id());
      boolean isAbsent =
          one.kind() == Silence.Kind.NO_RESPONSE || one.kind() == Silence.Kind.NOT_RUNNING;
      return reason != null && isAbsent ? new Silence(one.id(), Silence.Kind.WAITS, reason) : one;
    });
    return all;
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

  /// The findings of the cluster and of its members, without those that follow from others. Those
  /// that need action come first.
  ///
  /// @param silent why other members did not answer, by their names
  /// @param production whether to add what a production cluster lacks
  public static Result result(
      List<Answer> answers, Map<String, Silence> silent, boolean production) {
    return result(answers, silent, List.of(), production);
  }

  /// The same, compared with the responses of endpoints.
  public static Result result(
      List<Answer> answers,
      Map<String, Silence> silent,
      List<Contact> contacts,
      boolean production) {
    var cluster = new ClusterDiagnosis(answers, silent);
    cluster.findings.addAll(new Splits(cluster.members().toList(), contacts).findings());
    contacts.forEach(cluster::endpoint);
    cluster.members().forEach(cluster::findingsOf);
    cluster.singleMember(production);
    cluster.membership();
    cluster.clocks();
    cluster.lag();
    cluster.versions();
    cluster.settings();
    var setup = new SetupDiagnosis(cluster.members().toList(), !silent.isEmpty());
    cluster.findings.addAll(setup.secrets());
    if (production) {
      cluster.findings.addAll(setup.production());
    }
    boolean stale = cluster.members().anyMatch(member -> member.leader() == null);
    return new Result(answers.size(), stale, Availability.causes(cluster.links, cluster.findings));
  }

  private void add(String id, Finding.Severity severity, String member, String text) {
    findings.add(new Finding(id, severity, member, text));
  }

  private Stream<Health> members() {
    return answers.stream().map(Answer::health);
  }

  private void findingsOf(Health member) {
    for (var own : member.findings()) {
      var one = BackupDiagnosis.updated(own);
      boolean isExpected = member.hasJustStarted() && OF_STARTUP.contains(one.id());
      findings.add(
          isExpected ? one.with(info, one.text()) : FileDiagnosis.withInstalls(one, members()));
    }
  }

  /// An endpoint that is none of the members, or of which that is unknown, is not healthy.
  private void endpoint(Contact contact) {
    switch (contact) {
      case Contact.Reporting(var endpoint, var health) -> {
        if (!isSilent(health.id()) && members().noneMatch(one -> one.id().equals(health.id()))) {
          var text =
              "%s at %s runs, but the cluster does not list it. It was removed, or the first"
                  + " endpoint is behind.";
          add(
              "members-differ",
              warning,
              "",
              text.formatted(health.member(), endpoint) + Splits.wayBack(health, links));
        }
      }
      case Contact.Silent one when isSilent(one.silence().id()) -> {}
      case Contact.Silent(var endpoint, _, var why) when why.kind() == Silence.Kind.WAITS ->
          findings.add(Availability.waits(why, answers.isEmpty() ? critical : warning, endpoint));
      case Contact.Silent(var endpoint, _, var why) -> {
        // The others relay the report of a member whose own page is off.
        if (why.kind() != Silence.Kind.NO_REPORTS
            || members().noneMatch(one -> one.id().equals(why.id()))) {
          var text =
              "It is unknown whether this endpoint has the data of the others: %s. Run sampo doctor"
                  + " with it alone, or remove it from --endpoints.";
          add("endpoint-unknown", warning, endpoint, text.formatted(why.reason()));
        }
      }
    }
  }

  private boolean isSilent(String id) {
    return links.silent().values().stream().anyMatch(one -> one.id().equals(id));
  }

  private void singleMember(boolean production) {
    if (members().mapToInt(member -> member.voters().size()).max().orElse(0) == 1) {
      add(
          "single-member",
          production ? warning : info,
          "",
          "The cluster has one member, so nobody takes over when it fails. Add two, as members.md"
              + " describes."
              + (production ? " Helm chart: replicaCount=3." : ""));
    }
  }

  private void membership() {

    // A member that has no leader, or catches up, differs for that reason.
    var following = members().filter(member -> member.leader() != null).toList();
    var current = following.stream().filter(member -> !catchesUp(member) && !member.cannotVote());
    if (current.map(member -> member.members().keySet()).distinct().count() > 1) {
      add(
          "members-differ",
          warning,
          "",
          "The members do not agree on who belongs to the cluster. One is behind, or was removed: "
              + by(member -> String.join(",", new TreeSet<>(member.members().values())))
              + ".");
    }
    var connected = following.stream().filter(member -> !links.isLockedOut(member));
    if (connected.map(Health::leader).distinct().count() > 1) {
      add(
          "leaders-differ",
          warning,
          "",
          "The members do not agree on the leader: "
              + by(member -> leader(member) + " in term " + member.term())
              + ". If this stays, a network between them is cut.");
    }
  }

  private String leader(Health member) {
    return member.leader() == null ? "nobody" : links.name(member.leader());
  }

  /// Whether it is normal that a member lacks entries.
  private static boolean catchesUp(Health member) {
    return member.hasJustStarted() || !member.voters().contains(member.id());
  }

  private void clocks() {
    var clocks = answers.stream().mapToLong(Answer::clockMillis).summaryStatistics();
    if (clocks.getCount() > 1 && clocks.getMax() - clocks.getMin() > CLOCKS.toMillis()) {
      add(
          "clocks-differ",
          warning,
          "",
          String.format(
                  Locale.ROOT,
                  "The clocks of the members differ by %,d ms. Tokens and certificates may be"
                      + " refused, and",
                  clocks.getMax() - clocks.getMin())
              + " the lines of logs do not fit together. Synchronize them, as with \"timedatectl"
              + " set-ntp true\".");
    }
  }

  private void lag() {
    long committed = members().mapToLong(Health::commitIndex).max().orElse(0);
    members()
        .filter(member -> committed - member.appliedIndex() > LAG)
        .forEach(member ->
            add(
                "behind",
                catchesUp(member) ? info : warning,
                member.member(),
                String.format(
                        Locale.ROOT,
                        "It lacks %,d entries that others have: its disk, processor or network"
                            + " is too",
                        committed - member.appliedIndex())
                    + " slow, or it has just started."));
  }

  /// Sampo 0.2.0 has reports but no version in them, and 0.1.0 has no reports.
  private void versions() {
    Function<Health, String> version =
        member -> Objects.requireNonNullElse(member.sampoVersion(), "0.2.0");
    var withoutReports =
        links.silent().entrySet().stream()
            .filter(member -> member.getValue().kind() == Silence.Kind.NO_REPORTS)
            .map(member -> ", " + member.getKey() + ": 0.1.0, unless sampo.dashboard is off")
            .collect(Collectors.joining());
    if (values(version).size() > 1 || (!answers.isEmpty() && !withoutReports.isEmpty())) {
      add(
          "versions-differ",
          info,
          "",
          "The members run different releases: %s%s. Finish the upgrade."
              .formatted(by(version), withoutReports));
    }
  }

  private void settings() {
    members()
        .flatMap(member -> member.settings().keySet().stream())
        .distinct()
        .filter(name -> values(member -> setting(member, name)).size() > 1)
        .forEach(name ->
            add(
                "settings-differ",
                warning,
                "",
                "--%s differs: %s. What clients see then depends on who leads."
                    .formatted(name, by(member -> setting(member, name)))));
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
        .forEach(member ->
            names
                .computeIfAbsent(value.apply(member), _ -> new ArrayList<>())
                .add(member.member()));
    return names.entrySet().stream()
        .map(each -> String.join(" and ", each.getValue()) + ": " + each.getKey())
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
