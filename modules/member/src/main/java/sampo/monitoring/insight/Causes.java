package sampo.monitoring.insight;

import static sampo.monitoring.insight.Finding.Severity.critical;
import static sampo.monitoring.insight.Finding.Severity.info;
import static sampo.monitoring.insight.Finding.Severity.warning;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import sampo.monitoring.insight.Finding.Severity;

/// The causes among findings. The rules use ids, so they also hold for those of other releases.
final class Causes {

  /// @param least the least severity at which the cause has these effects
  /// @param isLocal whether only the member with the cause has them
  private record Rule(String cause, Severity least, boolean isLocal, Set<String> effects) {

    boolean explains(Finding one, Finding effect) {
      return one.id().equals(cause)
          && one.severity().compareTo(least) <= 0
          && effects.contains(effect.id())
          && (!isLocal || one.member().equals(effect.member()));
    }
  }

  /// The findings of a member that takes no part in the cluster.
  private static final Set<String> LEFT_OUT =
      Set.of("no-leader", "behind", "lag", "archive-lag", "delayed-client");

  /// The findings whose remedies would mislead while there are two clusters or histories.
  private static final Set<String> OF_SPLIT =
      Set.of(
          "member-locked-out",
          "link-down",
          "behind",
          "settings-differ",
          "members-differ",
          "leaders-differ",
          "no-spare-member",
          "single-member");

  /// Each cause comes before its effects. This is also the order of findings of one severity.
  private static final List<Rule> RULES =
      List.of(
          new Rule(Splits.CLUSTERS, critical, false, OF_SPLIT),
          new Rule(Splits.HISTORIES, critical, false, OF_SPLIT),
          new Rule("empty-cluster", critical, false, Set.of("archive-gap", "archive-lag")),
          new Rule("corrupt", critical, true, Set.of("archive-lag", "old-backup")),
          new Rule("disk-full", critical, true, Set.of("disk-error", "slow-disk", "audit-lost")),
          new Rule("disk-full", critical, true, Set.of("archive-lag", "old-backup")),
          new Rule("disk-error", critical, true, LEFT_OUT),
          new Rule("slow-disk", critical, true, LEFT_OUT),
          new Rule("lost-data", warning, true, LEFT_OUT),
          new Rule("peer-secrets-differ", critical, true, LEFT_OUT),
          new Rule(Finding.WAITS, warning, true, Set.of()),
          new Rule("member-down", warning, true, Set.of()),
          new Rule("member-locked-out", warning, true, LEFT_OUT),
          new Rule("link-down", warning, true, LEFT_OUT),
          new Rule("no-leader", info, true, Set.of("behind", "archive-lag", "delayed-client")),
          new Rule("index-memory", critical, false, Set.of("no-space")),
          new Rule("no-space", critical, false, Set.of("space")),
          new Rule("runaway-prefix", critical, false, Set.of("space")),
          new Rule("no-leader", info, true, Set.of("backup-missing", "backup-unverified")),
          new Rule("backup-missing", warning, true, Set.of("backup-unverified", "auto-restore")),
          new Rule("backup-unknown", warning, true, Set.of("backup-unverified")),
          new Rule("archive-gap", warning, true, Set.of("old-backup", "backup-unverified")),
          new Rule("archive-lag", warning, true, Set.of("old-backup", "backup-unverified")),
          new Rule("behind", info, true, Set.of("lag", "archive-lag")));

  /// The effects of a disk that is slow, but works.
  private static final Rule SLOWNESS =
      new Rule("slow-disk", warning, true, Set.of("behind", "lag", "delayed-client"));

  /// The findings about the data, which every member has.
  private static final Set<String> SHARED =
      Set.of(
          "empty-cluster",
          "no-space",
          "space",
          "corrupt",
          "fenced",
          "alarm",
          "growing-prefix",
          "recovered",
          "entry-rejected");

  private static final List<String> ORDER = RULES.stream().map(Rule::cause).toList();

  private Causes() {}

  /// The findings that no other one explains, each once, those that need action first.
  static List<Finding> among(List<Finding> findings) {
    var distinct = new LinkedHashMap<Object, Finding>();
    for (var one : findings) {
      if (findings.stream().noneMatch(other -> explains(other, one))) {
        // The members differ a little in their numbers, which follow the name of a prefix.
        var subject =
            one.id().equals("growing-prefix") ? one.text().replaceFirst(":[^:]*$", "") : "";
        var key = SHARED.contains(one.id()) ? List.of(one.id(), subject) : one;
        distinct.merge(key, one, Causes::ofCluster);
      }
    }
    var causes = new ArrayList<>(distinct.values());
    causes.sort(
        Comparator.comparing(Finding::severity)
            .thenComparingInt(
                one -> ORDER.contains(one.id()) ? ORDER.indexOf(one.id()) : ORDER.size())
            .thenComparing(Finding::member));
    return causes;
  }

  private static boolean explains(Finding cause, Finding effect) {
    return SLOWNESS.explains(cause, effect)
        || RULES.stream().anyMatch(rule -> rule.explains(cause, effect));
  }

  private static Finding ofCluster(Finding one, Finding other) {
    var worse = one.severity().compareTo(other.severity()) <= 0 ? one : other;
    return new Finding(worse.id(), worse.severity(), "", worse.text(), worse.command());
  }
}
