package sampo.client;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletionStage;
import sampo.etcd.EtcdError;
import sampo.etcd.LockRecipe;

/// The leadership that a [Session] has won in an election among clients. Thread-safe.
///
/// It ends with its first loss. Most applications take a [sampo.coordination.LeaderLatch], which
/// stands again.
public final class Leadership implements AutoCloseable {

  private final SampoClient client;
  private final LockWaiter place;

  Leadership(SampoClient client, LockWaiter place) {
    this.client = client;
    this.place = place;
  }

  /// The revision at which the key of the leader was created, as [HeldLock#fencingToken].
  public long fencingToken() {
    return place.revision();
  }

  /// The key of the leader, as [HeldLock#key].
  public ByteString key() {
    return place.key();
  }

  /// Whether the session still leads, as [HeldLock#isHeld].
  public boolean isHeld() {
    return place.isHeld();
  }

  /// Completes when the session ends or the key is deleted while it leads, as [HeldLock#lost].
  public CompletionStage<Void> lost() {
    return client.signal(place.lost());
  }

  /// Changes the value of the leader (`Proclaim` in etcd).
  ///
  /// @return fails as a write does, and with ELECTION_NOT_LEADER if the leadership is lost
  public CompletionStage<Void> proclaim(ByteString value) {
    return client
        .txn(LockRecipe.update(place.key(), place.revision(), value, place.session().lease()))
        .thenAccept(answer -> {
          if (!answer.getSucceeded()) {
            throw EtcdError.ELECTION_NOT_LEADER.exception();
          }
        });
  }

  /// Gives the leadership to the next candidate (`Resign` in etcd). Otherwise as
  /// [HeldLock#release].
  public CompletionStage<Void> resign() {
    return client.deliver(place.release());
  }

  /// Resigns, and blocks as [HeldLock#close] does.
  @Override
  public void close() {
    place.close();
  }
}
