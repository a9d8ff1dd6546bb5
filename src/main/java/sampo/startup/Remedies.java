package sampo.startup;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.config.HttpUrl;
import sampo.config.RestoreSettings;
import sampo.config.Survivor;
import sampo.remedy.Remedy;
import sampo.remedy.Setting;
import sampo.remedy.Step;
import sampo.startup.Standing.Serving;

/// The remedies for each [Decision.Cause], from the evidence of the member that waits.
///
/// The first one gives up no write if any does so. A second one is for the case that the first is
/// impossible, as when a machine is gone. None lets a removed member vote again unless it says so.
final class Remedies {

  private static final String GONE = "If they are gone for good";

  private final Evidence evidence;
  private final StartupFlags flags;
  private final List<StartupReport> reports;
  private final Map<String, Serving> running;

  Remedies(Evidence evidence) {
    this.evidence = evidence;
    this.flags = evidence.flags();
    this.reports = evidence.reports();
    this.running = evidence.peers(Serving.class);
  }

  /// @param members see [Decision.Wait#members]
  List<Remedy> of(Decision.Cause cause, List<String> members) {
    Stream<Remedy> all =
        switch (cause) {
          case OTHERS -> Stream.of();
          case REMOVED -> removed();
          case NOT_ADDED ->
              Stream.of(
                  evidence.disk() == Disk.Vacant.REJECTED
                      ? Remedy.of("To join them", Step.restart(self()))
                      : add("To add it"));
          case INITIAL_CLUSTER -> Stream.of(sameMembers());
          case SILENT -> members.isEmpty() ? Stream.of(showLog(flags.address())) : silent(members);
          case NO_LEADER, SURVIVOR -> lostQuorum(cause).filter(_ -> canCompare());
          case OTHER_CLUSTER -> Stream.of(oneCluster()).filter(_ -> canCompare());
          case LOCATION ->
              Stream.concat(Stream.of(showLog(members.getFirst())), despiteLocation(members));
          case OTHER_INSTALLATION -> otherInstallation(members);
          case AMBIGUOUS -> ambiguous(members.getFirst());
          case RECOVERY_FLAGS -> Stream.of(recoveryFlags(members));
          case LOSS -> loss(members.getFirst());
        };
    return all.filter(each -> !each.steps().isEmpty()).toList();
  }

  // -- the members

  private List<String> self() {
    return List.of(flags.address());
  }

  private List<String> those(Predicate<StartupReport> wanted) {
    return reports.stream().filter(wanted).map(StartupReport::address).toList();
  }

  /// The processes that wait with this one, and this one, unless they were removed.
  private List<String> waiting() {
    return those(each -> !each.isRemoved());
  }

  private static boolean hasLocation(StartupReport member) {
    return !member.backups().location().isEmpty();
  }

  private Optional<StartupReport> reportAt(String address) {
    return reports.stream().filter(each -> each.address().equals(address)).findFirst();
  }

  /// The `--initial-cluster` of some members that wait.
  private Setting list(Collection<String> addresses) {
    return Setting.members(names(addresses));
  }

  private Map<String, String> names(Collection<String> addresses) {
    HttpUrl own = flags.cluster().urls(flags.name()).getFirst();
    var names = new TreeMap<String, String>();
    reports.stream()
        .filter(each -> addresses.contains(each.address()))
        .forEach(
            each ->
                names.put(HttpUrl.ofAddress(each.address()).withSchemeOf(own).text(), each.name()));
    return names;
  }

  private Remedy add(String purpose) {
    return Remedy.of(
        purpose, new Step.Add(flags.name(), flags.cluster().urls(flags.name()).getFirst().text()));
  }

  private Stream<Remedy> removed() {
    String purpose = "To let it join again, without its data";
    boolean isListed =
        running.values().stream().anyMatch(each -> each.memberAt(flags.address()).isPresent());
    return Stream.of(
        Remedy.of("To switch it off", new Step.Retire(flags.address())),
        isListed || running.isEmpty()
            ? new Remedy(purpose, flags.rejoining().steps())
            : add(purpose));
  }

  private static Remedy showLog(String member) {
    return Remedy.of("To see the error", new Step.ShowLog(member));
  }

