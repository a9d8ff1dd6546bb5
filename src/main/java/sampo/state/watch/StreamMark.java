package sampo.state.watch;

import java.util.stream.LongStream;

/// The part of a stream that the [Hub] knows: the first revision that the stream has to read, and
/// how to wake it. The mark is guarded by the lock of the hub.
final class StreamMark {

  /// No revision.
  static final long NONE = Long.MAX_VALUE;

  private final String client;
  private final String user;
  private final Runnable wake;

  /// The first revision since the last [#take] that concerns the stream; [#NONE] if there is none.
  private long first = NONE;

  /// The first revisions that the synced and the unsynced watchers needed at the last [#take]. The
  /// stream may be sending them right now, which [#lag] does not show.
  private long synced = NONE;

  private long unsynced = NONE;

  private volatile StreamLag lag = new StreamLag(0, 0, NONE);

  /// How far a stream is behind, for metrics.
  ///
  /// @param watchers the number of its watchers
  /// @param slow the number of those that have not been sent all their events
  /// @param from the first revision that the stream still has to read; [#NONE] if there is none
  record StreamLag(int watchers, int slow, long from) {}

  /// @param client the address of the client; empty if it has none
  /// @param user the user who opened the stream; empty if there is none
  StreamMark(String client, String user, Runnable wake) {
    this.client = client;
    this.user = user;
    this.wake = wake;
  }

  /// Marks the stream, unless it is already marked. Returns whether it was not marked before.
  boolean set(long revision) {
    boolean isFirst = first == NONE;
    first = isFirst ? revision : first;
    return isFirst;
  }

  /// Removes the mark and returns its revision.
  long take(long syncedFrom, long unsyncedFrom) {
    long taken = first;
    synced = Math.min(syncedFrom, taken);
    unsynced = unsyncedFrom;
    first = NONE;
    return taken;
  }

  /// The first revision that the stream may still read; [#NONE] if it is up to date.
  long firstNeeded() {
    return Math.min(first, lag.from());
  }

  /// The same after a revision, so that a watcher far behind does not hide one that keeps up.
  long firstNeededAfter(long revision) {
    return LongStream.of(first, synced, unsynced, lag.from())
        .filter(needed -> needed > revision)
        .min()
        .orElse(NONE);
  }

  String client() {
    return client;
  }

  String user() {
    return user;
  }

  void wake() {
    wake.run();
  }

  StreamLag lag() {
    return lag;
  }

  void setLag(StreamLag now) {
    lag = now;
  }
}
