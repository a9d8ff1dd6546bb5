package sampo.startup;

import static sampo.startup.Decision.Wait.NO_BOOTSTRAP;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.api.ask.AskProtocol.NotStarted.Intent;
import sampo.backup.archive.Owner;
import sampo.config.Identity;
import sampo.config.InitialCluster;
import sampo.config.RestoreSettings;
import sampo.config.Survivor;
import sampo.startup.Decision.Cause;
import sampo.startup.Decision.Wait;

/// Decides who brings back a cluster of which no member runs, and from which state.
///
/// 1. Every known member must have responded, and have read its backup location.
/// 2. The newest state among all data directories and locations is chosen, or the one that an
///    operator has declared. If that would lose a newer one, all wait.
/// 3. The member that has the state begins a cluster alone, above all revisions that any member
///    knows of. The others join it, so all begin with the same data.
final class RecoveryRules {

  /// More revisions than a cluster can have used since its last trace. As `--bump-revision`. A
  /// revision that is derived from the clock would need no record in the location, but scripts rely
  /// on this step.
  private static final long BUMP = 1_000_000_000;

  /// A state, and the member that has it.
  private record Holding(StartupReport holder, DataState state) {
    List<String> at() {
      return List.of(holder.address());
    }

    @Override
    public String toString() {
      return "%s (cluster %x, timeline %016x, revision %d)"
          .formatted(holder.name(), state.clusterId(), state.timeline(), state.revision());
    }
  }

  private static final Comparator<StartupReport> PREFERRED =
      Comparator.comparing((StartupReport each) -> each.powers().isFirst())
          .thenComparing(StartupReport::address, Comparator.reverseOrder());

  private final Evidence evidence;
  private final StartupFlags flags;
  private final List<StartupReport> reports;

  private RecoveryRules(Evidence evidence) {
    this.evidence = evidence;
    this.flags = evidence.flags();
    this.reports = evidence.reports();
  }

  /// Whether the flags of any member ask for a recovery, so that none may bootstrap on its own.
  static boolean isWanted(Evidence evidence) {
    return evidence.reports().stream()
        .anyMatch(each ->
            each.heldData() != null
                || (each.powers().restores()
                    && (each.powers().bootstraps()
                        || each.backups().mayExist()
                        || !each.powers().declaration().isEmpty())));
  }

  static Decision decide(Evidence evidence) {
    var rules = new RecoveryRules(evidence);
    var survivors =
        Stream.concat(
                Stream.of(evidence.standing(false)),
                evidence.peers(Standing.Waiting.class).values().stream())
            .filter(each -> each.intent() == Intent.GIVES_WAY)
            .map(each -> new Survivor(each.survivor(), each.clusterId()))
            .collect(Collectors.toSet());
    Decision decision = survivors.isEmpty() ? rules.restore() : rules.continueFrom(survivors);
    return decision instanceof Decision.Exclusive ? rules.unlessRival(decision) : decision;
  }

  private boolean isThis(StartupReport report) {
    return report.address().equals(flags.address());
  }

  /// Two processes that ask each other cannot both claim, and then see no claim of the other.
  private Decision unlessRival(Decision exclusive) {
    var claiming = evidence.those(StartupReport::claims);
    var unaware = evidence.those(each -> !isThis(each) && !each.asked().contains(flags.address()));
    if (!claiming.isEmpty()) {
      return Wait.forOthers(claiming, "begin the cluster, which this member then joins");
    }
    String reason =
        ("recovers the cluster once %s ask this member too, so that no two recover it at once. Name"
                + " this member in their --initial-cluster")
            .formatted(unaware);
    return unaware.isEmpty() ? exclusive : new Wait(Cause.INITIAL_CLUSTER, unaware, reason);
  }

  /// An unread location may have the newest state, or name more members.
  ///
  /// @param acceptsLoss whether a location that cannot be read is given up
  private Optional<Decision> unreadLocation(boolean acceptsLoss) {
    var unread =
        reports.stream()
            .filter(each ->
                each.backups().status() != BackupDirContents.Status.READ
                    && !(acceptsLoss
                        && each.backups().status() == BackupDirContents.Status.UNREADABLE)
                    && !isReadElsewhere(each.backups()));
    return unread
        .max(Comparator.comparing(this::isThis))
        .map(each ->
            each.backups().status() == BackupDirContents.Status.UNREAD
                ? Wait.forOthers(List.of(each.address()), "read the backup location")
                : Cause.LOCATION.waits(
                    List.of(each.address()),
                    NO_BOOTSTRAP + "at %s, %s may have backups, and cannot be read: %s",
                    each.name(),
                    each.backups().location(),
                    each.backups().problem()));
  }