  private Remedy sameMembers() {
    var members = evidence.toAsk().isEmpty() ? new Setting.AllMembers() : list(waiting());
    return Remedy.of("To name the members", Step.restart(waiting(), members));
  }

  // -- members with data

  /// The `--continue-from` that counts, which is that of the member that it names.
  private Optional<Survivor> order() {
    return reports.stream()
        .flatMap(
            each ->
                Stream.ofNullable(each.givesWay())
                    .map(StartupReport.GivesWay::survivor)
                    .filter(value -> value.name().equals(each.name())))
        .findFirst();
  }

  private Remedy withSuffix(String purpose, Survivor order, boolean loss, boolean silent) {
    var value =
        new Survivor(
            order.name(),
            order.clusterId(),
            loss || order.acceptsLoss(),
            silent || order.ignoresSilent());
    return Remedy.of(
        purpose,
        Step.restart(those(each -> each.givesWay() != null), new Setting.ContinueFrom(value)));
  }

  private List<Remedy.Holder> holders() {
    var holders = new ArrayList<Remedy.Holder>();
    running.forEach(
        (address, member) -> {
          if (!member.isBlank()) {
            holders.add(
                new Remedy.Holder(
                    nameAt(address, member),
                    address,
                    member.clusterId(),
                    member.revision(),
                    false));
          }
        });
    for (StartupReport each : reports) {
      if (each.givesWay() instanceof StartupReport.GivesWay(_, var state, boolean isComplete)
          && state != null) {
        holders.add(
            new Remedy.Holder(
                each.name(), each.address(), state.clusterId(), state.revision(), isComplete));
      }
    }
    return holders;
  }

  /// A restored member lists no name before its first leader. After a wrong guess the members wait,
  /// and their reports have the right one.
  private String nameAt(String address, Serving member) {
    var flagged =
        flags.cluster().members().entrySet().stream()
            .filter(each -> each.getValue().getFirst().address().equals(address))
            .map(Map.Entry::getKey);
    return Stream.concat(member.memberAt(address).map(each -> each.getName()).stream(), flagged)
        .filter(name -> !name.isEmpty())
        .findFirst()
        .orElse("unknown");
  }

  /// Members up to 0.4.0 tell no revision, so no side can be chosen by it.
  private boolean canCompare() {
    return holders().stream().map(Remedy.Holder::clusterId).distinct().count() < 2
        || running.values().stream().noneMatch(Serving::isOlderRelease);
  }

  private Stream<Remedy> lostQuorum(Decision.Cause cause) {
    var holders = holders();
    var members = new ArrayList<>(evidence.members());
    members.removeAll(those(StartupReport::isRemoved));
    if (evidence.toAsk().isEmpty()) {
      return Stream.of(sameMembers(), continuationOrRestore(holders, members));
    }
    // Beside a running member, those that wait seem silent.
    boolean startsFirst =
        cause == Decision.Cause.SURVIVOR && running.isEmpty() && !evidence.silent().isEmpty();
    return Stream.concat(
        Stream.of(Remedy.start(evidence.silent())).filter(_ -> startsFirst),
        Stream.of(continuationOrRestore(holders, members)));
  }

  private Remedy continuationOrRestore(List<Remedy.Holder> holders, List<String> members) {
    if (holders.isEmpty() && !running.isEmpty()) {
      return withoutData();
    }
    return running.isEmpty() && holders.stream().noneMatch(Remedy.Holder::canLead)
        ? restore(holders.stream().max(Comparator.comparingLong(Remedy.Holder::progress)))
        : Remedy.continuation(holders, members);
  }

  private Remedy withoutData() {
    return Remedy.of("If that lasts", Step.empty(running.keySet()));
  }

  /// Empties all members, and restores a store whose log is lost, or backups that are as new.
  private Remedy restore(Optional<Remedy.Holder> store) {
    long archived = ends().mapToLong(DataState::revision).reduce(0, Math::max);
    var source =
        store.filter(each -> each.progress() > archived).flatMap(each -> reportAt(each.address()));
    var others = new ArrayList<>(reports);
    others.removeIf(StartupReport::isRemoved);
    var steps = new ArrayList<Step>();
    Setting all = list(waiting());
    if (source.isPresent()) {
      others.remove(source.get());
      var one = List.of(source.get().address());
      steps.add(
          hasLocation(source.get())
              ? Step.empty(one, all, new Setting.RestoreNewest(), new Setting.RestoreOwnStore())
              : Step.empty(one, list(one), new Setting.RestoreOwnStore()));
    }
    steps.addAll(byLocation(others, true, all, new Setting.RestoreNewest()));
    return Remedy.of(
        source
            .map(each -> "To restore the store of " + each.name())
            .orElse(archived > 0 ? "To restore the newest backups" : "To begin without data"),
        steps.toArray(Step[]::new));
  }

