package sampo.client.recipes;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The place of one caller in the queue of a lock or an election, with the states of [PlaceState].
public interface Place {

  LockQueue queue();

  /// The create revision of the key.
  long revision();

  /// Whether the key waits for its turn, and is older than that of another place.
  boolean waitsAhead(Place other);

  /// Whether the key is being deleted, or will be.
  boolean isLeaving();

  /// The reason why the owner has lost its place. A release may find one too.
  Optional<String> loss();

  /// Completes when the place is [PlaceState#GONE], or its session has ended. It never fails.
  CompletableFuture<Void> gone();
}
