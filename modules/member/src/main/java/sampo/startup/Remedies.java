package sampo.startup;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
/// impossible, as when a machine is gone. Each purpose names the cost, such as lost writes.
final class Remedies {

  private static final String GONE = "If they are gone for good";
  private static final String BEGIN_EMPTY = GONE + ", to begin without their data";
  private static final Remedy SAME_TOKEN =
      Remedy.byHand("If their tokens differ", "give all the same --initial-cluster-token");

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
          case NOT_ADDED -> notAdded();
          case INITIAL_CLUSTER -> Stream.of(sameMembers(), SAME_TOKEN);
          case SILENT -> members.isEmpty() ? Stream.of() : silent(members);
          case NO_LEADER, SURVIVOR -> canCompare() ? lostQuorum() : Stream.of(Remedy.CHOOSE_SIDE);
          case NO_DATA ->
              Stream.of(
                  Remedy.byHand("To lose no write", "mount the volumes, or correct --data-dir"),
                  Remedy.of(
                      "If those data are lost, to begin empty once no file sets that flag",
                      Step.restart(members, new Setting.NoSurvivor())));
          case OTHER_CLUSTER -> Stream.of(canCompare() ? oneCluster() : Remedy.CHOOSE_SIDE);
          case LOCATION ->
              Stream.concat(Stream.of(repair(members.getFirst())), despiteLocation(members));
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

  /// The processes that wait with this one, and this one, unless they were removed.
  private List<String> waiting() {
    return evidence.those(each -> !each.isRemoved());
  }

  /// The `--initial-cluster` of some members that wait.
  private Setting list(Collection<String> addresses) {
    return Setting.members(names(addresses));
  }

