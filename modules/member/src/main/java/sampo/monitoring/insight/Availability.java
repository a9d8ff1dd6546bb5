package sampo.monitoring.insight;

import static sampo.monitoring.insight.Finding.Severity.critical;
import static sampo.monitoring.insight.Finding.Severity.info;
import static sampo.monitoring.insight.Finding.Severity.warning;
import static sampo.monitoring.insight.Finding.WAITS;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.monitoring.insight.Silence.Kind;
import sampo.remedy.Remedy;

/// Finds the members that take no part in the cluster, and what that means for the quorum.
///
/// 1. Each member that is down, locked out or without a link gets one finding.
/// 2. The effect on the quorum is a sentence of the first such finding, and no finding of its own.
/// 3. That sentence points to the recovery from a lost quorum, which discards data, only if the
///    reports show that no member can have a leader.
final class Availability {

  private static final String SECRETS = "peer-secrets-differ";
  private static final String NO_LEADER = "no-leader";
  private static final String LINK_DOWN = "link-down";

  /// The findings that say why a member takes no part.
  private static final Set<String> REASONS =
      Set.of(Splits.CLUSTERS, WAITS, "lost-data", SECRETS, "member-down", "member-locked-out");

  private static final Set<String> OF_DISK = Set.of("disk-full", "disk-error", "slow-disk");

  private static final Pattern ID = Pattern.compile("\\b[0-9a-f]{8,16}\\b");

  private final Links links;
  private final List<Finding> findings;
  private final List<String> voters;
  private final int quorum;
  private final boolean hasLeader;

  /// The ids of the members that take no part.
  private final Set<String> failing = new HashSet<>();

  private Availability(Links links, List<Finding> known) {
    this.links = links;
    this.findings = new ArrayList<>(known);
    this.voters =
        links.members().stream()
            .max(Comparator.comparingLong(Health::commitIndex))
            .map(Health::voters)
            .orElse(List.of());
    this.quorum = voters.size() / 2 + 1;
    this.hasLeader = links.members().stream().anyMatch(member -> member.leader() != null);
  }

  /// The causes among the findings about availability and the known ones, in their order.
  static List<Finding> causes(Links links, List<Finding> known) {
    var cluster = new Availability(links, known);
    links.silent().values().forEach(cluster::silent);
    links.members().forEach(cluster::reporting);
    links.members().forEach(cluster::linksOf);
    return cluster.withEffect(Causes.among(cluster.findings));
  }

  private void add(String id, Finding.Severity severity, String member, String text) {
    findings.add(new Finding(id, severity, links.name(member), text));
  }

  /// The text is quoted, because the process that has sent it is no member yet.
  static Finding waits(Silence one, Finding.Severity severity, String member) {
    var text = "It runs, and says that it " + one.reason().replaceFirst("\\.?$", ".");
    return new Finding(WAITS, severity, member, text, one.command());
  }

  private boolean isSplit() {
    return findings.stream()
        .map(Finding::id)
        .anyMatch(Set.of(Splits.CLUSTERS, Splits.HISTORIES)::contains);
  }