  private boolean isReadElsewhere(BackupDirContents backups) {
    return backups.isBucket()
        && reports.stream()
            .map(StartupReport::backups)
            .anyMatch(each ->
                each.status() == BackupDirContents.Status.READ
                    && each.location().equals(backups.location()));
  }

  private long firstRevision() {
    return BUMP
        + reports.stream()
            .mapToLong(each ->
                Math.max(
                    each.backups().highestRevision(flags),
                    each.data().map(DataState::revision).orElse(0L)))
            .reduce(0, Math::max);
  }

  private Decision doneBy(StartupReport member, Decision decision) {
    String reason =
        evidence.disk() instanceof Disk.Inspected
            ? "keeps its data, and waits until %s has continued alone"
            : "has no data, and waits until %s has begun the cluster";
    return isThis(member)
        ? decision
        : new Wait(Cause.OTHERS, List.of(member.address()), reason.formatted(member.name()));
  }

  private Decision.Restore restoreOf(DataState state) {
    return new Decision.Restore(
        evidence.backups().location(),
        "",
        Long.toHexString(state.timeline()),
        firstRevision(),
        false);
  }

  /// The order of committed states. Among equal ones, a member that can act comes first.
  private static Comparator<Holding> newest(Predicate<StartupReport> canAct) {
    return Comparator.comparingLong((Holding each) -> each.state.revision())
        .thenComparingLong(each -> each.state.index())
        .thenComparing(each -> canAct.test(each.holder))
        .thenComparing(each -> each.holder.backups().problem().isEmpty())
        .thenComparing(Holding::holder, PREFERRED);
  }

  // -- --continue-from

  private Decision continueFrom(Set<Survivor> survivors) {
    String name = survivors.iterator().next().name();
    var named = directories(true).filter(each -> each.holder.name().equals(name)).findFirst();
    if (survivors.size() > 1 || named.isEmpty()) {
      return Cause.SURVIVOR.waits(
          List.of(flags.address()),
          "waits until the member of --continue-from=%s has continued alone. That member must have"
              + " data, and all members with data must start with the same value. Data have: %s",
          survivors.stream().map(Survivor::toString).sorted().collect(Collectors.joining(" or ")),
          directories(true).toList());
    }
    Survivor continueFrom = Objects.requireNonNull(named.get().holder.heldData()).survivor();
    if (!evidence.silent().isEmpty()
        && !(continueFrom.ignoresSilent() && evidence.isSilenceLong())) {
      return Cause.SILENT.waits(
          evidence.silent(),
          "waits: %s continues alone once %s have started with --continue-from=%s, or without data:"
              + " until then they may be a quorum",
          name,
          evidence.silent(),
          continueFrom);
    }
    if (continueFrom.acceptsLoss()) {
      return doneBy(named.get().holder, new Decision.Continue(firstRevision()));
    }
    return unreadLocation(false).orElseGet(() -> continueFromNewest(named.get()));
  }

  private Stream<Holding> directories(boolean isComplete) {
    return reports.stream()
        .filter(each -> each.heldData() != null && each.heldData().isComplete() == isComplete)
        .flatMap(each -> each.data().map(state -> new Holding(each, state)).stream());
  }

  /// The named member says which history goes on. The most up-to-date log of it has all entries
  /// that were committed in any of the others (paper §5.4.1).
  private Holding newestLog(Holding named) {
    return directories(true)
        .filter(each -> each.state.sharesHistory(named.state))
        .max(
            Comparator.comparingLong((Holding each) -> each.state.term())
                .thenComparingLong(each -> each.state.index())
                .thenComparing(named::equals)
                .thenComparing(Holding::holder, PREFERRED))
        .orElseThrow();
  }

  private Decision continueFromNewest(Holding named) {
    Holding log = newestLog(named);
    Predicate<Holding> isAhead =
        each -> each.state.sharesHistory(named.state) && each.state.isAheadOf(log.state);
    List<Holding> archived =
        reports.stream()
            .flatMap(
                each -> each.backups().timelines().stream().map(state -> new Holding(each, state)))
            .toList();
    Optional<Holding> archive =
        archived.stream().filter(isAhead).max(newest(each -> each.powers().canRestore()));
    DataState chosen = archive.orElse(log).state;
    Optional<Holding> lost =
        Stream.concat(
                directories(false)
                    .filter(isAhead)
                    .filter(each -> archive.isEmpty() || each.state.index() > chosen.index()),
                archived.stream()
                    .filter(each ->
                        !each.state.sharesHistory(chosen) && each.state.conflictsWith(chosen)))
            .findFirst()
            .or(() ->
                archive.filter(each -> !each.holder.powers().canRestore() || mayBeFork(each, log)));
    if (lost.isPresent()) {
      return Cause.LOSS.waits(
          lost.get().at(),
          "waits, because the store or the backups of %s have writes that the survivors lack",
          lost.get());
    }
    return archive.isPresent()
        ? doneBy(archive.get().holder, restoreOf(chosen))
        : doneBy(log.holder, new Decision.Continue(firstRevision()));
  }

