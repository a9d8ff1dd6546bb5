package sampo.remedy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import sampo.config.Survivor;

/// One way out of a wait or an outage. Its sentence and its command both come from its steps.
///
/// @param purpose when to run it, or what it does, as the beginning of a sentence: "If they are
///   gone for good". It says so if writes are given up
public record Remedy(String purpose, List<Step> steps) {

  /// Ends a split whose sides cannot be compared.
  public static final Remedy CHOOSE_SIDE =
      byHand(
          "To give up the writes of the wrong side", "stop its members and move their data aside");

  /// A member with data, as far as its responses show them.
  ///
  /// @param progress its revision, or another number that orders the states of its cluster
  /// @param canLead whether it is known to have its log and its store
  public record Holder(
      String name, String address, long clusterId, long progress, boolean canLead) {}

  /// Steps without members are left out.
  public static Remedy of(String purpose, Step... steps) {
    var all = new ArrayList<>(List.of(steps));
    all.removeIf(each -> each instanceof Step.Restart restart && restart.members().isEmpty());
    return new Remedy(purpose, List.copyOf(all));
  }

  /// @param action see [Step.ByHand]
  public static Remedy byHand(String purpose, String action) {
    return of(purpose, new Step.ByHand(action));
  }

  /// A sentence without its period.
  String prose() {
    return purpose + ", " + steps.stream().map(Step::prose).collect(Collectors.joining(", and "));
  }

  public static Remedy start(Collection<String> members) {
    return of("To bring them back", new Step.Start(List.copyOf(members)));
  }

  /// Lets the cluster with the newest data continue. The members choose the newest state among
  /// themselves, so any one that can lead may be named.
  ///
  /// @param holders not empty
  /// @param members all that are known, with the holders
  public static Remedy continuation(Collection<Holder> holders, Collection<String> members) {
    var byProgress = Comparator.comparingLong(Holder::progress);
    long cluster = Collections.max(holders, byProgress).clusterId();
    Holder named =
        holders.stream()
            .filter(each -> each.clusterId == cluster)
            .max(Comparator.comparing(Holder::canLead).thenComparing(byProgress))
            .orElseThrow();
    var foreign =
        holders.stream().filter(each -> each.clusterId != cluster).map(Holder::address).toList();
    // A machine that is gone delays only the ones after it.
    var own = new ArrayList<>(members);
    own.removeAll(foreign);
    own.sort(
        Comparator.comparing(
            address -> holders.stream().noneMatch(each -> each.address.equals(address))));
    return of(
        "If too few members have their data (\"Most members are lost\" in the manual), to continue"
            + " from the newest that is left"
            + (foreign.isEmpty() ? "" : " and give up the other cluster at " + foreign),
        Step.empty(foreign),
        Step.restart(own, new Setting.ContinueFrom(new Survivor(named.name, cluster))));
  }

  /// Ends a split in favour of the side with the highest revision.
  ///
  /// @param others the members of all other sides
  public static Remedy keepSide(String kept, Collection<String> others, Setting members) {
    return of(
        ("If they should be one cluster, to keep the side of %s, which has the highest revision,"
                + " and give up the other's writes")
            .formatted(kept),
        Step.empty(others, members));
  }

  /// Lets a member that its peers reject begin without data.
  ///
  /// @param members none if its own `--initial-cluster` names another member
  public static Remedy rejoin(String member, Setting... members) {
    return of(
        "If the other members have a leader and the right data, to give up its own and join them",
        Step.empty(List.of(member), members));
  }
}