  private void silent(Silence one) {
    var id = one.id();
    if (one.kind() == Kind.WAITS) {
      failing.add(id);

      findings.add(waits(one, isNew(id) ? info : warning, links.name(id)));
    } else if (links.hasDiverged(id)) {
      failing.add(id);
    } else if (one.kind() == Kind.OTHER_CLUSTER && !links.isHeard(one)) {
      failing.add(id);
      var remedy = isSplit() ? "" : " " + Splits.REMEDY;
      add(
          Splits.CLUSTERS,
          critical,
          id,
          "Another cluster has its URL: " + one.reason() + "." + remedy);
    } else if (links.isLockedOut(one)) {
      lockedOut(id);
    } else if (one.kind() == Kind.REJECTS) {
      var text = "It runs, but rejects the request: " + one.reason() + ". Look at its log.";
      add("member-down", warning, id, text);
    } else if (links.runs(one)) {
      boolean isExplained = links.members().stream().anyMatch(member -> links.misses(member, id));
      if (one.kind() != Kind.NO_REPORTS && !isExplained) {
        var text = "Its state is unknown: other members hear it, but there is no report: %s.";
        add("member-down", warning, id, text.formatted(one.reason()) + " Look at its log.");
      }
    } else if (isNew(id)) {
      addStopped(
          "member-not-started", info, id, "It was added, and has not started yet. Start it.");
    } else {
      failing.add(id);
      var advice =
          one.kind() == Kind.NOT_RUNNING
              ? "Start it. If it ends again or waits, its log says why."
              : "Start it. If it runs, look at its log, and at the network between the peer URLs.";
      addStopped("member-down", warning, id, "It does not answer: " + one.reason() + ". " + advice);
    }
  }

  /// A removal needs a leader. It names the id, which no later member has.
  private void addStopped(String id, Finding.Severity severity, String member, String text) {
    var start =
        links
            .address(member)
            .map(at -> links.supervisor().offer(Remedy.start(List.of(at))))
            .orElse("");
    var gone =
        " If it is gone for good, run `sampo member remove %s`.".formatted(MemberSite.word(member));
    findings.add(
        new Finding(id, severity, links.name(member), text + (hasLeader ? gone : ""), start));
  }

  private boolean isNew(String id) {
    return !voters.contains(id) && links.name(id).equals(id);
  }

  private void reporting(Health member) {
    if (member.cannotVote()) {
      failing.add(member.id());
    }
    if (links.isLockedOut(member)) {
      lockedOut(member.id());
    }
    findings.replaceAll(one ->
        one.id().equals(NO_LEADER) && one.member().equals(member.member())
            ? withoutLeader(member, one)
            : one);
    if (awaitsRemovedPeer(member)) {
      var wayBack = links.address(member.id()).map(Remedy::rejoin).map(links::sentence).orElse("");
      findings.replaceAll(one ->
          one.id().equals("lost-data") && one.member().equals(member.member())
              ? one.with(
                  one.severity(),
                  one.text() + " It waits for a member that was removed since." + wayBack)
              : one);
    }
  }

  /// A member without data waits for all those that the cluster had when it joined.
  private boolean awaitsRemovedPeer(Health member) {
    return member.hasLostData()
        && links.members().stream()
            .filter(other -> other.id().equals(other.leader()))
            .anyMatch(leader -> !leader.members().keySet().containsAll(member.members().keySet()));
  }

  /// The finding of a member has the ids of others, and speaks for the whole cluster.
  private Finding withoutLeader(Health member, Finding own) {
    if (!hasLeader) {
      var named =
          ID.matcher(own.text()).replaceAll(id -> Matcher.quoteReplacement(links.name(id.group())));
      return own.with(critical, named);
    }
    return member.hasJustStarted()
        ? own.with(info, "It has just started, and does not know the leader yet.")
        : own.with(
            critical,
            "It has no leader, although other members have one, so its clients cannot write. Look"
                + " at its log.");
  }

  private void lockedOut(String id) {
    failing.add(id);
    var secrets = findings.stream().filter(one -> one.id().equals(SECRETS)).findFirst();
    if (secrets.isPresent()) {
      var text = secrets.get().text();
      findings.removeIf(one -> one.id().equals(SECRETS) && one.member().isEmpty());
      add(
          SECRETS,
          critical,
          id,
          secrets.get().member().isEmpty() ? "It is locked out. " + text : text);
    } else {
      add(
          "member-locked-out",
          warning,
          id,
          "It runs, but the other members that respond cannot connect to it. Do not replace it:"
              + " give all members the same peer secret, or certificates of the same CA, or repair"
              + " the network between their peer URLs. Their logs name the cause.");
    }
  }

