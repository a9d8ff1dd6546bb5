package sampo.node;

import actors.Guardian;
import actors.Raft;
import actors.peers.Handshake;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.components.CloseStack;
import sampo.components.DiskSpace;
import sampo.components.MemberActors;
import sampo.components.MemberComponents;
import sampo.components.MemberStatus;
import sampo.components.NodeConfig;
import sampo.config.IntegritySettings.FeatureGate;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.datadir.DataDirectory;
import sampo.datadir.StoreFiles;
import sampo.health.CorruptionChecks;
import sampo.health.FileChecks;
import sampo.health.StoreFailures;
import sampo.node.observe.MemberReport;
import sampo.node.tasks.Checkpoints;
import sampo.peerport.PeerContacts;
import sampo.raft.Membership;
import sampo.service.request.LeaderHistory;
import sampo.state.mvcc.Store;
import sampo.storage.BackendException;
import sampo.storage.IoFailure;
import sampo.util.threads.Threads;
import sampo.util.time.Time;

/// The store and the actors of one member: everything below its services.
public final class Core {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final long RECOVERY_MILLIS = TimeUnit.MINUTES.toMillis(10);

  /// The time after a failure in which the actors end, unless one of them waits for the disk.
  private static final Duration STUCK_TIMEOUT = Duration.ofSeconds(3);

  private final DataDirectory folder;
  private final MemberComponents parts;
  private final MemberActors actors;
  private final CorruptionChecks checks;
  private final StoreFailures failures;
  private final FileChecks files;
  private final CloseStack background;
  private final Duration stopGrace;

  private Core(
      DataDirectory folder,
      MemberComponents parts,
      MemberActors actors,
      CorruptionChecks checks,
      StoreFailures failures,
      CloseStack background) {
    this.folder = folder;
    this.parts = parts;
    this.actors = actors;
    this.checks = checks;
    this.failures = failures;
    this.background = background;
    this.stopGrace = parts.config().file().getDuration("sampo.limits.stop-grace");
    this.files = background.add(new FileChecks(parts, folder, actors));
  }

  /// Claims the data folder, opens the store and starts the actors.
  ///
  /// @throws InvalidSettings if the data folder or another setting cannot be used
  public static Core start(Settings settings) {
    return Threads.uninterrupted("member-start", () -> start(settings, settings, true));
  }

  /// As [#start], at another port than the peer port, so that no peer changes the log.
  static Core startUnreachable(Settings settings) {
    return startUnreachable(settings, settings);
  }

  /// @param given the settings that are compared with the owner of the directory
  static Core startUnreachable(Settings settings, Settings given) {
    return Threads.uninterrupted(
        "member-start", () -> start(settings.withoutPeerPort(), given, true));
  }

  /// @param mayRepair whether to start once more if the store is damaged and can be replaced
  private static Core start(Settings settings, Settings given, boolean mayRepair) {
    var time = Time.SYSTEM;
    var folder = DataDirectory.claim(settings, time);
    try {
      return start(folder, given, time);
    } catch (BackendException unusable) {
      boolean isRepaired =
          mayRepair && unusable.trouble() == IoFailure.DAMAGED && folder.repairsStore();
      if (isRepaired) {
        folder.noteFailedStore(unusable);
      }
      folder.close();
      if (isRepaired) {
        return start(settings, given, false);
      }
      throw new InvalidSettings(folder.explain(unusable));
    } catch (RuntimeException | Error refused) {
      folder.close();
      throw refused;
    }
  }

  private static Core start(DataDirectory folder, Settings given, Time time) {
    var background = new CloseStack();
    // The store and the actors that write to it. After the startup, close(Duration) ends them.
    var onFailure = new CloseStack();
    try {
      var config = configure(folder.settings());
      var disk = background.add(DiskSpace.open(config, time));
      var contacts = new CompletableFuture<PeerContacts>();
      LeaderHistory.Connections connections =
          (peer, since) -> contacts.join().holdSince(peer, since);
      var parts =
          MemberComponents.open(
              config, time, disk, connections, folder.members()::follow, background, onFailure);
      var named = parts.state().members().membership();
      folder.requireOwn(
          given,
          named == null ? null : Membership.of(named),
          parts.state().members().nameOf(config.settings().memberId()));
      background.add(folder.received());
      return start(folder, parts, contacts, background, onFailure);
    } catch (RuntimeException | Error failed) {
      background.close();
      onFailure.close();
      throw failed;
    }
  }

