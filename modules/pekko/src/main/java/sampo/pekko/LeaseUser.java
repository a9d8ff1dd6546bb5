package sampo.pekko;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import sampo.client.SampoClient;
import sampo.pekko.OwnedKeys.Holding;

/// The user of a [SampoLease]. Pekko's resolver, singletons and shards each need more than the
/// contract of a lease, and only its name tells them apart. The defaults are that contract alone.
interface LeaseUser {

  /// Code of the application, which has asked `LeaseProvider` for a lease.
  LeaseUser APPLICATION = new LeaseUser() {};

  /// @return empty for a lease of the application
  static Optional<LeaseUser> of(LeaseSettings lease, ExtendedActorSystem application) {
    return LeasedResolver.of(lease, application)
        .or(() -> LeasedSingleton.of(lease, application))
        .or(() -> LeasedShard.of(lease, application));
  }

  /// Completes when an actor has stopped.
  static CompletionStage<?> end(ActorRef actor, ActorSystem<?> watcher) {
    return Source.never()
        .watch(actor)
        .runWith(Sink.ignore(), watcher)
        .exceptionally(terminated -> null);
  }

  /// The time to live of the lease's session.
  default Duration timeToLive(Duration heartbeatTimeout) {
    return heartbeatTimeout;
  }

  /// The time within which this user asks again after a timeout, if it still wants the lease.
  default Duration retriesWithin(Duration operationTimeout) {
    return operationTimeout;
  }

  /// Called by `checkLease`, with its result. Must not block.
  default void hasChecked(SampoClient client, ByteString key, boolean isHeld) {}

  /// Runs an attempt to get the lease, with any conditions of this user.
  ///
  /// @param result what the caller is told, which may be a timeout before the attempt has ended
  /// @return empty if the lease is refused
  default CompletionStage<Optional<Holding>> acquire(
      SampoClient client,
      ByteString key,
      Supplier<CompletionStage<Optional<Holding>>> attempt,
      CompletionStage<Boolean> result) {
    return attempt.get();
  }

  /// Whether a release during an attempt means that this user no longer wants the lease.
  default boolean givesUpByRelease() {
    return true;
  }

  /// Whether this user may take the lease away from an owner.
  default boolean mayReplace(String owner) {
    return false;
  }

  /// Whether the previous owner is likely to release the lease just when this user asks for it.
  default boolean followsHandOver() {
    return false;
  }

  /// Whether anybody is left to use the lease, and to release it.
  default boolean isRunning() {
    return true;
  }

  /// The end of the actor that asks for the lease now, if that will not release it.
  ///
  /// @param watcher ends only after the application's actors
  default Optional<CompletionStage<?>> endWithoutRelease(ActorSystem<?> watcher) {
    return Optional.empty();
  }

  /// Completes when the work under the lease has stopped, after a call of `release`.
  ///
  /// @param watcher ends only after the application's actors
  default CompletionStage<?> stopped(ActorSystem<?> watcher) {
    return CompletableFuture.completedStage(null);
  }

  /// Called after the callbacks of a lost lease.
  default void hasLost() {}
}
