package sampo.pekko;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;
import sampo.client.SampoClient;
import sampo.client.Session;
import sampo.client.WatchUpdate;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.pekko.OwnedKeys.Holding;
import sampo.remoting.SchedulerTime;

/// A lease of Pekko Coordination on Sampo: at most one owner holds it at a time. The split-brain
/// resolver, cluster singletons and sharding use it if their configuration names
/// `pekko.coordination.lease.sampo`.
///
/// 1. The leases of an actor system share a [Session], whose time to live is `heartbeat-timeout`.
/// 2. A transaction puts the key of the lease, with the name of the owner, if there is no such key.
/// 3. The lease is held as long as the session is alive by the local clock and nobody changes the
///    key. The session ends for its owner before the members can delete the key, so no two owners
///    hold the lease at the same time.
/// 4. When the actor system terminates, its leases are released after its actors have stopped, and
///    their callbacks have returned. None can be acquired from then on.
/// 5. Pekko releases the lease of a singleton before it stops that actor. The key stays until then,
///    or until the session ends. So an attempt to get such a lease waits a while for the key to go.
public final class SampoLease extends Lease {

  /// An attempt to get the lease.
  private static final class Attempt {
    /// The answer to the caller.
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();

    /// Completes when the attempt can no longer take the lease.
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private boolean isReleased;
  }

  private final LeaseSettings settings;
  private final SampoClient client;
  private final ActorSystem<?> system;
  private final LeaseSessions sessions;
  private final Optional<LeasedSingleton> singleton;
  private final ByteString prefix;
  private final ByteString key;
  private final ByteString owner;
  private final AtomicReference<@Nullable Holding> holding = new AtomicReference<>();
  private final Executor callbacks;
  private @Nullable Attempt acquiring;

  /// Called by Pekko through reflection.
  public SampoLease(LeaseSettings settings, ExtendedActorSystem application) {
    this(
        settings,
        ClientSystem.get(application),
        LeasedSingleton.of(settings.leaseName(), application));
  }

  private SampoLease(
      LeaseSettings settings, ClientSystem shared, Optional<LeasedSingleton> singleton) {
    this(settings, shared.client(), shared.system(), shared.leases(), singleton);
  }

  /// A lease that shares its session with no other.
  SampoLease(LeaseSettings settings, SampoClient client, ActorSystem<?> system) {
    this(settings, client, system, new LeaseSessions(system), Optional.empty());
  }

  /// @param system has the timers, and runs the callbacks
  /// @param singleton that runs under the lease, if any
  SampoLease(
      LeaseSettings settings,
      SampoClient client,
      ActorSystem<?> system,
      LeaseSessions sessions,
      Optional<LeasedSingleton> singleton) {
    this.sessions = sessions;
    this.singleton = singleton;
    this.settings = settings;
    this.client = client.withTimeout(settings.timeoutSettings().getOperationTimeout());
    this.system = system;
    this.callbacks = system.dispatchers().lookup(DispatcherSelector.blocking());
    this.prefix = ByteString.copyFromUtf8(settings.leaseConfig().getString("prefix"));
    this.key = prefix.concat(ByteString.copyFromUtf8(settings.leaseName()));
    this.owner = ByteString.copyFromUtf8(settings.ownerName());
  }

  @Override
  public LeaseSettings getSettings() {
    return settings;
  }

  /// Whether this owner certainly holds the lease, by the local clock.
  @Override
  public boolean checkLease() {
    var held = holding.get();
    return held != null && held.isHeld();
  }

  @Override
  public CompletionStage<Boolean> acquire() {
    return acquire(lost -> {});
  }