  /// A link that is down in both directions is reported once: at the member that has lost its
  /// leader by it, or else at the first one.
  private void linksOf(Health member) {
    for (var id : member.silent()) {
      var other = links.members().stream().filter(one -> one.id().equals(id)).findFirst();
      boolean runs =
          other.isPresent()
              || links.silent().values().stream()
                  .anyMatch(one -> one.id().equals(id) && links.runs(one));
      boolean isReportedThere =
          other
              .filter(one -> links.misses(one, member.id()) && comesFirst(one, member))
              .isPresent();
      if (runs
          && links.misses(member, id)
          && !isReportedThere
          && !failing.contains(id)
          && !failing.contains(member.id())) {
        add(
            LINK_DOWN,
            warning,
            member.id(),
            "It does not hear %s, which runs. Look at the network and the certificates between"
                    .formatted(links.name(id))
                + " their peer URLs.");
      }
    }
  }

  private static boolean comesFirst(Health one, Health other) {
    return Comparator.comparing((Health member) -> member.leader() != null)
            .thenComparing(Health::member)
            .compare(one, other)
        < 0;
  }

  private List<Finding> withEffect(List<Finding> causes) {
    var names = failing.stream().filter(voters::contains).map(links::name).toList();
    int up = voters.size() - names.size();
    var reasons =
        causes.stream()
            .filter(one ->
                (isReason(one) && names.contains(one.member()))
                    || (!hasLeader && one.id().equals(LINK_DOWN)))
            .toList();
    var effect = hasLeader ? withLeader(up) : withoutLeader(up);
    var all = new ArrayList<>(causes);
    if (!hasLeader) {
      boolean isExplained =
          (up < quorum && !reasons.isEmpty())
              || reasons.stream().anyMatch(one -> one.id().equals(LINK_DOWN));
      var kept = all.stream().filter(one -> one.id().equals(NO_LEADER)).findFirst();
      all.removeIf(one -> one.id().equals(NO_LEADER));
      kept.filter(_ -> !isExplained).ifPresent(all::add);
    }
    for (var one : reasons) {
      var text = one.equals(reasons.getFirst()) ? (one.text() + " " + effect).strip() : one.text();
      var told = one.with(hasLeader ? one.severity() : critical, text);
      all.set(all.indexOf(one), one.equals(reasons.getFirst()) ? withCommand(told, up) : told);
    }
    if (reasons.isEmpty() && hasLeader && !effect.isEmpty()) {
      all.add(new Finding("no-spare-member", warning, "", effect));
    }
    return Causes.among(all);
  }

  /// A member that waits cannot tell whether the other silent ones wait too, or are only stopped.
  /// If the quorum is lost and all of them wait, the continuation leaves no data behind.
  private Finding withCommand(Finding first, int up) {
    boolean lacksOne =
        first.id().equals(WAITS)
            && links.silent().values().stream()
                .allMatch(one -> one.kind() == Kind.WAITS && one.command().isEmpty());
    String command =
        continuation()
            .filter(_ -> lacksOne && !isSplit() && isQuorumLost(up))
            .map(links.supervisor()::offer)
            .orElse("");
    String purpose = " All others wait, so the command below continues from the newest data.";
    return command.isEmpty()
        ? first
        : new Finding(WAITS, first.severity(), first.member(), first.text() + purpose, command);
  }

  /// A disk that is only slow, or almost full, keeps no member from taking part.
  private static boolean isReason(Finding one) {
    return REASONS.contains(one.id()) || (OF_DISK.contains(one.id()) && one.severity() == critical);
  }

  private String withLeader(int up) {
    if (voters.size() <= 1 || up > quorum) {
      return "";
    }
    return up == quorum
        ? "One more loss stops the cluster: %d of %d voters answer, and writes need %d."
            .formatted(up, voters.size(), quorum)
        : "A member still has a leader, so it is unknown whether the quorum is lost. Run sampo"
            + " doctor again.";
  }