  /// Only a member with a location accepts a setting for its restore.
  private static List<Step> byLocation(
      List<StartupReport> members, boolean empties, Setting list, Setting restore) {
    var addresses =
        members.stream()
            .collect(
                Collectors.partitioningBy(
                    Remedies::hasLocation,
                    Collectors.mapping(StartupReport::address, Collectors.toList())));
    return List.of(
        new Step.Restart(addresses.getOrDefault(true, List.of()), empties, List.of(list, restore)),
        new Step.Restart(addresses.getOrDefault(false, List.of()), empties, List.of(list)));
  }

  private Remedy oneCluster() {
    var holders = holders();
    if (holders.isEmpty()) {
      return withoutData();
    }
    var kept = Collections.max(holders, Comparator.comparingLong(Remedy.Holder::progress));
    var others = new TreeMap<>(running);
    others.values().removeIf(each -> each.clusterId() == kept.clusterId() && !each.isBlank());
    var names = names(waiting());
    running.forEach(
        (address, member) ->
            member
                .memberAt(address)
                .ifPresent(each -> names.put(each.getPeerURLs(0), each.getName())));
    return Remedy.keepSide(kept.name(), others.keySet(), Setting.members(names));
  }

  private Stream<Remedy> loss(String address) {
    var keeping =
        reportAt(address)
            .filter(each -> !each.isRemoved())
            .flatMap(
                each ->
                    each.givesWay() == null && !each.powers().helps()
                        ? Optional.of(Remedy.of("To keep them", Step.restart(List.of(address))))
                        : holders().stream()
                            .max(Comparator.comparingLong(Remedy.Holder::progress))
                            .filter(store -> !store.canLead() && store.address().equals(address))
                            .map(store -> restore(Optional.of(store))));
    return Stream.concat(
        keeping.stream(),
        order().map(order -> withSuffix("To lose them", order, true, false)).stream());
  }

  // -- silent members

  private Stream<Remedy> silent(List<String> silent) {
    var order = order();
    if (order.isPresent()) {
      var start = Step.restart(silent, new Setting.ContinueFrom(order.get()));
      return unlessEarly(
          Remedy.of("To start them so", start),
          Stream.of(withSuffix(GONE + ", and cannot start again", order.get(), false, true)));
    }
    return unlessEarly(Remedy.start(silent), withoutSilent(silent));
  }

  /// A member that is only starting must not be given up.
  private Stream<Remedy> unlessEarly(Remedy start, Stream<Remedy> giveUp) {
    return Stream.concat(Stream.of(start), giveUp.filter(_ -> evidence.isSilenceLong()));
  }

  private Stream<Remedy> withoutSilent(List<String> silent) {
    var naming = Remedy.of("If other members run", Step.restart(self(), new Setting.AllMembers()));
    if (!running.isEmpty() || reports.stream().noneMatch(each -> each.powers().bootstraps())) {
      return Stream.of(naming);
    }
    Setting list = list(waiting());
    if (evidence.ownRecord().isEmpty() && silent.stream().allMatch(evidence::isNamed)) {
      // Without a record, the flags may name only members that the cluster has replaced.
      return Stream.of(
          Remedy.of(GONE + ", to begin without their data", Step.restart(waiting(), list)), naming);
    }
    var declaring = declaring();
    if (declaring.isEmpty()) {
      return lastTimeline(GONE + ", to restore the last backups without them").stream();
    }
    var others = new ArrayList<>(waiting());
    others.removeAll(declaring);
    return Stream.of(
        Remedy.of(
            GONE,
            Step.restart(declaring, list, new Setting.AcceptLoss()),
            Step.restart(others, list)));
  }

  // -- backups

  /// Without those that an operator has given up.
  private Stream<DataState> ends() {
    return reports.stream()
        .flatMap(each -> each.backups().timelines().stream())
        .filter(each -> each.clusterId() != 0);
  }

