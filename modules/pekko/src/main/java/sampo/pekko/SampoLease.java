package sampo.pekko;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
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
import sampo.client.WatchUpdate;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.pekko.OwnedKeys.Holding;
import sampo.remoting.SchedulerTime;

/// A lease of Pekko Coordination on Sampo: at most one owner holds it at a time. The split-brain
/// resolver, cluster singletons and sharding use it if their configuration names
/// `pekko.coordination.lease.sampo`.
///
/// 1. The leases of an actor system share a [sampo.client.Session], whose time to live is
///    `heartbeat-timeout`.
/// 2. A transaction puts the key of the lease, with the name of the owner, if there is no such key.
/// 3. The lease is held as long as the session is alive by the local clock and nobody changes the
///    key. The session ends for its owner before the members can delete the key, so no two owners
///    hold the lease at the same time.
/// 4. A lease that is granted after its caller's timeout is kept a short while, for the retry.
/// 5. When the actor system terminates, its leases are released after its actors have stopped, and
///    their callbacks have returned. None can be acquired from then on.
///
/// `LeaseUser` has what Pekko's resolver, singletons and shards need beyond that.
///
/// - A node whose key is deleted loses the lease. The leases of a crashed node are free only after
///   `heartbeat-timeout`, even for that node itself.
/// - The application must not call `checkLease` on the lease of the split-brain resolver: each call
///   counts as a decision of the resolver.
/// - The node that got the resolver's lease keeps it for `release-after`, so in that time it wins
///   the next partition even alone.
public final class SampoLease extends Lease {

  /// The callers that share one result, and that are told of one loss.
  private static final class Callers {
    /// A caller that polls with ever new callbacks must not fill the heap.
    private static final int MOST = 1000;

    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private final List<Consumer<Optional<Throwable>>> callbacks = new ArrayList<>();

    void add(@Nullable Consumer<Optional<Throwable>> lost) {
      if (lost == null || callbacks.contains(lost)) {
        return;
      }
      if (callbacks.size() == MOST) {
        callbacks.remove(1);
      }
      callbacks.add(lost);
    }
  }

  /// An attempt to get the lease. It can outlast its callers, and then serves the next ones.
  private static final class Attempt {
    /// Completes when the attempt can no longer take the lease.
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /// Null after their timeout.
    private @Nullable Callers waiting;

    private boolean isReleased;
  }

  /// A key that was put for this owner.
  private static final class Grant {
    private final Holding key;

    /// Null while nobody knows of the key, and after its release.
    private @Nullable Callers callers;

    Grant(Holding key, @Nullable Callers callers) {
      this.key = key;
      this.callers = callers;
    }
  }

  private final LeaseSettings settings;
  private final SampoClient client;
  private final ActorSystem<?> system;
  private final LeaseSessions sessions;
  private final LeaseUser user;
  private final ByteString prefix;
  private final ByteString key;
  private final ByteString owner;
  private final Executor callbacks;

  // Guarded by this, as are the fields of their classes.
  private @Nullable Attempt acquiring;
  private @Nullable Grant granted;
  private long requests;

  /// The last release, before whose end this owner would take its own key for another's.
  private CompletionStage<?> releasing = CompletableFuture.completedStage(null);

  /// Called by Pekko through reflection.
  public SampoLease(LeaseSettings settings, ExtendedActorSystem application) {
    this(settings, ClientSystem.get(application), LeaseUser.of(settings, application));
  }

  private SampoLease(LeaseSettings settings, ClientSystem shared, Optional<LeaseUser> user) {
    this(settings, shared.client(), shared.system(), shared.leases(), user);
  }

  /// A lease that shares its session with no other.
  SampoLease(LeaseSettings settings, SampoClient client, ActorSystem<?> system) {
    this(settings, client, system, new LeaseSessions(system), Optional.empty());
  }

  /// @param system has the timers, and runs the callbacks
  /// @param user the part of Pekko that the lease is for, if any
  SampoLease(
      LeaseSettings settings,
      SampoClient client,
      ActorSystem<?> system,
      LeaseSessions sessions,
      Optional<LeaseUser> user) {
    this.sessions = sessions;
    this.user = user.orElse(LeaseUser.APPLICATION);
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
    boolean isHeld;
    synchronized (this) {
      isHeld = granted != null && granted.callers != null && granted.key.isHeld();
    }
    user.hasChecked(client, key, isHeld);
    return isHeld;
  }

  @Override
  public CompletionStage<Boolean> acquire() {
    return request(null);
  }