  /// Stops the member because a part has failed that nothing replaces.
  ///
  /// @param cause its message tells an operator which part, and why
  @Nullable Void end(Throwable cause) {
    parts.status().fail(new MemberStatus.PartFailure(String.valueOf(cause.getMessage()), cause));
    actors.system().tell(Guardian.Message.STOP);
    return null;
  }

  /// Starts the actors, and what works beside them. The first actor may fail before any later step,
  /// for example because the journal is damaged; [#awaitRecovery] then says so.
  private static Core start(
      DataDirectory folder,
      MemberComponents parts,
      CompletableFuture<PeerContacts> contacts,
      CloseStack background,
      CloseStack onFailure) {
    var assembled = new CompletableFuture<Void>();
    try {
      var actors = MemberActors.start(parts, folder, assembled, onFailure);
      contacts.complete(actors.contacts());
      background.add(actors.transfers());
      background.add(Checkpoints.start(parts, actors.applier()));
      background.add(MemberReport.exchange(parts, actors));
      var checks = background.add(CorruptionChecks.start(parts, actors));
      Runnable stop = () -> actors.system().tell(Guardian.Message.STOP);
      var failures = StoreFailures.watch(parts, folder, stop);
      parts.disk().watch();
      parts.status().whenFailed(() -> folder.received().arrived().cancel(false));
      return new Core(folder, parts, actors, checks, failures, background);
    } catch (RuntimeException failed) {
      throw parts.status().reasonOf(failed);
    } finally {
      assembled.complete(null);
    }
  }

  private static NodeConfig configure(Settings settings) {
    var config = new NodeConfig(settings);
    boolean isNative = new StoreFiles(config.storeDir()).isNative(config.file());
    return isNative ? config : config.withLevelDbInJava();
  }

  MemberComponents parts() {
    return parts;
  }

  /// The member's monotonic clock.
  public long nanoTime() {
    return parts.time().nanoTime();
  }

  MemberActors actors() {
    return actors;
  }

  CorruptionChecks checks() {
    return checks;
  }

  StoreFailures failures() {
    return failures;
  }

  public MemberStatus status() {
    return parts.status();
  }

  /// Waits until the journal is recovered.
  ///
  /// @throws InvalidSettings if the member has failed, or takes longer than ten minutes
  public void awaitRecovery() throws InterruptedException {
    if (!status().awaitRecovery(RECOVERY_MILLIS) || status().hasFailed()) {
      throw new InvalidSettings(explainFailure());
    }
    // New numbers would make the lost store foreign, and nothing else has its data.
    if (!lacksSnapshot() || !isOnlyVoter()) {
      folder.confirm();
      files.start();
    }
  }

  /// One line that says why the member stops, and what an operator can do.
  public String explainFailure() {
    String reason = status().explainFailure();
    return status().hasLostLog()
        ? reason + ". " + DataDirectory.restore(parts.config().memberDir())
        : reason;
  }

  private boolean isOnlyVoter() {
    var now = status().status();
    return now.voters().equals(List.of(now.self()));
  }

  /// Notes in the data directory that the member has found a leader with its peer URL.
  public void noteReady() {
    folder.members().noteReached();
  }

  /// Whether the store lacks entries that the log no longer has. The member can then serve no
  /// client before it has the store of another member.
  public boolean lacksSnapshot() {
    return status().status().lacksSnapshot();
  }

  /// Waits until the store of another member is on the disk. It is used from the next start on.
  ///
  /// @throws InvalidSettings if there is no other member, or this one fails before
  public void awaitSnapshot() throws InterruptedException {
    if (isOnlyVoter()) {
      throw new InvalidSettings(
          "the store is lost, the log no longer has its first entries, and there is no other member"
              + " to take the store from: restore a snapshot into another --data-dir with sampo"
              + " snapshot restore. That loses the writes since the snapshot: if the store was only"
              + " moved or is not mounted, put it back in the place of "
              + parts.config().storeDir()
              + " instead");
    }
    try {
      folder.received().arrived().get();
    } catch (CancellationException | ExecutionException failed) {
      throw new InvalidSettings(status().explainFailure());
    }
  }

