package sampo.tools.verify.watches;

import static sampo.tools.verify.Guarantee.ATOMIC;
import static sampo.tools.verify.Guarantee.BOOKMARKABLE;
import static sampo.tools.verify.Guarantee.CREATION;
import static sampo.tools.verify.Guarantee.FILTERED;
import static sampo.tools.verify.Guarantee.NEVER_BACK_IN_TIME;
import static sampo.tools.verify.Guarantee.NEVER_WRONG;
import static sampo.tools.verify.Guarantee.ORDERED;
import static sampo.tools.verify.Guarantee.PREVIOUS_PAIR;
import static sampo.tools.verify.Guarantee.RELIABLE;
import static sampo.tools.verify.Guarantee.RESUMABLE;
import static sampo.tools.verify.Guarantee.UNIQUE;

import java.util.BitSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Violation;

/// Compares the responses to one watcher with the event history, one response after another.
public final class WatcherChecker {

  private final String who;
  private final EventHistory eventHistory;
  private final Consumer<Violation> violations;
  private final WatchFilter filter;

  private final BitSet seen = new BitSet();

  /// The indexes of the events that were received, or reported as missing.
  private final BitSet settled = new BitSet();

  /// All matching events below this index are settled.
  private int settledBelow;

  private final Set<Long> revisionsToCheck = new TreeSet<>();
  private int firstReceived = Integer.MAX_VALUE;
  private int lastReceived = -1;
  private long lastRevision;
  private long progress;
  private boolean inFragments;

  /// @param createdAt the revision in the response that created the watcher
  public WatcherChecker(
      String who,
      EventHistory eventHistory,
      WatchCreateRequest request,
      long createdAt,
      Consumer<Violation> violations) {
    this.who = who;
    this.eventHistory = eventHistory;
    this.violations = violations;
    this.filter = WatchFilter.of(request, createdAt);
    this.settledBelow = eventHistory.firstIndexFrom(filter.start());
  }

  /// Judges a response with events.
  ///
  /// @param nanos when it arrived
  public void received(long nanos, WatchResponse response) {
    long first = response.getEvents(0).getKv().getModRevision();
    if (!inFragments && first == lastRevision) {
      report(ATOMIC, "received revision " + first + " in two responses");
    }
    if (response.getFragment() && !filter.request().getFragment()) {
      report(ATOMIC, "received fragments that it had not requested");
    }
    response.getEventsList().forEach(event -> received(nanos, event));
    inFragments = response.getFragment();
    if (!inFragments) {
      revisionsToCheck.forEach(this::checkComplete);
      revisionsToCheck.clear();
    }
    long storeRevision = response.getHeader().getRevision();
    if (storeRevision < lastRevision) {
      report(
          NEVER_WRONG, "received revision " + lastRevision + " from a store at " + storeRevision);
    }
  }

  private void received(long nanos, Event event) {
    long revision = event.getKv().getModRevision();
    int index = eventHistory.indexOf(event);
    if (index < 0) {
      report(NEVER_WRONG, "received an event that never happened: " + text(event));
      return;
    }
    if (!filter.matches(event)) {
      report(FILTERED, "received an event that it had not requested: " + text(event));
    } else if (revision < filter.start()) {
      report(NEVER_BACK_IN_TIME, "started at " + filter.start() + " and received " + text(event));
    } else if (revision <= progress) {
      report(BOOKMARKABLE, "received after progress to " + progress + ": " + text(event));
    } else if (seen.get(index)) {
      report(UNIQUE, "received twice: " + text(event));
    } else if (index < lastReceived) {
      report(
          ORDERED, "received " + text(event) + " after " + text(eventHistory.event(lastReceived)));
    }
    compare(nanos, event, eventHistory.event(index));
    seen.set(index);
    settled.set(index);
    revisionsToCheck.add(revision);
    firstReceived = Math.min(firstReceived, index);
    lastReceived = Math.max(lastReceived, index);
    lastRevision = Math.max(lastRevision, revision);
  }

