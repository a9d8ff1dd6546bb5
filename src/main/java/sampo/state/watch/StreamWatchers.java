package sampo.state.watch;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.fairness.Flow;
import sampo.state.mvcc.EventHistory;

/// The watchers of one stream, and the delivery of events to them.
///
/// A watcher is either synced or unsynced. Synced watchers advance together. An unsynced watcher
/// has a cursor of its own ([Watcher#next]) because it starts at an old revision, or because the
/// event log no longer holds what the synced watchers still need. It becomes synced when its cursor
/// has passed the newest revision.
///
/// Invariants:
///
/// - Every synced watcher has been sent all its events up to the revision `position`.
/// - `sorted` has the next events of the synced watchers: they are sorted by watcher, but not yet
///   sent.
/// - `unsorted` is the first revision after those in `sorted` that may concern a synced watcher.
/// - An unsynced watcher has been sent all its events before its cursor, and none from there on.
///
/// [#step] delivers one window of events:
///
/// 1. Take the mark that the [Hub] has set on the stream: the newest revision, and the first one
///    since the last step that concerns any watcher. If none does, `position` moves to the newest.
/// 2. For the synced watchers, read a window from the event log, sort its events by watcher, and
///    send as many responses as the client takes. The rest stays in `sorted` for the next step.
/// 3. For the unsynced watchers, read a window from the smallest cursor on: from the event log, or
///    from the store in the background ([CatchUpScheduler]). Watchers whose events a compaction has
///    removed are canceled.
///
/// Steps 2 and 3 take turns to be first, so that neither group starves the other.
///
/// When users or roles have changed, the watchers that they no longer permit are canceled before
/// anything else is sent. [#send] makes sure of that for each response with events, because the
/// change can come while a window is being delivered.
final class StreamWatchers {

  /// The memory of an id in [#compacted].
  private static final long ID_BYTES = 100;

  private final Hub hub;
  private final Flow flow;
  private final ResponseSink sink;
  private final WatchResponses responses;
  private final StreamMark mark;
  private final CatchUpScheduler.CatchUp catchUp;
  private final WatchPermission permission;
  private final Map<Long, Watcher> watchers = new LinkedHashMap<>();

  /// The ids of watchers that a compaction has canceled. As in etcd they stay in use until the
  /// client cancels them too.
  private final Set<Long> compacted = new HashSet<>();

  private final WatcherIndex<Watcher> synced = new WatcherIndex<>();
  private final UnsyncedWatchers unsynced = new UnsyncedWatchers();
  private long position;
  private SortedEvents sorted = SortedEvents.empty();

  /// [StreamMark#NONE] if there is no such revision.
  private long unsorted = StreamMark.NONE;

  private boolean unsyncedFirst;

  /// The users and roles with which all watchers were last checked.
  private Object permitted;

  /// Bytes of the events sent since the client was last known to be ready.
  private long sentBytes;

  StreamWatchers(
      Hub hub,
      ResponseSink sink,
      WatchResponses responses,
      StreamMark mark,
      CatchUpScheduler.CatchUp catchUp,
      WatchPermission permission,
      Flow flow) {
    this.flow = flow;
    this.hub = hub;
    this.sink = sink;
    this.responses = responses;
    this.mark = mark;
    this.catchUp = catchUp;
    this.permission = permission;
    this.permitted = permission.basis();
  }

  // -- the set of watchers

  /// The number of ids in use.
  int count() {
    return watchers.size() + compacted.size();
  }

  boolean isTaken(long id) {
    return watchers.containsKey(id) || compacted.contains(id);
  }

  /// Takes the memory for another watcher.
  ///
  /// @return false if there is too little
  boolean takeMemory(KeyRange keys) {
    boolean enough = hub.memory().takeLasting(Watcher.bytes(keys), flow.connection());
    if (!enough) {
      giveBackMemory(keys);
    }
    return enough;
  }

  /// Gives back the memory of a watcher that was refused or removed.
  void giveBackMemory(KeyRange keys) {
    hub.memory().giveBackLasting(Watcher.bytes(keys), flow.connection());
  }

  /// Adds a watcher that has its memory.
  void add(Watcher watcher) {
    watchers.put(watcher.id, watcher);
    // The hub marks the stream for later commits; earlier events are read as history.
    place(watcher, hub.add(watcher));
  }

  /// Adds a watcher whose first revision is compacted, which cancels it at once.
  void addCompacted(long id, long compactRevision) {
    compacted.add(id);
    var _ = hub.memory().takeLasting(ID_BYTES, flow.connection());
    responses.compacted(id, compactRevision);
  }