  /// Runs a short task when the store of another member is on the disk.
  public void whenSnapshotArrived(Runnable task) {
    var _ = folder.received().arrived().thenRun(task);
  }

  /// Prepares the repair of a member that has failed.
  ///
  /// @return whether its next start replaces the damaged part; false if another start would not
  ///   help
  public boolean prepareRepair() {
    if (!folder.isKnown()) {
      return false;
    }
    if (status().hasLostLog()) {
      return folder.noteDamagedJournal(status().explainFailure());
    }
    BackendException failure = parts.state().files().failure().getNow(null);
    return failure != null && failure.trouble() == IoFailure.DAMAGED && folder.repairsStore();
  }

  /// Compares the data of this member with those of its peers if the feature gate
  /// InitialCorruptCheck is on.
  ///
  /// @throws InvalidSettings if a majority of the members has other data
  public void checkData() throws InterruptedException {
    if (parts.settings().service().integrity().isOn(FeatureGate.InitialCorruptCheck)) {
      checks.checkStart(parts.config().memberDir());
    }
  }

  /// Transfers leadership to a peer if this member is the leader. Returns once another member
  /// leads, or after an election timeout.
  public void transferLeadership() {
    var now = status().status();
    if (!now.self().equals(now.leader()) || now.voters().size() == 1) {
      return;
    }
    actors.raft().tell(new Raft.TransferLeadership(null));
    long deadline = parts.time().nanoTime() + parts.settings().electionTimeout().toNanos();
    while (now.self().equals(status().leader()) && parts.time().nanoTime() - deadline < 0) {
      try {
        parts.time().sleep(Duration.ofMillis(5));
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  /// Runs `then` when the actor system has ended, for whatever reason. After a failure it does not
  /// wait for an actor that cannot end because the disk does not answer.
  public void whenTerminated(Runnable then) {
    var ended =
        actors
            .system()
            .getWhenTerminated()
            .<@Nullable Void>handle((_, _) -> null)
            .toCompletableFuture();
    status()
        .whenFailed(
            () -> parts.time().schedule(STUCK_TIMEOUT, Runnable::run, () -> ended.complete(null)));
    var _ = ended.thenRun(() -> Threads.named("member-end").newThread(then).start());
  }

  /// Whether the member has stopped before its first entry, because a peer rejects the ids that it
  /// had assumed. See [MemberStartup#afterRejection].
  public boolean isInWrongCluster() {
    return status().wasRejected() && parts.stake() == Handshake.Stake.NOTHING;
  }

  /// Whether this member was removed from its cluster.
  public boolean wasRemoved() {
    return status().wasRemoved() || parts.state().members().isRemoved(parts.settings().memberId());
  }

  /// How long calls in flight may take when the member is told to stop.
  public Duration stopGrace() {
    return stopGrace;
  }

  /// Stops the actors, then closes the store, which nothing writes to any more.
  ///
  /// @param timeout how long to wait for the actors; the store stays open if they take longer
  public void close(Duration timeout) {
    var _ =
        Threads.uninterrupted(
            "member-stop",
            () -> {
              closeOnThisThread(timeout);
              return true;
            });
  }

  /// The log has all that the store may lack, so a failure here must not keep the directory locked.
  private void closeStore(Store store) {
    try (store) {
      store.sync();
    } catch (BackendException failed) {
      if (!status().hasFailed()) {
        LOGGER.warn("the store was not closed cleanly: {}", failed.getMessage());
      }
    }
  }

  private void closeOnThisThread(Duration timeout) {
    background.close();
    actors.system().tell(Guardian.Message.STOP);
    try {
      actors
          .system()
          .getWhenTerminated()
          .toCompletableFuture()
          .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      var store = parts.state().store();
      closeStore(store);
      if (wasRemoved()) {
        folder.noteRemoval();
      } else if (status().isSecondCluster()) {
        folder.noteSecondCluster(status().explainFailure());
      } else {
        folder.acceptReceived(store.appliedIndex());
      }
      folder.close();
    } catch (ExecutionException | TimeoutException | InterruptedException stuck) {
      LOGGER.warn(
          "{} did not stop in {} s and is left as it is; its next start repairs the store: {}",
          parts.settings().name(),
          timeout.toSeconds(),
          stuck.toString());
    }
  }
}
