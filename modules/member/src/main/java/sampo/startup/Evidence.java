package sampo.startup;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sampo.api.ask.AskProtocol.NotStarted.Intent;
import sampo.config.Settings.ClusterState;
import sampo.config.Survivor;

/// All that a member knows when it decides how to start.
///
/// @param replicas the addresses of all pods of its StatefulSet; empty outside of one
/// @param responses those of one round of questions, by address
/// @param isSilenceLong whether all were asked so often that a running member would have responded
/// @param members those of this installation, which follow from the rest: the ones that this member
///   or any of them names, and those of the newest record in any of their locations
record Evidence(
    StartupFlags flags,
    Set<String> replicas,
    Disk disk,
    BackupDirContents backups,
    Map<String, Standing> responses,
    boolean isSilenceLong,
    Set<String> members) {

  static Evidence of(
      StartupFlags flags,
      Set<String> replicas,
      Disk disk,
      BackupDirContents backups,
      Map<String, Standing> responses,
      boolean isSilenceLong) {
    var known = new Evidence(flags, replicas, disk, backups, responses, isSilenceLong, Set.of());
    var members = Collections.unmodifiableSet(known.findMembers());
    return new Evidence(flags, replicas, disk, backups, responses, isSilenceLong, members);
  }

  /// The addresses of the members in the flags and the data of this one.
  Set<String> named() {
    var named = flags.addresses();
    named.addAll(replicas);
    if (disk instanceof Disk.Inspected data) {
      data.members().stream().filter(this::canRun).forEach(named::add);
    }
    return named;
  }

  /// A pod of this StatefulSet cannot run without a replica. Its address differs only in the first
  /// label.
  private boolean canRun(String address) {
    return replicas.isEmpty()
        || replicas.contains(address)
        || !address.endsWith(flags.address().substring(flags.address().indexOf('.') + 1));
  }

  private Set<String> findMembers() {
    var members = named();
    if (disk instanceof Disk.Removed removed) {
      // A founder's flags name nobody who could add it again.
      members.addAll(removed.members());
    }
    var recorded = new ArrayList<>(backups.records());
    var heard = new HashSet<String>();
    for (int size = 0; size != members.size(); ) {
      size = members.size();
      newestOwn(recorded.stream()).ifPresent(each -> members.addAll(each.addresses()));
      for (String address : List.copyOf(members)) {
        if (heard.add(address)) {
          members.addAll(namedBy(address));
          reportAt(address).ifPresent(each -> recorded.addAll(each.backups().records()));
          size = 0;
        }
      }
    }
    return members;
  }

  private Set<String> namedBy(String address) {
    return responses.get(address) instanceof Standing.Serving member
        ? member.addresses()
        : reportAt(address).map(StartupReport::named).orElse(Set.of());
  }

  private Optional<StartupReport> reportAt(String address) {
    return Optional.ofNullable(
        responses.get(address) instanceof Standing.Waiting other ? other.report() : null);
  }

  /// Whether the flags or the data of any member name an address, and not only a backup location.
  boolean isNamed(String address) {
    return named().contains(address)
        || members().stream().anyMatch(each -> namedBy(each).contains(address));
  }

  private Optional<MemberRecord> newestOwn(Stream<MemberRecord> records) {
    return records
        .sorted(Comparator.comparingLong(MemberRecord::millis).reversed())
        .filter(each -> each.belongsTo(flags))
        .findFirst();
  }

  /// The newest record of this installation in the location of any member.
  Optional<MemberRecord> ownRecord() {
    return newestOwn(records());
  }

  /// The ends of the timelines in the locations of all members.
  Stream<DataState> timelines() {
    return reports().stream().flatMap(each -> each.backups().timelines().stream());
  }

  Stream<MemberRecord> records() {
    return reports().stream().flatMap(each -> each.backups().records().stream());
  }

  /// The members of another installation whose place a restore would take.
  Set<String> strangers() {
    var strangers = new TreeSet<String>();
    if (flags.restore().isOn() && newestOwn(backups.records().stream()).isEmpty()) {
      backups.records().stream()
          .max(Comparator.comparingLong(MemberRecord::millis))
          .ifPresent(each -> strangers.addAll(each.addresses()));
      strangers.removeAll(members());
    }
    return strangers;
  }

  /// All other processes that may have data.
  Set<String> toAsk() {
    var all = new TreeSet<>(members);
    all.addAll(strangers());
    all.remove(flags.address());
    return all;
  }

  /// The responses of one type from the other [#members], by address.
  <T extends Standing> Map<String, T> peers(Class<T> type) {
    var peers = new TreeMap<String, T>();
    for (String address : members()) {
      Standing response = responses.get(address);
      if (response != null && type.isInstance(response)) {
        peers.put(address, type.cast(response));
      }
    }
    return peers;
  }

  /// The members that may have data, and have not responded. One that only an outdated record names
  /// was removed.
  List<String> silent() {
    var recorded = ownRecord().map(MemberRecord::addresses).orElse(Set.of());
    return peers(Standing.Silent.class).keySet().stream()
        .filter(each -> recorded.contains(each) || isNamed(each))
        .toList();
  }

  /// The wait of a member that would begin a cluster, if some others were not silent.
  Decision.Wait waitFor(List<String> silent) {
    String source = silent.stream().allMatch(this::isNamed) ? "" : ". The backups record them";
    return Decision.Cause.SILENT.waits(
        silent, "has no data, and bootstraps no cluster while %s may have one%s", silent, source);
  }

  /// The reports of all members that have one, with that of this member, by address.
  List<StartupReport> reports() {
    return members().stream()
        .flatMap(each ->
            each.equals(flags.address()) ? Stream.of(report(false)) : reportAt(each).stream())
        .toList();
  }

  /// The addresses of some of the [#reports].
  List<String> those(Predicate<StartupReport> wanted) {
    return reports().stream().filter(wanted).map(StartupReport::address).toList();
  }

  /// A survivor moves its data aside before it puts newer backups in their place. After a crash in
  /// between, it must go on with that restore, and not begin an empty cluster.
  boolean restoresNewest() {
    Survivor survivor = flags.survivor();
    return flags.restore().automatic()
        || (survivor != null
            && disk == Disk.Vacant.EMPTY
            && backups.endOf(0).filter(end -> end.clusterId() == survivor.clusterId()).isPresent());
  }

  StartupReport.Powers powers() {
    var restore = flags.restore();
    boolean isInitial = flags.state() == ClusterState.AUTO || flags.state() == ClusterState.NEW;
    boolean canRestore =
        flags.canRestore()
            && flags.state().joinsByItself()
            && (disk == Disk.Vacant.EMPTY || disk instanceof Disk.Inspected);
    boolean restores = canRestore && (restoresNewest() || (restore.isOn() && isInitial));
    return new StartupReport.Powers(
        isInitial && (disk == Disk.Vacant.EMPTY || disk == Disk.Vacant.REJECTED),
        restores,
        canRestore,
        flags.isFirst(),
        restores && restore.isDeclared() ? restore.declaration() : "");
  }

  private StartupReport report(boolean claims) {
    Survivor survivor = flags.survivor();
    var heldData =
        survivor != null && disk instanceof Disk.Inspected data
            ? new StartupReport.HeldData(survivor, data.state(), data.isComplete())
            : null;
    return new StartupReport(
        flags.name(),
        flags.address(),
        named(),
        responses.keySet(),
        powers(),
        heldData,
        backups,
        claims,
        disk instanceof Disk.Removed,
        survivor != null);
  }

  /// The response of this process. Its intent is all that 0.4.0 reads.
  Standing.Waiting standing(boolean claims) {
    var report = report(claims);
    var powers = report.powers();
    if (report.heldData() instanceof StartupReport.HeldData(var to, _, _)) {
      return new Standing.Waiting(Intent.GIVES_WAY, to.clusterId(), to.name(), report);
    }
    if (claims || (powers.restores() && powers.isFirst())) {
      return new Standing.Waiting(Intent.RESTORES, 0, "", report);
    }
    if (powers.bootstraps() && !powers.restores()) {
      return new Standing.Waiting(Intent.BOOTSTRAPS, flags.cluster().clusterId(), "", report);
    }
    boolean hasOwnBackups = powers.restores() && !backups.isBucket() && backups.mayExist();
    return new Standing.Waiting(
        hasOwnBackups ? Intent.JOINS_WITH_BACKUPS : Intent.JOINS, 0, "", report);
  }
}