  /// Cancels a watcher on request of the client. An unknown id is ignored, as in etcd.
  void cancel(long id) {
    var watcher = watchers.get(id);
    if (watcher != null) {
      remove(watcher);
      responses.canceled(id, hub.store().view().revision());
      publishLag();
    } else if (compacted.remove(id)) {
      hub.memory().giveBackLasting(ID_BYTES, flow.connection());
      responses.canceled(id, hub.store().view().revision());
    }
  }

  private void cancelCompacted(Watcher watcher, long compactRevision) {
    remove(watcher);
    addCompacted(watcher.id, compactRevision);
  }

  /// Cancels the watchers that are no longer permitted, if users or roles have changed.
  private void cancelForbidden() {
    var basis = permission.basis();
    if (basis == permitted) {
      return;
    }
    for (var watcher : List.copyOf(watchers.values())) {
      if (!permission.stillCovers(watcher.keys)) {
        remove(watcher);
        responses.forbidden(watcher.id, hub.store().view().revision());
      }
    }
    permitted = basis;
  }

  private void remove(Watcher watcher) {
    watcher.ended = true;
    watchers.remove(watcher.id);
    hub.remove(watcher);
    synced.remove(watcher.keys, watcher);
    unsynced.remove(watcher);
    sorted.remove(watcher);
    giveBackMemory(watcher.keys);
  }

  /// Forgets all watchers. A second call has no effect.
  void close() {
    for (var watcher : watchers.values()) {
      hub.remove(watcher);
      giveBackMemory(watcher.keys);
    }
    watchers.clear();
    hub.memory().giveBackLasting(ID_BYTES * compacted.size(), flow.connection());
    compacted.clear();
  }

  /// Makes a watcher synced or unsynced, by its cursor.
  ///
  /// @param newest the newest revision for which the hub does not mark the stream
  private void place(Watcher watcher, long newest) {
    if (watcher.next > newest) {
      synced.add(watcher.keys, watcher);
    } else {
      unsynced.add(watcher);
    }
  }

  // -- progress

  /// Answers a progress request. As in etcd there is no answer unless all watchers are up to date.
  void answerProgress() {
    if (!watchers.isEmpty() && watchers.values().stream().allMatch(this::isUpToDate)) {
      responses.progressOfAll(position);
      watchers.values().forEach(watcher -> watcher.resumesAt = position);
    }
  }

  /// Sends a progress notification to each watcher that wants it and was sent nothing since the
  /// last call.
  void notifyProgress() {
    for (var watcher : watchers.values()) {
      if (watcher.wantsProgress) {
        if (watcher.quiet && isUpToDate(watcher) && sink.isReady()) {
          responses.progress(watcher.id, position);
          watcher.resumesAt = position;
        }
        watcher.quiet = true;
      }
    }
  }

  boolean areResumable() {
    long oldest = hub.store().view().compactRevision();
    return watchers.values().stream().allMatch(watcher -> watcher.resumesAt >= oldest);
  }

  /// Whether a watcher has reached its start revision and was sent all its events up to `position`.
  private boolean isUpToDate(Watcher watcher) {
    return areSyncedUpToDate() && watcher.start <= position && !unsynced.contains(watcher);
  }

  private boolean areSyncedUpToDate() {
    return unsorted == StreamMark.NONE && sorted.isEmpty();
  }

  /// Updates what the metrics show of this stream.
  void publishLag() {
    int slow = areSyncedUpToDate() ? unsynced.size() : watchers.size();
    mark.setLag(new StreamMark.StreamLag(watchers.size(), slow, firstDue()));
  }

  /// The first revision that a watcher may still have to be sent; [StreamMark#NONE] if there is
  /// none.
  private long firstDue() {
    return Math.min(firstDueOfSynced(), unsynced.first());
  }

  private long firstDueOfSynced() {
    return sorted.isEmpty() ? unsorted : position + 1;
  }

  /// The revision up to which all watchers have been sent all their events.
  long completeUpTo() {
    return Math.min(position, firstDue() - 1);
  }

  // -- delivery

