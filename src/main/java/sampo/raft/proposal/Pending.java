package sampo.raft.proposal;

/// A pending request, identified by a number.
///
/// @param <R> the response
public abstract class Pending<R> extends Delayed<R> {

  private long number;
  private long sinceNanos;
  private long takenNanos;
  private long servedNanos;
  private long index;

  Pending() {}

  /// When the Raft actor took the request, as [System#nanoTime]; 0 if it has not.
  public final long takenNanos() {
    return takenNanos;
  }

  /// When the store began to work on it, as [System#nanoTime]; 0 if it has not.
  public final long servedNanos() {
    return servedNanos;
  }

  /// The log entry of a proposal; 0 for a read.
  public final long index() {
    return index;
  }

  final void taken(long nanos) {
    takenNanos = nanos;
  }

  final void served(long entry, long nanos) {
    index = entry;
    servedNanos = nanos;
  }

  /// The number of the request.
  final long number() {
    return number;
  }

  /// The start of the wait, as [System#nanoTime].
  final long sinceNanos() {
    return sinceNanos;
  }

  /// Called when the request is no longer pending, by the thread that completes it.
  void left() {}

  /// Sets number and start. [PendingRing#enter] publishes them to other threads.
  final void begin(long number, long sinceNanos) {
    this.number = number;
    this.sinceNanos = sinceNanos;
  }
}