  /// Tries to get the lease. While an attempt is in progress, further calls share its result.
  ///
  /// @param lost called once if the lease is lost after it was acquired, with the failure if there
  ///   is one; not called after [#release]. That also holds if this owner had the lease already. Of
  ///   more than 1,000 callbacks, the first and the latest are kept.
  /// @return false if another owner has the lease, if this one has released it meanwhile, or if the
  ///   key of a failed release is still there; fails with a [LeaseException] if the owner is
  ///   unknown
  @Override
  public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> lost) {
    return request(lost);
  }

  private CompletionStage<Boolean> request(@Nullable Consumer<Optional<Throwable>> lost) {
    var mine = new Callers();
    mine.add(lost);
    Attempt attempt;
    boolean isNew;
    CompletionStage<?> release;
    synchronized (this) {
      long request = ++requests;
      user.endWithoutRelease(system)
          .ifPresent(end -> end.thenRunAsync(() -> releaseIfLatest(request), callbacks));
      // An attempt that began beside the end of another would take its own key for another owner's.
      if (granted != null && granted.key.isHeld()) {
        granted.callers = Objects.requireNonNullElse(granted.callers, mine);
        granted.callers.add(lost);
        return CompletableFuture.completedStage(true);
      }
      isNew = acquiring == null;
      attempt = Objects.requireNonNullElseGet(acquiring, Attempt::new);
      if (attempt.waiting != null) {
        attempt.waiting.add(lost);
        return attempt.waiting.result;
      }
      attempt.waiting = mine;
      acquiring = attempt;
      release = releasing;
    }
    after(operationTimeout(), () -> timeOut(attempt, mine));
    if (isNew) {
      release
          .thenCompose(ended ->
              isReleased(attempt)
                  ? CompletableFuture.completedStage(Optional.<Holding>empty())
                  : user.acquire(client, key, () -> takeIfFree(mine), mine.result))
          .whenComplete((taken, failure) ->
              end(attempt, failure == null ? taken : Optional.empty(), failure));
    }
    return mine.result;
  }

  private synchronized boolean isReleased(Attempt attempt) {
    return attempt.isReleased;
  }

  /// An actor that has started again meanwhile goes on with the same lease.
  private synchronized void releaseIfLatest(long request) {
    if (request == requests) {
      var unused = release();
    }
  }

  private Duration operationTimeout() {
    return settings.timeoutSettings().getOperationTimeout();
  }

  private void after(Duration delay, Runnable task) {
    SchedulerTime.of(system).schedule(delay, system.executionContext(), task);
  }

  private void timeOut(Attempt attempt, Callers callers) {
    synchronized (this) {
      if (!callers.equals(attempt.waiting)) {
        return;
      }
      attempt.waiting = null;
    }
    callers.result.completeExceptionally(new LeaseTimeoutException(about("has no answer")));
  }

  private String about(String what) {
    return "the owner of lease %s %s".formatted(settings.leaseName(), what);
  }

  private void end(Attempt attempt, Optional<Holding> taken, @Nullable Throwable failure) {
    Callers callers;
    Grant grant = null;
    synchronized (this) {
      if (attempt.equals(acquiring)) {
        acquiring = null;
      }
      callers = attempt.waiting;
      attempt.waiting = null;
      if (taken.isPresent() && !attempt.isReleased) {
        grant = new Grant(taken.get(), callers);
        granted = grant;
      }
    }
    if (grant != null) {
      keep(grant, callers);
    } else if (callers != null && failure != null) {
      callers.result.completeExceptionally(new LeaseException(about("is unknown: " + failure)));
    } else if (callers != null) {
      callers.result.complete(false);
    }
    if (grant == null && taken.isPresent()) {
      giveBack(taken.get())
          .whenComplete((released, kept) -> {
            if (kept == null) {
              attempt.ended.complete(true);
            } else {
              attempt.ended.completeExceptionally(kept);
            }
          });
    } else {
      attempt.ended.complete(true);
    }
  }

  /// @param callers null if they have given up
  private void keep(Grant grant, @Nullable Callers callers) {
    grant.key.onLoss(failure -> lose(grant, failure));
    if (callers == null) {
      after(user.retriesWithin(operationTimeout()), () -> giveBackIfUnused(grant));
    } else if (!callers.result.complete(true)) {
      // A caller has canceled the result.
      var unused = release();
    }
  }

  private void giveBackIfUnused(Grant grant) {
    CompletableFuture<Void> ended;
    synchronized (this) {
      if (!grant.equals(granted) || grant.callers != null) {
        return;
      }
      granted = null;
      ended = beginRelease();
    }
    giveBack(grant.key).whenComplete((released, failure) -> ended.complete(null));
  }

  private CompletionStage<Optional<Holding>> takeIfFree(Callers callers) {
    return isFree(callers)
        .thenCompose(free -> free ? take() : CompletableFuture.completedStage(Optional.empty()));
  }

  /// Whether nobody has the key. Only then is it worth a write.
  private CompletionStage<Boolean> isFree(Callers callers) {
    return client
        .get(key)
        .thenCompose(found -> {
          if (found.getKvsCount() == 0) {
            return CompletableFuture.completedStage(true);
          }
          var theirs = found.getKvs(0);
          if (user.mayReplace(theirs.getValue().toStringUtf8())) {
            var deletion = OwnedKeys.deletion(key, theirs.getModRevision(), theirs.getLease());
            return client.txn(deletion).thenApply(deletedOrChanged -> true);
          }
          return user.followsHandOver()
              ? changesSoon(found.getHeader().getRevision(), callers)
                  .thenApply(changed -> changed && user.isRunning())
              : CompletableFuture.completedStage(false);
        });
  }

  /// @return false also if the callers give up, or the watch fails: the key was taken when read
  private CompletionStage<Boolean> changesSoon(long revision, Callers callers) {
    var givenUp = KillSwitches.shared("sampo-lease");
    callers.result.whenComplete((result, failure) -> givenUp.shutdown());
    return client
        .watch(WatchCreateRequest.newBuilder().setKey(key).setStartRevision(revision + 1).build())
        .via(givenUp.flow())
        .filter(WatchUpdate.Events.class::isInstance)
        .takeWithin(operationTimeout().dividedBy(2))
        .withAttributes(ActorAttributes.dispatcher("sampo.client.dispatcher"))
        .runWith(Sink.headOption(), system)
        .handle((change, failure) -> failure == null && change.isPresent());
  }

  /// @return empty if another owner was faster
  private CompletionStage<Optional<Holding>> take() {
    var timeToLive = user.timeToLive(settings.timeoutSettings().getHeartbeatTimeout());
    return sessions.take(client, prefix, key, owner, timeToLive);
  }

  private CompletionStage<Void> lose(Grant grant, Optional<Throwable> failure) {
    Callers callers;
    synchronized (this) {
      callers = grant.callers;
      grant.callers = null;
    }
    if (callers == null) {
      return CompletableFuture.completedStage(null);
    }
    return CompletableFuture.allOf(
            callers.callbacks.stream()
                .map(lost -> CompletableFuture.runAsync(() -> tell(lost, failure), callbacks))
                .toArray(CompletableFuture<?>[]::new))
        .thenRun(user::hasLost);
  }

  private void tell(Consumer<Optional<Throwable>> lost, Optional<Throwable> failure) {
    try {
      lost.accept(failure);
    } catch (RuntimeException | Error thrown) {
      system.log().error("the callback of lost lease {} has failed", settings.leaseName(), thrown);
    }
  }

  /// Gives the lease back, if this owner holds it. An attempt to get it that is in progress ends
  /// without the lease, before the returned stage completes. The lease of a singleton is given back
  /// when that has stopped.
  ///
  /// After a loss or a failed release, the key stays until a member answers again. If this process
  /// has ended by then, it stays for `heartbeat-timeout` more.
  ///
  /// @return true if this owner no longer holds the lease; false only for the resolver's, while it
  ///   is being acquired; fails with a [LeaseException] if no member answers
  @Override
  public CompletionStage<Boolean> release() {
    Attempt attempt;
    Callers waiting = null;
    Grant grant;
    CompletableFuture<Void> ended;
    synchronized (this) {
      if (acquiring != null && acquiring.waiting != null && !user.givesUpByRelease()) {
        return CompletableFuture.completedStage(false);
      }
      ended = beginRelease();
      attempt = acquiring;
      acquiring = null;
      grant = granted;
      granted = null;
      if (grant != null) {
        grant.callers = null;
      }
      if (attempt != null) {
        attempt.isReleased = true;
        waiting = attempt.waiting;
        attempt.waiting = null;
      }
    }
    if (waiting != null) {
      waiting.result.complete(false);
    }
    CompletionStage<Boolean> result;
    if (attempt != null) {
      result = attempt.ended;
    } else if (grant == null || grant.key.isLost()) {
      result = CompletableFuture.completedStage(true);
    } else {
      result = user.stopped(system).thenCompose(stopped -> giveBack(grant.key));
    }
    return result.whenComplete((released, failure) -> ended.complete(null));
  }

  /// The next attempt waits until the result is completed.
  private synchronized CompletableFuture<Void> beginRelease() {
    var ended = new CompletableFuture<Void>();
    releasing = releasing.thenCompose(earlier -> ended);
    return ended;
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