  /// Delivers one window of events; returns whether there may be more to deliver.
  boolean step() {
    if (!areSyncedUpToDate() && !sink.isReady()) {
      return false;
    }
    var due = hub.take(mark, firstDueOfSynced(), unsynced.first());
    unsorted = Math.min(unsorted, due.first());
    position = areSyncedUpToDate() ? due.newest() : position;
    if (!sink.isReady()) {
      return false;
    }
    cancelForbidden();
    sentBytes = 0;
    unsyncedFirst = !unsyncedFirst;
    boolean moved = unsyncedFirst && serveUnsynced(due.newest());
    moved |= serveSynced(due.newest());
    moved |= !unsyncedFirst && serveUnsynced(due.newest());
    return moved;
  }

  private boolean serveSynced(long newest) {
    if (areSyncedUpToDate()) {
      return false;
    }
    if (sorted.isEmpty()) {
      var window = readLog(unsorted, newest);
      if (window == null) {
        unsyncAll(newest);
        return true;
      }
      sorted = SortedEvents.forAll(window, synced, hub.limits().window().bytes());
      unsorted = sorted.to() < newest ? sorted.to() + 1 : StreamMark.NONE;
    }
    while (sink.isReady()) {
      var share = sorted.next();
      if (share == null) {
        break;
      }
      var _ = send(share, sorted.to());
    }
    position = sorted.isEmpty() ? sorted.to() : position;
    return true;
  }

  private EventHistory.@Nullable Window readLog(long from, long to) {
    return hub.store().events().read(from, to, hub.limits().window());
  }

  /// Makes all watchers unsynced, except those whose start revision is still to come: the event log
  /// no longer holds the revisions from `unsorted` on.
  private void unsyncAll(long newest) {
    for (var watcher : watchers.values()) {
      if (watcher.next <= newest && !unsynced.contains(watcher)) {
        synced.remove(watcher.keys, watcher);
        watcher.next = Math.max(watcher.next, unsorted);
        unsynced.add(watcher);
      }
    }
    unsorted = StreamMark.NONE;
  }

  private boolean serveUnsynced(long newest) {
    if (unsynced.isEmpty()) {
      return false;
    }
    return switch (readHistory(newest)) {
      case null -> catchUp.hasResult();
      case EventHistory.Compacted() -> {
        cancelAllCompacted();
        yield true;
      }
      case EventHistory.Window window -> {
        deliver(window, newest);
        yield true;
      }
    };
  }

  /// The events from the smallest cursor on; null while they are being read from the store.
  private @Nullable EventHistory readHistory(long newest) {
    if (catchUp.isRequested()) {
      return catchUp.take();
    }
    long from = unsynced.first();
    var window = readLog(from, newest);
    if (window == null) {
      catchUp.request(from, newest);
    }
    return window;
  }

  /// Cancels the watchers whose next events are neither in the store nor in the event log.
  private void cancelAllCompacted() {
    long firstReadable = Math.min(hub.store().removableRevision(), hub.store().events().oldest());
    long compactRevision = hub.store().view().compactRevision();
    unsynced
        .take(0, firstReadable - 1)
        .forEach(watcher -> cancelCompacted(watcher, compactRevision));
  }

  private void deliver(EventHistory.Window window, long newest) {
    var events =
        SortedEvents.forSome(
            window,
            unsynced.index(),
            hub.limits().window().bytes(),
            watcher -> watcher.next >= window.from());
    for (var share = events.next(); share != null; share = events.next()) {
      if (!takesMore()) {
        return;
      }
      unsynced.remove(share.watcher());
      if (send(share, events.to())) {
        place(share.watcher(), newest);
      }
    }
    if (events.isComplete()) {
      for (var watcher : unsynced.take(window.from(), events.to())) {
        watcher.next = events.to() + 1;
        place(watcher, newest);
      }
    }
  }

  /// Whether to send more of a window that is already sorted. Up to the size of a window is sent
  /// even to a client that is not ready: to buffer it costs less than to sort it again.
  private boolean takesMore() {
    return sentBytes < hub.limits().window().bytes() || sink.isReady();
  }

  /// Sends a watcher its events of a window, unless it is no longer permitted.
  ///
  /// @param revision the last revision of the window
  /// @return false if the watcher is canceled
  private boolean send(SortedEvents.Share share, long revision) {
    var watcher = share.watcher();
    cancelForbidden();
    if (watcher.ended) {
      return false;
    }
    responses.events(watcher, share.events(), hub.store().view(), revision);
    watcher.next = revision + 1;
    watcher.quiet = false;
    watcher.resumesAt = share.events().getLast().getKv().getModRevision() + 1;
    hub.sent(share.events().size());
    sentBytes += share.bytes();
    return true;
  }
}
