package sampo.monitoring.insight;

import static sampo.monitoring.insight.Finding.Severity.critical;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.raft.HistoryFence;
import sampo.remedy.Remedy;
import sampo.remedy.Setting;

/// Finds two clusters, or two histories with one cluster id, among members and endpoints.
///
/// Members of 0.4.0 and earlier report no timeline, so a split among them shows only if they have
/// different leaders. An etcd, and an endpoint that rejects the user, are compared only by their
/// cluster id.
///
/// @param members the reports of the members that the first endpoint lists
record Splits(List<Health> members, List<Contact> contacts) {

  static final String CLUSTERS = "clusters-differ";
  static final String HISTORIES = "histories-differ";

  static final String REMEDY =
      "Each side may have writes that the other lacks, so delete nothing. Stop the clients, save a"
          + " backup of each side, and choose the one that goes on. Then stop the members of the"
          + " other side, move their data directories aside, and start them with "
          + HistoryFence.REJOIN_FLAGS
          + ": see \"There are two histories\" in disasters.md.";

  private static final String SAVE_AT =
      " To save the other side, run `ETCDCTL_ENDPOINTS=%s sampo snapshot save --allow-stale"
          + " other.db`.";

  /// A report, and the endpoint at which it was given; empty for one that a member has relayed.
  private record Side(String endpoint, Health health) {

    long revision() {
      return health.data() == null ? 0 : health.data().revision();
    }

    String describe() {
      var data = health.data();
      var label = health.member() + (endpoint.isEmpty() ? "" : " at " + endpoint);
      return data == null
          ? label
          : "%s (%srevision %d)"
              .formatted(
                  label,
                  data.timeline().isEmpty() ? "" : "timeline " + data.timeline() + ", ",
                  data.revision());
    }
  }

  List<Finding> findings() {
    var sides = sides();
    return Stream.concat(clusters(sides).stream(), histories(sides).stream())
        .map(finding -> withCommands(finding, sides))
        .toList();
  }

  /// The commands that save the other side and give it up stand in the text, because the choice is
  /// the operator's.
  private Finding withCommands(Finding finding, List<Side> sides) {
    Side kept = sides.stream().max(Comparator.comparingLong(Side::revision)).orElse(null);
    var others =
        sides.stream()
            .filter(side -> kept != null && isOtherSide(kept.health, side.health))
            .sorted(Comparator.comparingLong(Side::revision).reversed())
            .toList();
    if (kept == null || others.isEmpty()) {
      return finding;
    }
    String save =
        others.stream()
            .filter(side -> !side.endpoint.isEmpty())
            .findFirst()
            .map(side -> SAVE_AT.formatted(MemberSite.word(side.endpoint)))
            .orElse("");
    String keep = new Links(List.of(kept.health), Map.of()).sentence(keepSide(kept, others, sides));
    return finding.with(finding.severity(), finding.text() + save + keep);
  }

  private static Remedy keepSide(Side kept, List<Side> others, List<Side> all) {
    var names = new TreeMap<String, String>();
    var emptied = new TreeSet<String>();
    for (Side side : all) {
      var url = side.health.peerUrl(side.health.id());
      if (url.isPresent()
          && (side.equals(kept) || !url.equals(kept.health.peerUrl(kept.health.id())))) {
        names.put(url.get().text(), side.health.member());
        if (others.contains(side)) {
          emptied.add(url.get().address());
        }
      }
    }
    return Remedy.keepSide(kept.health.member(), emptied, Setting.members(names));
  }

  /// A sentence with the command for a member that has no leader, and that those with one do not
  /// list; else empty.
  static String wayBack(Health outsider, Links others) {
    var url = outsider.peerUrl(outsider.id());
    if (url.isEmpty()
        || outsider.leader() != null
        || others.members().stream().allMatch(member -> member.leader() == null)) {
      return "";
    }
    var names = new TreeMap<>(Map.of(url.get().text(), outsider.member()));
    for (Health member : others.members()) {
      member.peerUrl(member.id()).ifPresent(its -> names.put(its.text(), member.member()));
    }
    return others.sentence(Remedy.rejoin(url.get().address(), Setting.members(names)));
  }

  private static boolean isOtherSide(Health one, Health other) {
    return !one.cluster().equals(other.cluster()) || conflict(one, other);
  }