  /// Whether backups that are ahead of a log may lack some of its writes, because older copies of
  /// disks have gone on at some time, or because the log fits two restores of one file.
  private boolean mayBeFork(Holding archive, Holding log) {
    DataState end = archive.state;
    return (end.term() != 0 && end.term() < log.state.term())
        || end.revision() < log.state.revision()
        || evidence
            .timelines()
            .anyMatch(other -> other.sharesHistory(log.state) && !other.sharesHistory(end))
        || reports.stream()
            .map(each -> each.backups().timelines())
            .anyMatch(all -> all.stream().filter(end::sharesHistory).count() > 1);
  }

  // -- --auto-restore and --initial-snapshot

  /// A declaration stays in the settings after its restore, and would bring old data back at the
  /// next loss. So it counts once.
  static boolean declares(List<StartupReport> reports, StartupReport member) {
    String declaration = member.powers().declaration();
    return !declaration.isEmpty()
        && reports.stream()
            .noneMatch(each ->
                each.backups().isDeclarationUsed()
                    && each.powers().declaration().equals(declaration));
  }

  /// Whether the declared state is anywhere but in a location that cannot be read.
  static boolean hasSource(Evidence evidence) {
    RestoreSettings declared = evidence.flags().restore();
    return !declared.snapshot().isEmpty()
        || !ends(evidence.reports(), timeline(declared)).isEmpty();
  }

  private static long timeline(RestoreSettings declared) {
    return declared.timeline().isEmpty() ? 0 : Long.parseUnsignedLong(declared.timeline(), 16);
  }

  private Decision restore() {
    var declaring = reports.stream().filter(each -> declares(reports, each)).toList();
    boolean isDeclaredHere = declaring.stream().anyMatch(this::isThis);
    // By a timeline, the operator says that the members which only the backups name are gone.
    boolean acceptsLoss = isDeclaredHere && flags.restore().acceptsLoss() && hasSource(evidence);
    boolean areGone =
        (acceptsLoss || (isDeclaredHere && !flags.restore().timeline().isEmpty()))
            && evidence.isSilenceLong();
    var silent =
        evidence.silent().stream().filter(each -> !areGone || evidence.isNamed(each)).toList();
    if (!silent.isEmpty()) {
      return evidence.waitFor(silent);
    }
    return unreadLocation(acceptsLoss)
        .or(() -> olderRelease(isDeclaredHere))
        .orElseGet(() -> declaring.isEmpty() ? restoreNewest() : restoreDeclared(declaring));
  }

