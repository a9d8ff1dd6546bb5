package sampo.client.requests;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol.Kind;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.util.time.Time;

/// Detects in the responses to one client that the history of the cluster has changed, as by a
/// restore from a backup. Its sessions then end, and its watches list again. Thread-safe.
///
/// A response is of another history in these cases:
///
/// - It has another cluster id, unless `sampo.client.check-cluster-id` is off.
/// - It is linearizable, and has a lower revision than the client had seen before the request.
/// - Its revision has grown faster than any cluster writes. Restores add 10^9 by default.
///
/// The last sign fades with the time since the last response, which allows for a million revisions
/// a second. So a client that has sent nothing for 15 minutes misses a restore that keeps the id
/// and adds 10^9.
public final class HistoryChanges {

  /// The header of a watch may have a revision that the cluster has not reached, and a status may
  /// be that of any member.
  private static final Set<Kind> EXAMINED =
      Set.of(
          Kind.RANGE,
          Kind.PUT,
          Kind.DELETE_RANGE,
          Kind.TXN,
          Kind.LEASE_GRANT,
          Kind.LEASE_KEEP_ALIVE);

  /// More than a member lags, and more than a cluster writes in a second.
  private static final long MAX_LAG = 100_000_000;

  private static final long MAX_REVISIONS_PER_SECOND = 1_000_000;

  /// The newest point of the history that the client has seen.
  ///
  /// @param changes the number of changes of the history before it
  /// @param cluster 0 while it is unknown
  /// @param revision 0 while it is unknown
  /// @param nanos the time at which the request for it was started, in [Time#nanoTime] units
  public record Seen(long changes, long cluster, long revision, long nanos) {}

  private final Time time;
  private final boolean checksClusterId;
  private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();

  /// Changes only under the lock of this object.
  private volatile Seen seen = new Seen(0, 0, 0, 0);

  private volatile @Nullable ByteString readableKey;
  private volatile String lastSign = "";

  public HistoryChanges(Time time, boolean checksClusterId) {
    this.time = time;
    this.checksClusterId = checksClusterId;
  }

  public boolean checksClusterId() {
    return checksClusterId;
  }

  public Seen seen() {
    return seen;
  }

  /// The step that examines the response to a request that has not been sent yet. It must run
  /// before the caller gets the response.
  public <R> Consumer<R> examination(ClientRequest<R> request) {
    var before = seen;
    long started = time.nanoTime();
    return response -> examine(before, started, request, request.header().apply(response));
  }

  private void examine(
      Seen before, long startedNanos, ClientRequest<?> request, ResponseHeader header) {
    if (header.getRevision() == 0 || !EXAMINED.contains(request.kind())) {
      return;
    }
    String sign;
    synchronized (this) {
      if (seen.changes != before.changes) {
        return; // the response may be of the earlier history
      }
      sign = signOfChange(before, request, header);
      if (sign != null || header.getRevision() >= seen.revision) {
        long changes = seen.changes + (sign != null ? 1 : 0);
        seen = new Seen(changes, header.getClusterId(), header.getRevision(), startedNanos);
      }
    }
    if (sign != null) {
      lastSign = sign;
      listeners.forEach(Runnable::run);
    }
  }

  /// The reason why the history that was seen cannot have led to a response; null if it can.
  private @Nullable String signOfChange(
      Seen before, ClientRequest<?> request, ResponseHeader header) {
    long cluster = header.getClusterId();
    long revision = header.getRevision();
    if (checksClusterId && seen.cluster != 0 && cluster != 0 && cluster != seen.cluster) {
      return ("the id of the cluster has changed from %x to %x, as by a restore; to keep sessions"
              + " when a cluster moves, turn sampo.client.check-cluster-id off")
          .formatted(seen.cluster, cluster);
    }
    long seconds = TimeUnit.NANOSECONDS.toSeconds(time.nanoTime() - seen.nanos);
    boolean hasLeapt =
        seen.revision != 0
            && revision - seen.revision > MAX_LAG + seconds * MAX_REVISIONS_PER_SECOND;
    return hasLeapt || (revision < before.revision && request.isLinearizable())
        ? "the revision has changed from %d to %d, as by a restore"
            .formatted(seen.revision, revision)
        : null;
  }

  /// The sign of the last change, for the log.
  public String lastSign() {
    return lastSign;
  }

  /// Runs a step at each change.
  ///
  /// @return makes the client forget the step
  public Runnable atChange(Runnable step) {
    listeners.add(step);
    return () -> listeners.remove(step);
  }

  /// Notes a key that the user may read. A linearizable read of it tells a member that lags from a
  /// cluster that was restored.
  public void mayRead(ByteString key) {
    readableKey = key;
  }

  public Optional<ByteString> readableKey() {
    return Optional.ofNullable(readableKey);
  }
}