  private Stream<Remedy> otherInstallation(List<String> writers) {
    if (writers.stream().noneMatch(each -> evidence.responses().get(each) instanceof Serving)) {
      return Stream.concat(
          lastTimeline(GONE + ", to take their place").stream(), Stream.of(joinStrangers()));
    }
    return Stream.of(joinStrangers());
  }

  private Remedy joinStrangers() {
    return Remedy.of(
        "If they belong to this cluster", Step.restart(self(), new Setting.AllMembers()));
  }

  private List<String> declaring() {
    return those(each -> RecoveryRules.declares(reports, each));
  }

  /// Declares the timeline that was written last. One of this installation comes first, and one
  /// that has no write last.
  private Optional<Remedy> lastTimeline(String purpose) {
    var own =
        reports.stream()
            .flatMap(each -> each.backups().records().stream())
            .filter(each -> each.belongsTo(flags))
            .map(MemberRecord::clusterId)
            .toList();
    return ends()
        .max(
            Comparator.comparing((DataState each) -> own.contains(each.clusterId()))
                .thenComparing(each -> each.revision() != 1)
                .thenComparingLong(DataState::toMillis))
        .map(
            end ->
                Remedy.of(
                    "%s (revision %d)".formatted(purpose, end.revision()),
                    byLocation(
                            reports.stream().filter(each -> !each.isRemoved()).toList(),
                            false,
                            list(waiting()),
                            timeline(end.timeline()))
                        .toArray(Step[]::new)));
  }

  private static Setting timeline(long id) {
    return new Setting.RestoreTimeline("%016x".formatted(id), "");
  }

  /// With one timeline, the problem is another, such as a missing key.
  private Stream<Remedy> ambiguous(String member) {
    return ends().count() > 1
        ? lastTimeline("To restore the timeline that was written last").stream()
        : Stream.of(showLog(member));
  }

  private Stream<Remedy> despiteLocation(List<String> members) {
    String purpose = "If the location stays so, to go on and lose any write that only it has";
    var order = order();
    if (order.isPresent()) {
      return Stream.of(withSuffix(purpose, order.get(), true, false));
    }
    var declaring = declaring();
    if (declaring.contains(flags.address())
        && !RecoveryRules.hasSource(evidence)
        && reports.stream().allMatch(each -> each.backups().status() == Backups.Status.READ)) {
      return Stream.of(
          Remedy.of(
              "No location has the declared state. For the newest one, if there is any",
              Step.restart(declaring, new Setting.RestoreNewest())));
    }
    if (!declaring.isEmpty()) {
      return Stream.of(Remedy.of(purpose, Step.restart(declaring, new Setting.AcceptLoss())))
          .filter(_ -> declaring.contains(flags.address()) && RecoveryRules.hasSource(evidence));
    }
    return reportAt(members.getFirst())
        .map(each -> each.backups().newest())
        .filter(newest -> newest != 0)
        .map(
            newest ->
                Remedy.of(
                    "If the location stays read-only, to restore without a record there",
                    Step.restart(members, timeline(newest), new Setting.AcceptLoss())))
        .stream();
  }

  /// Gives some members the restore that this one has.
  private Remedy recoveryFlags(List<String> members) {
    RestoreSettings own = flags.restore();
    boolean declares = declaring().contains(flags.address());
    Setting restore =
        declares && own.snapshot().isEmpty()
            ? new Setting.RestoreTimeline(own.timeline(), own.to())
            : new Setting.RestoreNewest();
    var named = new ArrayList<>(reports);
    named.removeIf(
        each -> !members.contains(each.address()) || (declares && self().contains(each.address())));
    // A removed member is needed only if it alone has the newest backups.
    boolean isRemoved = !named.isEmpty() && named.stream().allMatch(StartupReport::isRemoved);
    named.removeIf(each -> each.isRemoved() && !isRemoved);
    var all = new ArrayList<>(waiting());
    named.stream().filter(StartupReport::isRemoved).forEach(each -> all.add(each.address()));
    return Remedy.of(
        isRemoved ? "To make it a member again, which restores them" : "To do so",
        byLocation(named, isRemoved, list(all), restore).toArray(Step[]::new));
  }
}
