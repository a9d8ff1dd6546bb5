package sampo.client;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletionStage;

/// A lock that belongs to no thread, for code that must not block. Thread-safe.
///
/// Other code takes a [sampo.coordination.FencedLock].
public final class HeldLock implements AutoCloseable {

  private final SampoClient client;
  private final LockWaiter place;

  HeldLock(SampoClient client, LockWaiter place) {
    this.client = client;
    this.place = place;
  }

  /// The revision at which the key of the lock was created. Each owner has a higher one than all
  /// owners before it. Send it with each request to the protected resource, which must refuse a
  /// lower token than the highest it has seen. It is [sampo.coordination.Fence#token].
  public long fencingToken() {
    return place.revision();
  }

  /// The key of the lock. A transaction that compares its create revision with the fencing token
  /// has an effect only while the lock is held, whatever the clocks say.
  public ByteString key() {
    return place.key();
  }

  /// Whether the lock is neither released nor lost. False before another owner can have the lock,
  /// unless somebody deletes its key or revokes its lease: the client learns of that a moment
  /// later.
  public boolean isHeld() {
    return place.isHeld();
  }

  /// Completes when the session ends or the key is deleted while the lock is held, and never after
  /// a release. The owner must then stop its work: the lock does not come back, also not in a
  /// [RenewingSession].
  public CompletionStage<Void> lost() {
    return client.signal(place.lost());
  }

  /// Releases the lock (`Unlock` in etcd). A second call has no effect.
  ///
  /// @return completes when the lock is free. While no member is reachable, the client goes on
  ///   trying; the stage fails if the session ends before that, and then the lock becomes free with
  ///   the lease. It also fails if the members reject the release; the client retries that too.
  public CompletionStage<Void> release() {
    return client.deliver(place.release());
  }

  /// Releases the lock, and blocks until it is free or its session has ended, at most for the
  /// timeout of a request; after that the client goes on trying. It throws nothing, and a second
  /// call is harmless.
  @Override
  public void close() {
    place.close();
  }
}