  /// A process of 0.4.0 says only whether it restores, or has backups.
  private Optional<Decision> olderRelease(boolean isDeclaredHere) {
    var older = evidence.peers(Standing.Waiting.class);
    older
        .values()
        .removeIf(each ->
            each.report() != null
                || switch (each.intent()) {
                  case JOINS -> true;
                  case BOOTSTRAPS -> flags.isFirst();
                  case JOINS_WITH_BACKUPS -> isDeclaredHere || evidence.backups().mayExist();
                  case RESTORES, GIVES_WAY -> false;
                });
    return older.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Cause.RECOVERY_FLAGS.waits(
                older.keySet(),
                NO_BOOTSTRAP
                    + "%s run an older release, and restore or have backups. If the cluster does"
                    + " not come back, upgrade them",
                older.keySet()));
  }

  private static List<Holding> ends(List<StartupReport> members, long timeline) {
    return members.stream()
        .flatMap(
            each -> each.backups().endOf(timeline).map(state -> new Holding(each, state)).stream())
        .toList();
  }

  private Decision restoreDeclared(List<StartupReport> declaring) {
    var members = evidence.those(declaring::contains);
    if (declaring.stream().map(each -> each.powers().declaration()).distinct().count() > 1) {
      return Cause.RECOVERY_FLAGS.waits(
          members, NO_BOOTSTRAP + "%s declare different states", members);
    }
    if (!members.contains(flags.address())) {
      return Wait.forOthers(members, "restore the state that the flags declare");
    }
    RestoreSettings declared = flags.restore();
    boolean isFile = !declared.snapshot().isEmpty();
    long timeline = timeline(declared);
    var best =
        ends(declared.to().isEmpty() ? reports : declaring, timeline).stream()
            .filter(_ -> !isFile)
            .max(newest(declaring::contains));
    if (best.isPresent() && !declaring.contains(best.get().holder)) {
      return newerElsewhere(best.get());
    }
    var strangers = evidence.strangers();
    boolean areGone =
        (isFile || timeline != 0)
            && evidence.isSilenceLong()
            && strangers.stream()
                .allMatch(each -> evidence.responses().get(each) instanceof Standing.Silent);
    if (!strangers.isEmpty() && !areGone) {
      return otherInstallation(strangers);
    }
    return doneBy(
        best.map(Holding::holder).orElseGet(() -> Collections.max(declaring, PREFERRED)),
        new Decision.Restore(
            isFile ? declared.snapshot() : evidence.backups().location(),
            declared.to(),
            declared.timeline(),
            firstRevision(),
            true));
  }

  private Decision restoreNewest() {
    List<Holding> ends = ends(reports, 0);
    if (ends.isEmpty()) {
      return bootstrapAlone();
    }
    Holding best = Collections.max(ends, newest(each -> each.powers().restores()));
    BackupDirContents backups = best.holder.backups();
    if (!best.holder.powers().restores() || (isThis(best.holder) && !evidence.restoresNewest())) {
      return newerElsewhere(best);
    }
    if (!backups.problem().isEmpty()) {
      return Cause.AMBIGUOUS.waits(best.at(), NO_BOOTSTRAP + "%s", backups.problem());
    }
    var conflict = ends.stream().filter(each -> each.state.conflictsWith(best.state)).findFirst();
    if (conflict.isPresent()) {
      return Cause.AMBIGUOUS.waits(
          best.at(),
          NO_BOOTSTRAP + "the newest state is ambiguous between the backups of %s and of %s",
          best,
          conflict.get());
    }
    Set<String> strangers = isThis(best.holder) ? unaskedWriters(best.state) : Set.of();
    return strangers.isEmpty()
        ? doneBy(best.holder, restoreOf(best.state))
        : otherInstallation(strangers);
  }

  private static Wait newerElsewhere(Holding newest) {
    return Cause.RECOVERY_FLAGS.waits(
        newest.at(),
        NO_BOOTSTRAP + "the newest state is in the backups of %s, and any other would lose writes",
        newest);
  }

  private Wait otherInstallation(Set<String> writers) {
    return Cause.OTHER_INSTALLATION.waits(
        writers,
        NO_BOOTSTRAP
            + "the last files in %s are from %s, which have other addresses or another token than"
            + " this cluster, and may still run",
        evidence.backups().location(),
        writers);
  }

  static Wait noCluster(Evidence evidence) {
    var all = evidence.members();
    return evidence.reports().stream().anyMatch(each -> each.powers().bootstraps())
        ? Wait.forOthers(List.copyOf(evidence.toAsk()), "bootstrap the cluster")
        : Cause.RECOVERY_FLAGS.waits(all, "waits for its cluster, but none of %s has data", all);
  }

  /// The members that have written a state, unless they are those of this installation.
  private Set<String> unaskedWriters(DataState state) {
    var records =
        evidence.backups().records().stream()
            .filter(each -> each.clusterId() == state.clusterId())
            .toList();
    if (!records.isEmpty()) {
      return records.stream().anyMatch(each -> each.belongsTo(flags))
          ? Set.of()
          : records.getFirst().addresses();
    }
    var writers = new TreeSet<>(evidence.backups().lastWriters());
    Stream.of(
            flags.cluster().members().keySet().stream(),
            reports.stream().map(StartupReport::name),
            evidence.replicas().stream().map(pod -> pod.split("\\.", 2)[0]))
        .flatMap(names -> names)
        .forEach(name -> writers.remove(new Owner(name, 0).member()));
    return writers;
  }

  private Decision bootstrapAlone() {
    var first =
        reports.stream()
            .filter(each -> each.powers().bootstraps() && each.powers().restores())
            .max(PREFERRED);
    var alone =
        new InitialCluster(
            Map.of(flags.name(), flags.cluster().urls(flags.name())), flags.cluster().token());
    var identity =
        new Identity(
            alone.clusterId(),
            alone.memberId(flags.name()),
            alone.membership(),
            Identity.Basis.CONFIRMED);
    return first
        .map(member -> doneBy(member, new Decision.BootstrapAlone(identity)))
        .orElseGet(() -> noCluster(evidence));
  }
}
