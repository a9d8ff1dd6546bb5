package sampo.monitoring.insight;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import sampo.config.HttpUrl;
import sampo.remedy.Remedy;
import sampo.remedy.Supervisor;

/// The connections between the members, by their reports. A report names only the voters that its
/// member does not hear.
///
/// @param members the reports
/// @param silent the members without a report, by their names
record Links(List<Health> members, Map<String, Silence> silent) {

  /// The name of the member with an id; the id if no report has its name.
  String name(String id) {
    return Stream.concat(
            members.stream().filter(member -> member.id().equals(id)).map(Health::member),
            members.stream().map(member -> member.members().getOrDefault(id, "")))
        .filter(name -> !name.isEmpty())
        .findFirst()
        .orElse(id);
  }

  /// The address of the peer URL of the member with an id, if any report has it.
  Optional<String> address(String id) {
    return members.stream()
        .flatMap(member -> member.peerUrl(id).stream())
        .map(HttpUrl::address)
        .findFirst();
  }

  /// The way in which the members are run, as those that report tell it.
  Supervisor supervisor() {
    return members.stream()
        .map(Health::machine)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(MemberSite.UNKNOWN)
        .supervisor();
  }

  /// A sentence to append to a finding, with the command of a remedy; empty without one.
  String sentence(Remedy remedy) {
    String command = supervisor().command(remedy);
    return command.isEmpty() ? "" : " %s, run `%s`.".formatted(remedy.purpose(), command);
  }

  /// Whether a member should hear another one, and does not. Connections take some seconds to open
  /// after a start.
  boolean misses(Health member, String id) {
    boolean isEarly =
        member.hasJustStarted()
            || members.stream().anyMatch(other -> other.id().equals(id) && other.hasJustStarted());
    return failsHandshake(member, id) || (member.silent().contains(id) && !isEarly);
  }

  private static boolean failsHandshake(Health member, String id) {
    var setup = member.setup();
    return setup != null && setup.failedHandshakes().contains(id);
  }

  /// Whether some member has heard from a silent one in the last seconds.
  boolean isHeard(Silence one) {
    return !one.hasNoMember()
        && members.stream()
            .anyMatch(member ->
                member.voters().contains(one.id()) && !member.silent().contains(one.id()));
  }

  /// Whether some member rejects the one with an id for its history.
  boolean hasDiverged(String id) {
    return members.stream()
        .map(Health::data)
        .anyMatch(data -> data != null && data.diverged().contains(id));
  }

  /// Whether there is a sign that a silent member runs.
  boolean runs(Silence one) {
    return switch (one.kind()) {
      case REJECTS, NO_REPORTS, OTHER_CLUSTER -> true;
      case NOT_RUNNING, WAITS -> false;
      case NO_RESPONSE ->
          isHeard(one) || members.stream().anyMatch(member -> failsHandshake(member, one.id()));
    };
  }

  /// Whether a silent member runs, and all that report miss it.
  boolean isLockedOut(Silence one) {
    return runs(one) && members.stream().allMatch(member -> misses(member, one.id()));
  }

  /// Whether a member has no working link to another one that reports. Of only two members, that is
  /// the one without a leader.
  boolean isLockedOut(Health member) {
    var others = members.stream().filter(other -> !other.equals(member)).toList();
    boolean isMinority =
        others.size() > 1
            || (member.leader() == null
                && others.stream().anyMatch(other -> other.leader() != null));
    return isMinority
        && others.stream()
            .allMatch(other -> misses(other, member.id()) || misses(member, other.id()));
  }
}