  /// Each process once. Two can have one name and one id, as those with default flags do.
  private List<Side> sides() {
    var sides = new ArrayList<Side>();
    for (var contact : contacts) {
      if (contact instanceof Contact.Reporting(var endpoint, var health)) {
        sides.add(new Side(endpoint, health));
      }
    }
    for (var member : members) {
      if (sides.stream().noneMatch(side -> isSame(side.health, member))) {
        sides.add(new Side("", member));
      }
    }
    return sides;
  }

  private static boolean isSame(Health one, Health other) {
    return one.id().equals(other.id())
        && one.cluster().equals(other.cluster())
        && !conflict(one, other);
  }

  private Optional<Finding> clusters(List<Side> sides) {
    var clusters = new TreeMap<String, List<String>>();
    for (var side : sides) {
      clusters.computeIfAbsent(side.health.cluster(), _ -> new ArrayList<>()).add(side.describe());
    }
    for (var contact : contacts) {
      if (contact instanceof Contact.Silent one && !one.cluster().isEmpty()) {
        clusters.computeIfAbsent(one.cluster(), _ -> new ArrayList<>()).add(one.endpoint());
      }
    }
    if (clusters.size() < 2) {
      return Optional.empty();
    }
    var named =
        clusters.entrySet().stream()
            .map(each -> String.join(" and ", each.getValue()) + ": " + each.getKey())
            .sorted();
    var text =
        "The endpoints belong to different clusters: %s. If that is intended, give the endpoints of"
            + " only one. Otherwise the cluster has split. %s";
    return Optional.of(
        new Finding(
            CLUSTERS,
            critical,
            "",
            text.formatted(named.collect(Collectors.joining(", ")), REMEDY)));
  }

  /// Names the member with the most conflicts, and those that it differs from.
  private static Optional<Finding> histories(List<Side> sides) {
    var text = "One cluster id has different histories: the data of %s are not those of %s. %s";
    return sides.stream()
        .map(side -> Map.entry(side, opponents(side.health, sides)))
        .filter(each -> !each.getValue().isEmpty())
        .max(Comparator.comparingInt(each -> each.getValue().size()))
        .map(most ->
            text.formatted(most.getKey().describe(), String.join(" and ", most.getValue()), REMEDY))
        .map(full -> new Finding(HISTORIES, critical, "", full));
  }

  private static List<String> opponents(Health member, List<Side> sides) {
    var near =
        sides.stream().filter(side -> side.health.cluster().equals(member.cluster())).toList();
    var reporting = near.stream().filter(side -> conflict(member, side.health)).map(Side::describe);
    var silent =
        diverged(member).stream()
            .filter(id -> near.stream().noneMatch(side -> side.health.id().equals(id)))
            .map(new Links(List.of(member), Map.of())::name);
    return Stream.concat(reporting, silent).sorted().toList();
  }

  private static List<String> diverged(Health member) {
    var data = member.data();
    return data == null ? List.of() : data.diverged();
  }

  private static boolean conflict(Health one, Health other) {
    return excludes(one, other) || excludes(other, one) || lineagesDiffer(one, other);
  }

  /// One history has one leader in a term, and no leader among its former members.
  private static boolean excludes(Health one, Health other) {
    return diverged(one).contains(other.id())
        || (haveOtherLeaders(one, other)
            && (one.term() == other.term()
                || (!one.members().containsKey(other.id())
                    && !one.members().containsKey(other.leader()))));
  }

  private static boolean haveOtherLeaders(Health one, Health other) {
    return one.leader() != null
        && other.leader() != null
        && !Objects.equals(one.leader(), other.leader());
  }

  private static boolean lineagesDiffer(Health one, Health other) {
    var own = one.data();
    var theirs = other.data();
    if (own == null || theirs == null) {
      return false;
    }
    // A member that has run an older release in between has an epoch of its own. So only those of
    // a copy of the member, or of another leader's follower, prove a fork.
    return own.hasOtherTimeline(theirs)
        ? !mayReplay(one, own, other, theirs) && !mayReplay(other, theirs, one, own)
        : own.hasForkedFrom(theirs)
            && (one.id().equals(other.id()) || haveOtherLeaders(one, other));
  }

  /// Whether a member may still apply the entries from before the other's continuation.
  private static boolean mayReplay(
      Health one, DataIdentity own, Health other, DataIdentity theirs) {
    boolean follows = one.leader() != null && Objects.equals(one.leader(), other.leader());
    return !one.id().equals(other.id())
        && one.appliedIndex() < other.appliedIndex()
        && (follows ? !theirs.origins().isEmpty() : theirs.origins().contains(own.timeline()));
  }
}