  private Map<String, String> names(Collection<String> addresses) {
    HttpUrl own = flags.cluster().urls(flags.name()).getFirst();
    var names = new TreeMap<String, String>();
    for (StartupReport each : reports) {
      if (addresses.contains(each.address())) {
        names.put(HttpUrl.ofAddress(each.address()).withSchemeOf(own).text(), each.name());
      }
    }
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

  /// [AddedUrl] cannot match a name that has several addresses, or none. Then a second addition
  /// would raise the quorum.
  private Stream<Remedy> notAdded() {
    if (evidence.disk() == Disk.Vacant.REJECTED) {
      return Stream.of(
          Remedy.of("To join them", Step.restart(self())),
          Remedy.byHand(
              "For a new cluster, without their data", "stop them and move their data aside"));
    }
    String action = "spell its URL so, or use \"sampo member update\"";
    var respell =
        running.values().stream()
            .flatMap(peer -> peer.list().getMembersList().stream())
            .filter(member -> member.getName().isEmpty())
            .map(member -> Remedy.byHand("If it is " + member.getPeerURLsList(), action))
            .distinct();
    return Stream.concat(respell, Stream.of(add("To add it")));
  }

  private static Remedy repair(String member) {
    String action = "repair the backup location of %s or its --initial-snapshot-identity";
    return Remedy.byHand("To lose no write", action.formatted(member));
  }

  private Remedy sameMembers() {
    var members = evidence.toAsk().isEmpty() ? new Setting.AllMembers() : list(waiting());
    return Remedy.of("To name the members", Step.restart(waiting(), members));
  }

  // -- members with data

  /// The `--continue-from` that counts, which is that of the member that it names.
  private Optional<Survivor> continueFrom() {
    return reports.stream()
        .flatMap(each ->
            Stream.ofNullable(each.heldData())
                .map(StartupReport.HeldData::survivor)
                .filter(value -> value.name().equals(each.name())))
        .findFirst();
  }

  private Remedy withSuffix(String purpose, Survivor continueFrom, boolean loss, boolean silent) {
    var value =
        new Survivor(
            continueFrom.name(),
            continueFrom.clusterId(),
            loss || continueFrom.acceptsLoss(),
            silent || continueFrom.ignoresSilent());
    return Remedy.of(
        purpose,
        Step.restart(
            evidence.those(each -> each.heldData() != null), new Setting.ContinueFrom(value)));
  }

  private List<Remedy.Holder> holders() {
    var holders = new ArrayList<Remedy.Holder>();
    for (String at : running.keySet()) {
      Serving peer = running.get(at);
      if (!peer.isBlank()) {
        holders.add(
            new Remedy.Holder(nameAt(at, peer), at, peer.clusterId(), peer.revision(), false));
      }
    }
    for (StartupReport each : reports) {
      if (each.heldData() instanceof StartupReport.HeldData(_, var state, boolean isComplete)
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

  private Stream<Remedy> lostQuorum() {
    var silent = evidence.silent();
    if (evidence.toAsk().isEmpty()) {
      return Stream.of(sameMembers(), continuationOrRestore());
    }
    // Beside a running member, those that wait seem silent.
    var unsure =
        Remedy.byHand("Unless they wait too", "first start " + silent + ", which may have data");
    var start = Stream.of(running.isEmpty() ? Remedy.start(silent) : unsure);
    return Stream.concat(start.filter(_ -> !silent.isEmpty()), Stream.of(continuationOrRestore()));
  }

  private Remedy continuationOrRestore() {
    var holders = holders();
    var members = new ArrayList<>(evidence.members());
    members.removeAll(evidence.those(StartupReport::isRemoved));
    if (holders.isEmpty() && !running.isEmpty()) {
      return oneCluster();
    }
    return running.isEmpty() && holders.stream().noneMatch(Remedy.Holder::canLead)
        ? restore(holders.stream().max(Comparator.comparingLong(Remedy.Holder::progress)))
        : Remedy.continuation(holders, members);
  }

  /// No member can lead. Only a restore by command brings back a store whose log is lost.
  private Remedy restore(Optional<Remedy.Holder> store) {
    long archived = ends().mapToLong(DataState::revision).reduce(0, Math::max);
    if (store.isPresent() && store.get().progress() > archived) {
      String action = "restore it: see \"From a data directory\" in restoring.md";
      return Remedy.byHand("To keep the store of " + store.get().name(), action);
    }
    String purpose = archived > 0 ? "To restore the newest backups" : "To begin without data";
    return byLocation(purpose, waiting(), true, new Setting.RestoreNewest());
  }

  /// Restarts some members. Only one with a location accepts a setting for its restore.
  private Remedy byLocation(
      String purpose, List<String> members, boolean empties, Setting restore) {
    Setting list = list(Stream.concat(waiting().stream(), members.stream()).toList());
    var common = empties ? List.of(list, new Setting.NoSurvivor()) : List.of(list);
    var without =
        evidence.those(
            each -> members.contains(each.address()) && each.backups().location().isEmpty());
    var with = members.stream().filter(each -> !without.contains(each)).toList();
    return Remedy.of(
        purpose,
        new Step.Restart(
            with, empties, Stream.concat(common.stream(), Stream.of(restore)).toList()),
        new Step.Restart(without, empties, common));
  }

  private Remedy oneCluster() {
    var holders = holders();
    if (holders.isEmpty()) {
      return Remedy.of("If that lasts", Step.empty(running.keySet()));
    }
    var kept = Collections.max(holders, Comparator.comparingLong(Remedy.Holder::progress));
    var others = new TreeMap<>(running);
    others.values().removeIf(each -> each.clusterId() == kept.clusterId() && !each.isBlank());
    var names = names(waiting());
    running.forEach((address, member) ->
        member.memberAt(address).ifPresent(each -> names.put(each.getPeerURLs(0), each.getName())));
    return Remedy.keepSide(kept.name(), others.keySet(), Setting.members(names));
  }

  private Stream<Remedy> loss(String address) {
    var idle =
        evidence.those(
            each -> !each.isRemoved() && each.heldData() == null && !each.powers().canRestore());
    String manual = "restore that state: see \"All data are lost\" in disasters.md";
    Step keep = idle.contains(address) ? Step.restart(List.of(address)) : new Step.ByHand(manual);
    return Stream.concat(
        Stream.of(Remedy.of("To keep them", keep)),
        continueFrom()
            .map(continueFrom -> withSuffix("To lose them", continueFrom, true, false))
            .stream());
  }

  // -- silent members

  /// A member that is only starting must not be given up.
  private Stream<Remedy> silent(List<String> silent) {
    Remedy start = Remedy.start(silent);
    Stream<Remedy> giveUp = withoutSilent(silent);
    Survivor continueFrom = continueFrom().orElse(null);
    if (continueFrom != null) {
      start =
          Remedy.of(start.purpose(), Step.restart(silent, new Setting.ContinueFrom(continueFrom)));
      String purpose = GONE + " and cannot start again, to go on without their writes";
      giveUp = Stream.of(withSuffix(purpose, continueFrom, false, true));
    }
    return Stream.concat(Stream.of(start), giveUp.filter(_ -> evidence.isSilenceLong()));
  }

  private Stream<Remedy> withoutSilent(List<String> silent) {
    var naming = Remedy.of("If others run", Step.restart(waiting(), new Setting.AllMembers()));
    if (!running.isEmpty() || reports.stream().noneMatch(each -> each.powers().bootstraps())) {
      return Stream.of(naming);
    }
    Setting list = list(waiting());
    if (evidence.ownRecord().isEmpty() && silent.stream().allMatch(evidence::isNamed)) {
      // Without a record, the flags may name only members that the cluster has replaced.
      return Stream.of(Remedy.of(BEGIN_EMPTY, Step.restart(waiting(), list)), naming);
    }
    var declaring = declaring();
    if (declaring.isEmpty()) {
      var empty = Remedy.byHand(BEGIN_EMPTY, "give another --initial-cluster-token");
      String purpose = GONE + ", to restore the last backups and lose all later writes";
      return Stream.of(lastTimeline(purpose).orElse(empty));
    }
    var others = new ArrayList<>(waiting());
    others.removeAll(declaring);
    return Stream.of(
        Remedy.of(
            GONE + ", to restore the declared state and lose their writes",
            Step.restart(declaring, list, new Setting.AcceptLoss()),
            Step.restart(others, list)));
  }

  // -- backups

  /// Without those that an operator has given up.
  private Stream<DataState> ends() {
    return evidence.timelines().filter(each -> each.clusterId() != 0);
  }

  private Stream<Remedy> otherInstallation(List<String> writers) {
    boolean runs =
        writers.stream().anyMatch(each -> evidence.responses().get(each) instanceof Serving);
    return Stream.concat(
        lastTimeline(GONE + ", to take their place with their last backups")
            .filter(_ -> !runs)
            .stream(),
        Stream.of(
            Remedy.of(
                "If they belong to this cluster", Step.restart(self(), new Setting.AllMembers())),
            Remedy.byHand("If they are another cluster", "give this one a location of its own")));
  }

  private List<String> declaring() {
    return evidence.those(each -> RecoveryRules.declares(reports, each));
  }

  /// Declares the timeline that was written last. One of this installation comes first, and one
  /// that has no write last.
  private Optional<Remedy> lastTimeline(String purpose) {
    var own =
        evidence
            .records()
            .filter(each -> each.belongsTo(flags))
            .map(MemberRecord::clusterId)
            .toList();
    return ends()
        .max(
            Comparator.comparing((DataState each) -> own.contains(each.clusterId()))
                .thenComparing(each -> each.revision() != 1)
                .thenComparingLong(DataState::toMillis))
        .map(end ->
            byLocation(
                "%s (revision %d)".formatted(purpose, end.revision()),
                waiting(),
                false,
                timeline(end.timeline())));
  }

  private static Setting timeline(long id) {
    return new Setting.RestoreTimeline("%016x".formatted(id), "");
  }

  /// With one timeline, the problem is another, such as a missing key.
  private Stream<Remedy> ambiguous(String member) {
    String purpose = "To restore the timeline that was written last, and give up the others";
    return ends().count() > 1 ? lastTimeline(purpose).stream() : Stream.of(repair(member));
  }

  private Stream<Remedy> despiteLocation(List<String> members) {
    String purpose = "If the location stays so, to go on and lose any write that only it has";
    var continueFrom = continueFrom();
    if (continueFrom.isPresent()) {
      return Stream.of(withSuffix(purpose, continueFrom.get(), true, false));
    }
    var declaring = declaring();
    if (declaring.contains(flags.address())
        && !RecoveryRules.hasSource(evidence)
        && reports.stream()
            .allMatch(each -> each.backups().status() == BackupDirContents.Status.READ)) {
      return Stream.of(
          Remedy.of(
              "No location has the declared state. For the newest one, if there is any",
              Step.restart(declaring, new Setting.RestoreNewest())));
    }
    if (!declaring.isEmpty()) {
      return Stream.of(Remedy.of(purpose, Step.restart(declaring, new Setting.AcceptLoss())))
          .filter(_ -> declaring.contains(flags.address()) && RecoveryRules.hasSource(evidence));
    }
    return reports.stream()
        .filter(each -> members.contains(each.address()))
        .map(each -> each.backups().newest())
        .filter(newest -> newest != 0)
        .map(newest ->
            Remedy.of(
                "If the location stays read-only, to restore without a record there",
                Step.restart(members, timeline(newest), new Setting.AcceptLoss())));
  }

  /// Gives some members the restore that this one has.
  private Remedy recoveryFlags(List<String> members) {
    RestoreSettings own = flags.restore();
    boolean declares = declaring().contains(flags.address());
    Setting restore =
        declares && own.snapshot().isEmpty()
            ? new Setting.RestoreTimeline(own.timeline(), own.to())
            : new Setting.RestoreNewest();
    var named =
        evidence.those(each ->
            members.contains(each.address()) && !(declares && self().contains(each.address())));
    var listed = named.stream().filter(waiting()::contains).toList();
    // A removed member is needed only if it alone has the newest backups.
    return listed.isEmpty()
        ? byLocation("To make it a member again, which restores them", named, true, restore)
        : byLocation(
            "Unless a volume is only not mounted, to go on with any backups",
            listed,
            false,
            restore);
  }
}
