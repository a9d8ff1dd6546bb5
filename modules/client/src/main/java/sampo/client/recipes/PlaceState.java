package sampo.client.recipes;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/// The states of a caller's place in the queue of a lock or an election, and their transitions.
///
/// ```
/// NEW -> ENTERING -> WAITING -> HELD -> RELEASING -> GONE
/// ```
///
/// That is the path of a caller who gets the lock. One who gives up passes [#WITHDRAWING]. An owner
/// can lose the lock with its session ([#EXPIRED]) or with its key ([#DELETED]).
///
/// Responses, timers and the caller's threads compete. So an event without a transition is no
/// error: it has come too late, and has no effect.
public enum PlaceState {
  /// The place has no key, and waits for places of its session that are leaving the queue.
  NEW,
  /// The transaction that creates the key is in flight.
  ENTERING,
  /// The caller has given up, and that transaction is still in flight.
  CANCELLED,
  /// The key exists, and older keys may be in its way.
  WAITING,
  /// The caller owns the lock.
  HELD,
  /// The owner's session has ended. Its key stays with the lease, so that it has the time to stop.
  EXPIRED,
  /// Somebody has deleted the owner's key. The client finds out whether its lease has gone too.
  DELETED,
  /// The client deletes the key of a caller who has given up.
  WITHDRAWING,
  /// The client deletes the key of an owner.
  RELEASING,
  /// The client sends no further request for this place.
  GONE;

  /// The events of a place.
  public enum Event {
    /// The place needs a key.
    ENTER,
    /// A member has said that the key exists.
    ENTERED,
    /// No older key is in the way.
    TURN,
    /// The caller will never use the lock.
    GIVE_UP,
    /// The owner releases the lock.
    RELEASE,
    /// The owner's session has ended.
    SESSION_ENDED,
    /// A watch or a read has found that the key is gone. A release may be the cause.
    KEY_DELETED,
    /// The release has found no key to delete.
    KEY_MISSING,
    /// The requests of the state have ended, and have left no key that the place must delete.
    FINISHED
  }

  private static final Map<PlaceState, Map<Event, PlaceState>> TRANSITIONS =
      new EnumMap<>(PlaceState.class);

  static {
    NEW.on(Event.ENTER, ENTERING).on(Event.GIVE_UP, GONE);
    ENTERING.on(Event.ENTERED, WAITING).on(Event.GIVE_UP, CANCELLED).on(Event.FINISHED, GONE);
    CANCELLED.on(Event.ENTERED, WITHDRAWING).on(Event.FINISHED, GONE);
    WAITING.on(Event.TURN, HELD).on(Event.ENTER, ENTERING).on(Event.GIVE_UP, WITHDRAWING);
    HELD.on(Event.RELEASE, RELEASING).on(Event.GIVE_UP, WITHDRAWING);
    HELD.on(Event.SESSION_ENDED, EXPIRED).on(Event.KEY_DELETED, DELETED);
    EXPIRED.on(Event.RELEASE, RELEASING).on(Event.GIVE_UP, WITHDRAWING);
    DELETED.on(Event.FINISHED, GONE);
    WITHDRAWING.on(Event.FINISHED, GONE);
    RELEASING.on(Event.KEY_MISSING, DELETED).on(Event.FINISHED, GONE);
  }

  private PlaceState on(Event event, PlaceState next) {
    TRANSITIONS.computeIfAbsent(this, state -> new EnumMap<>(Event.class)).put(event, next);
    return this;
  }

  /// The state after an event; empty if the event has no effect.
  public Optional<PlaceState> after(Event event) {
    return Optional.ofNullable(TRANSITIONS.getOrDefault(this, Map.of()).get(event));
  }

  /// Whether the caller neither owns the lock nor can get it any more.
  public boolean isLeaving() {
    return switch (this) {
      case NEW, ENTERING, WAITING, HELD -> false;
      case CANCELLED, EXPIRED, DELETED, WITHDRAWING, RELEASING, GONE -> true;
    };
  }
}