  /// The recovery from a lost quorum. A member that waits names its own remedy, and after a split
  /// the operator must choose a side first.
  private String recovery() {
    if (isSplit() || links.silent().values().stream().anyMatch(one -> one.kind() == Kind.WAITS)) {
      return "";
    }
    var newest =
        links.members().stream()
            .filter(one -> one.hasLostData() || !isBlank(one))
            .max(
                Comparator.comparing((Health one) -> !one.hasLostData())
                    .thenComparingLong(Health::commitIndex));
    if (newest.isEmpty()) {
      return "";
    }
    var manual =
        " If too few can be started with their data, follow \"Most members are lost\" in"
            + " disasters.md, for the cluster %1$s.";
    var flags =
        " Restart those that have data with"
            + " --initial-cluster-state=auto --continue-from=%2$s@%1$s (Helm:"
            + " recovery.continueFrom; with a configuration file: SAMPO_INITIAL_CLUSTER_STATE and"
            + " SAMPO_CONTINUE_FROM), and start the others empty with"
            + " --initial-cluster-state=auto.";
    var survivor = newest.get();
    String command = continuation().map(links.supervisor()::command).orElse("");
    return (manual + (command.isEmpty() ? flags : ""))
            .formatted(survivor.cluster(), survivor.hasLostData() ? "NAME" : survivor.member())
        + (command.isEmpty()
            ? ""
            : " To continue from the newest state, run `%s`.".formatted(command));
  }

  /// Lets the members with data continue; empty if the reports do not tell how.
  private Optional<Remedy> continuation() {
    var holders = new ArrayList<Remedy.Holder>();
    for (Health one : links.members()) {
      links
          .address(one.id())
          .map(address ->
              new Remedy.Holder(
                  one.member(),
                  address,
                  Long.parseUnsignedLong(one.cluster(), 16),
                  one.commitIndex(),
                  !one.hasLostData()))
          .ifPresent(holders::add);
    }
    var all =
        Stream.concat(
                links.members().stream().map(Health::id),
                links.silent().values().stream().map(Silence::id))
            .flatMap(id -> links.address(id).stream())
            .toList();
    return holders.isEmpty() || links.members().stream().allMatch(Availability::isBlank)
        ? Optional.empty()
        : Optional.of(Remedy.continuation(holders, all));
  }

  /// Such a member has nothing to continue from, and its cluster id may not be that of the data.
  private static boolean isBlank(Health member) {
    return member.term() == 0 && member.commitIndex() == 0;
  }

  /// Each text has the id of the finding that it replaces, which scripts search for.
  private String withoutLeader(int up) {
    var silent = silentVoters();
    if (mayHaveLeader(silent)) {
      return ("No member that responds has a leader (no-leader). It is unknown whether %s are down,"
              + " or are cut off and have one: run sampo doctor at each of them.")
          .formatted(
              silent.stream()
                  .map(one -> links.name(one.id()))
                  .sorted()
                  .collect(Collectors.joining(" and ")));
    }
    if (up >= quorum) {
      return "No member has a leader (no-leader).";
    }
    return "No member has a leader (no-leader): %d of %d voters can vote, and writes need %d."
            .formatted(up, voters.size(), quorum)
        + (isQuorumLost(up) ? recovery() : "");
  }

  private List<Silence> silentVoters() {
    return links.silent().values().stream().filter(one -> voters.contains(one.id())).toList();
  }

  private boolean mayHaveLeader(List<Silence> silent) {
    return silent.stream().filter(one -> !one.hasNoMember()).count() >= quorum;
  }

  /// Whether the reports show that no member can have a leader.
  private boolean isQuorumLost(int up) {
    var silent = silentVoters();
    long gone =
        silent.stream().filter(one -> !links.runs(one)).count()
            + links.members().stream()
                .filter(member -> member.hasLostData() && voters.contains(member.id()))
                .count();
    return !hasLeader && up < quorum && !mayHaveLeader(silent) && voters.size() - gone < quorum;
  }
}
