package sampo.startup;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import sampo.config.Identity;
import sampo.config.Settings;
import sampo.config.Survivor;
import sampo.remedy.Remedy;
import sampo.util.DoublingBackoff;

/// One startup of a member, from the first evidence until the member may open its directory. The
/// caller repeats [#step] with new responses, and meanwhile responds to others with [#standing].
///
/// A [Decision.Exclusive] is carried out in these steps, so that only one process begins a cluster:
///
/// 1. The standing claims it. A restore is staged, which may take hours.
/// 2. All members are asked again, and the location is read again. Any other decision ends the
///    claim.
/// 3. The new revisions are reserved in the location, so that a later recovery begins above them.
/// 4. The data directory changes. The claim stays until the process stops responding.
public final class Startup {

  /// The rounds after which silence is not that of a connection which is being opened.
  private static final int LONG_SILENCE = 4;

  /// The rounds between two reads of the location, and two attempts of a restore, double.
  private static final DoublingBackoff BACKOFF = new DoublingBackoff(1, 32);

  private final StartupFlags flags;
  private final StartupEnvironment machine;
  private final Map<String, Integer> timesAsked = new HashMap<>();

  /// The processes that have waited with this one. If one falls silent, it may be starting the
  /// cluster that it has recovered, so its silence never counts as long.
  private final Set<String> fellows = new HashSet<>();

  private Set<String> replicas = Set.of();
  private Disk disk;
  private BackupDirContents backups = BackupDirContents.UNREAD;
  private Map<String, Standing> responses = Map.of();
  private Decision.@Nullable Exclusive claimed;
  private @Nullable Staged staged;
  private Decision.@Nullable Wait failure;

  /// Whether all members have been waiting at some time.
  private boolean wasClusterLost;

  private long backoff = BACKOFF.first();
  private long roundsLeft = backoff;
  private volatile Standing.Waiting standing;

  private record Staged(Decision.Restore restore, StartupEnvironment.NewCluster cluster) {}

  public Startup(StartupFlags flags, Disk disk, StartupEnvironment machine) {
    this.flags = flags;
    this.disk = disk;
    this.machine = machine;
    this.standing = Evidence.of(flags, replicas, disk, backups, responses, false).standing(false);
  }

  /// The response to other processes, valid from the first [Decision.Ask] or [Decision.Wait] on.
  /// Thread-safe.
  public Standing.Waiting standing() {
    return standing;
  }

  /// The addresses for the next round of questions.
  public Set<String> toAsk() {
    return evidence().toAsk();
  }

  /// The ways out of the last [Decision.Wait] or [Decision.Reject]; see [Remedies].
  public List<Remedy> remedies(Decision.Cause cause, List<String> members) {
    return new Remedies(evidence()).of(cause, members);
  }

  private Evidence evidence() {
    boolean isLong =
        timesAsked.values().stream().allMatch(times -> times >= LONG_SILENCE)
            && fellows.stream().noneMatch(each -> responses.get(each) instanceof Standing.Silent);
    return Evidence.of(flags, replicas, disk, backups, responses, isLong);
  }

  /// Decides, and carries the decision out as far as possible. A recovery ends in
  /// [Decision.Resume].
  ///
  /// @param round a response or [Standing.Silent] for each of [#toAsk], to questions that were sent
  ///   after the last step; empty for the first step
  public Decision.Step step(Map<String, Standing> round) throws IOException, InterruptedException {
    responses = Map.copyOf(round);
    if (disk != Disk.Vacant.REJECTED && flags.state() != Settings.ClusterState.NEW) {
      round.keySet().stream()
          .filter(each -> round.get(each) instanceof Standing.Waiting)
          .forEach(fellows::add);
    }
    timesAsked.keySet().retainAll(round.keySet());
    round.keySet().forEach(address -> timesAsked.merge(address, 1, Integer::sum));
    if (--roundsLeft == 0 || claimed != null) {
      backoff = BACKOFF.after(backoff);
      roundsLeft = backoff;
      failure = null;
      backups =
          backups.status() == BackupDirContents.Status.UNREAD ? backups : machine.readBackups();
    }
    Decision.Step step = decide();
    standing = evidence().standing(claimed != null);
    wasClusterLost |=
        step instanceof Decision.Wait
            && round.values().stream().allMatch(Standing.Waiting.class::isInstance);
    return step;
  }