  /// Tries to get the lease. While an attempt is in progress, further calls share its result.
  ///
  /// @param lost called once if the lease is lost after it was acquired, with the failure if there
  ///   is one; not called after [#release]
  /// @return false if another owner has the lease, or if this one has released it meanwhile; fails
  ///   with a [LeaseException] if the owner is unknown
  @Override
  public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> lost) {
    var mine = new Attempt();
    synchronized (this) {
      // An attempt that began beside the end of another would take its own key for another owner's.
      if (checkLease()) {
        return CompletableFuture.completedStage(true);
      }
      var others = acquiring;
      if (others != null) {
        return others.isReleased
            ? others.ended.handle((released, failure) -> acquire(lost)).thenCompose(next -> next)
            : others.result;
      }
      acquiring = mine;
    }
    var timeout = settings.timeoutSettings().getOperationTimeout();
    SchedulerTime.of(system)
        .schedule(
            timeout,
            system.executionContext(),
            () ->
                mine.result.completeExceptionally(
                    new LeaseTimeoutException(about("has no answer"))));
    isFree(mine)
        .thenCompose(free -> free ? take() : CompletableFuture.completedStage(Optional.empty()))
        .whenComplete(
            (taken, failure) -> {
              if (failure == null) {
                end(mine, taken, lost);
                mine.result.complete(false);
              } else {
                end(mine, Optional.empty(), lost);
                mine.result.completeExceptionally(
                    new LeaseException(about("is unknown: " + failure)));
              }
            });
    return mine.result;
  }

  private String about(String what) {
    return "the owner of lease %s %s".formatted(settings.leaseName(), what);
  }

  /// Ends an attempt. If its caller has given up, the lease is given back.
  private void end(Attempt attempt, Optional<Holding> taken, Consumer<Optional<Throwable>> lost) {
    boolean isWanted;
    synchronized (this) {
      acquiring = null;
      isWanted = !attempt.isReleased && !attempt.result.isDone();
      if (isWanted) {
        taken.ifPresent(holding::set);
      }
    }
    if (taken.isPresent() && isWanted) {
      taken.get().onLoss(failure -> lose(taken.get(), failure, lost));
      if (!attempt.result.complete(true)) {
        var unused = release();
      }
      attempt.ended.complete(true);
    } else if (taken.isPresent()) {
      giveBack(taken.get())
          .whenComplete(
              (released, failure) -> {
                if (failure == null) {
                  attempt.ended.complete(true);
                } else {
                  attempt.ended.completeExceptionally(failure);
                }
              });
    } else {
      attempt.ended.complete(true);
    }
  }

  /// Whether nobody has the key. Only then is it worth a write.
  private CompletionStage<Boolean> isFree(Attempt attempt) {
    return client
        .get(key)
        .thenCompose(
            found ->
                found.getKvsCount() == 0 || singleton.isEmpty()
                    ? CompletableFuture.completedStage(found.getKvsCount() == 0)
                    : changesSoon(found.getHeader().getRevision(), attempt)
                        .thenApply(changed -> changed && singleton.get().isManaged()));
  }

  /// The next manager asks as soon as the singleton has stopped, while its key is being deleted. A
  /// refusal would leave the cluster without the singleton for Pekko's `lease-retry-interval`.
  ///
  /// @return false also if the attempt is given up, or the watch fails: the key was taken when read
  private CompletionStage<Boolean> changesSoon(long revision, Attempt attempt) {
    var givenUp = KillSwitches.shared("sampo-lease");
    attempt.result.whenComplete((result, failure) -> givenUp.shutdown());
    return client
        .watch(WatchCreateRequest.newBuilder().setKey(key).setStartRevision(revision + 1).build())
        .via(givenUp.flow())
        .filter(WatchUpdate.Events.class::isInstance)
        .takeWithin(settings.timeoutSettings().getOperationTimeout().dividedBy(2))
        .withAttributes(ActorAttributes.dispatcher("sampo.client.dispatcher"))
        .runWith(Sink.headOption(), system)
        .handle((change, failure) -> failure == null && change.isPresent());
  }

  /// @return empty if another owner was faster
  private CompletionStage<Optional<Holding>> take() {
    return sessions.take(
        client, prefix, key, owner, settings.timeoutSettings().getHeartbeatTimeout());
  }

  private CompletionStage<Void> lose(
      Holding held, Optional<Throwable> failure, Consumer<Optional<Throwable>> lost) {
    return holding.compareAndSet(held, null)
        ? CompletableFuture.runAsync(() -> lost.accept(failure), callbacks)
            .whenComplete(
                (told, thrown) -> {
                  if (thrown != null) {
                    system
                        .log()
                        .error(
                            "the callback of lost lease {} has failed",
                            settings.leaseName(),
                            thrown);
                  }
                })
        : CompletableFuture.completedStage(null);
  }

  /// Gives the lease back, if this owner holds it. An attempt to get it that is in progress ends
  /// without the lease, before the returned stage completes. The lease of a singleton is given back
  /// when that has stopped.
  ///
  /// @return true; fails with a [LeaseException] if no member answers. Then the lease ends when one
  ///   does again, at the latest after `heartbeat-timeout`.
  @Override
  public CompletionStage<Boolean> release() {
    Attempt attempt;
    Holding held;
    synchronized (this) {
      attempt = acquiring;
      held = holding.getAndSet(null);
      if (attempt != null) {
        attempt.isReleased = true;
      }
    }
    if (attempt != null) {
      attempt.result.complete(false);
      return attempt.ended;
    }
    if (held == null) {
      return CompletableFuture.completedStage(true);
    }
    return singleton.isEmpty()
        ? giveBack(held)
        : singleton.get().stopped(system).thenCompose(stopped -> giveBack(held));
  }

  private CompletionStage<Boolean> giveBack(Holding held) {
    return held.release().handle((revoked, failure) -> released(failure));
  }

  private boolean released(@Nullable Throwable failure) {
    if (failure != null) {
      throw new LeaseException(
          "lease %s is not released yet: %s".formatted(settings.leaseName(), failure));
    }
    return true;
  }
}