  private void compare(long nanos, Event received, Event expected) {
    KeyValue pair = received.getKv();
    if (pair.getCreateRevision() != expected.getKv().getCreateRevision()
        || pair.getVersion() != expected.getKv().getVersion()) {
      report(CREATION, "received " + text(received) + " instead of " + text(expected));
    } else if (received.getType() != expected.getType() || !pair.equals(expected.getKv())) {
      report(NEVER_WRONG, "received " + text(received) + " instead of " + text(expected));
    }
    boolean mayBeMissing =
        !filter.request().getPrevKv() || eventHistory.isCompacted(pair.getModRevision() - 1, nanos);
    boolean isRequested = filter.request().getPrevKv();
    boolean isRight =
        received.hasPrevKv()
            ? isRequested && received.getPrevKv().equals(expected.getPrevKv())
            : mayBeMissing;
    if (!isRight && (received.hasPrevKv() || expected.hasPrevKv())) {
      report(
          PREVIOUS_PAIR,
          "received %s with the previous pair %s instead of %s"
              .formatted(text(received), text(received.getPrevKv()), text(expected.getPrevKv())));
    }
  }

  private void checkComplete(long revision) {
    for (int index = eventHistory.firstIndexFrom(revision); isAt(index, revision); index++) {
      if (isMissing(index)) {
        report(
            ATOMIC,
            "received revision " + revision + " without " + text(eventHistory.event(index)));
        settled.set(index);
      }
    }
  }

  private boolean isAt(int index, long revision) {
    return index < eventHistory.size()
        && eventHistory.event(index).getKv().getModRevision() == revision;
  }

  private boolean isMissing(int index) {
    return !settled.get(index) && filter.includes(eventHistory.event(index));
  }

  /// Judges a progress notification: all events up to a revision have been sent. A client that
  /// resumes after this revision must not resume before its start revision.
  public void progressed(long revision) {
    if (revision < progress) {
      report(BOOKMARKABLE, "progressed to " + revision + " after " + progress);
    }
    long start = filter.request().getStartRevision();
    if (revision + 1 < start) {
      report(BOOKMARKABLE, "starts at " + start + " and progressed to " + revision);
    }
    progress = Math.max(progress, revision);
    mustBeCompleteTo(revision, BOOKMARKABLE, BOOKMARKABLE);
  }

  /// Judges a cancellation by a compaction: the next event of the watcher must be compacted.
  public void canceledByCompaction(long compactRevision) {
    long next = Math.max(filter.start(), lastRevision + 1);
    if (next >= compactRevision) {
      report(RESUMABLE, "was canceled by a compaction of " + compactRevision + " before " + next);
    }
  }

  /// Checks that all events up to a revision have been received.
  public void mustBeCompleteTo(long revision) {
    mustBeCompleteTo(revision, RESUMABLE, RELIABLE);
  }

  /// Judges the end of the stream: the received events must have no gap.
  public void ended() {
    mustBeCompleteTo(inFragments ? lastRevision - 1 : lastRevision);
  }

  private void mustBeCompleteTo(long revision, Guarantee atFirst, Guarantee later) {
    while (settledBelow < eventHistory.size()
        && eventHistory.event(settledBelow).getKv().getModRevision() <= revision) {
      if (isMissing(settledBelow)) {
        Guarantee guarantee = settledBelow < firstReceived ? atFirst : later;
        report(
            guarantee,
            "had not received all events up to "
                + revision
                + ": "
                + text(eventHistory.event(settledBelow)));
        settled.set(settledBelow);
      }
      settledBelow++;
    }
  }

  private void report(Guarantee guarantee, String what) {
    violations.accept(new Violation(guarantee, who, what));
  }

  private static String text(Event event) {
    return event.getType() + " " + text(event.getKv());
  }

  private static String text(KeyValue pair) {
    return "%s=%s at %d (created at %d, version %d)"
        .formatted(
            pair.getKey().toStringUtf8(),
            pair.getValue().toStringUtf8(),
            pair.getModRevision(),
            pair.getCreateRevision(),
            pair.getVersion());
  }
}