  private Decision.Step decide() throws IOException, InterruptedException {
    Decision decision = decideWithReplicas();
    if (!decision.equals(claimed)) {
      claimed = null;
    }
    return switch (decision) {
      case Decision.Read.DISK -> {
        disk = machine.inspect();
        yield decide();
      }
      case Decision.Read.BACKUPS -> {
        backups = machine.readBackups();
        yield decide();
      }
      case Decision.RequestJoin(var address, var meanwhile) -> {
        machine.requestJoin(address);
        yield meanwhile;
      }
      case Decision.Exclusive exclusive -> failure == null ? attempt(exclusive) : failure;
      case Decision.Join join -> {
        noteDeclared(join.identity().clusterId());
        yield vacate(join.identity(), join);
      }
      case Decision.Bootstrap bootstrap -> vacate(bootstrap.identity(), bootstrap);
      case Decision.Step other -> other;
    };
  }

  /// Without the list of all pods, a member can join a cluster, but not begin one.
  private Decision decideWithReplicas() throws InterruptedException {
    try {
      if (flags.state() != Settings.ClusterState.NEW
          && (disk.hasNoData() || disk instanceof Disk.Inspected)) {
        replicas = machine.replicas();
      }
      return StartupRules.decide(evidence());
    } catch (StartupEnvironment.Unavailable failed) {
      Decision decision = StartupRules.decide(evidence());
      return decision instanceof Decision.Exclusive || decision instanceof Decision.Bootstrap
          ? Decision.Cause.SILENT.waits(
              List.of(),
              "waits until the API server of Kubernetes lists the pods that may have a cluster; the"
                  + " service account must be allowed to get the StatefulSet: %s",
              String.valueOf(failed.getMessage()))
          : decision;
    }
  }

  /// The member that has restored a declared state notes that in its own location. If only that one
  /// had the note and were lost, the declaration would replace the newer backups of the others.
  private void noteDeclared(long clusterId) {
    if (wasClusterLost
        && flags.restore().isDeclared()
        && !backups.isBucket()
        && !backups.isDeclarationUsed()) {
      try {
        machine.reserve(
            new StartupEnvironment.NewCluster(clusterId, 0), evidence().members(), true);
      } catch (StartupEnvironment.Unavailable _) {
        // The backups of the member fail too, and report it.
      }
    }
  }

  private Decision.Step vacate(Identity identity, Decision.Step step) throws IOException {
    if (disk == Disk.Vacant.REJECTED || disk instanceof Disk.Inspected) {
      machine.vacateFor(identity);
    }
    return step;
  }

  private Decision.Step attempt(Decision.Exclusive decision)
      throws IOException, InterruptedException {
    try {
      return claimed != null || disk instanceof Disk.Continuing
          ? commit(decision)
          : claim(decision);
    } catch (StartupEnvironment.Unavailable failed) {
      claimed = null;
      String reason = Decision.Wait.NO_BOOTSTRAP + failed.getMessage();
      failure = new Decision.Wait(Decision.Cause.LOCATION, List.of(flags.address()), reason);
      return failure;
    }
  }

  private Decision.Step claim(Decision.Exclusive decision)
      throws StartupEnvironment.Unavailable, IOException {
    claimed = decision;
    standing = evidence().standing(true);
    if (decision instanceof Decision.Restore restore
        && (staged == null || !staged.restore.equals(restore))) {
      staged = null;
      staged = new Staged(restore, machine.stage(restore));
    }
    return new Decision.Ask();
  }

  private Decision.Step commit(Decision.Exclusive decision)
      throws StartupEnvironment.Unavailable, IOException, InterruptedException {
    return switch (decision) {
      case Decision.BootstrapAlone(var identity) -> new Decision.Bootstrap(identity);
      case Decision.Restore restore -> {
        reserve(
            Objects.requireNonNull(staged).cluster,
            restore.isDeclared(),
            restore.isDeclared() && flags.restore().acceptsLoss());
        machine.acceptStaged();
        yield new Decision.Resume();
      }
      case Decision.Continue(long firstRevision) -> {
        if (disk instanceof Disk.Inspected) {
          Survivor continueFrom = Objects.requireNonNull(flags.survivor());
          reserve(
              new StartupEnvironment.NewCluster(continueFrom.clusterId(), firstRevision),
              false,
              continueFrom.acceptsLoss());
        }
        machine.continueAlone(firstRevision);
        yield new Decision.Resume();
      }
    };
  }

  private void reserve(StartupEnvironment.NewCluster cluster, boolean isDeclared, boolean mayFail)
      throws StartupEnvironment.Unavailable {
    try {
      machine.reserve(cluster, responders(), isDeclared);
    } catch (StartupEnvironment.Unavailable failed) {
      if (!mayFail) {
        throw failed;
      }
    }
  }

  /// The members that will join the new cluster, and this one.
  private Set<String> responders() {
    var addresses = new TreeSet<>(evidence().peers(Standing.Waiting.class).keySet());
    addresses.add(flags.address());
    return addresses;
  }
}
