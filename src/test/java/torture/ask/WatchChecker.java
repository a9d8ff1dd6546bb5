package torture.ask;

import static sampo.tools.verify.Guarantee.KEEPS_UP;
import static sampo.tools.verify.Guarantee.NEVER_WRONG;
import static sampo.tools.verify.Guarantee.RESUMABLE;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.client.WatchUpdate;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Violation;
import sampo.tools.verify.watches.EventHistory;
import sampo.tools.verify.watches.WatcherChecker;

/// Compares the updates of one watch with the event history. Each list must have exactly the pairs
/// of its revision. The changes after a list are judged as those of a watcher of etcd's API. So a
/// client that applies all updates has the keys of the store at each revision that it is told.
final class WatchChecker {

  /// `SampoClient` says that a watch is interrupted after three attempts of 3 s, and then waits for
  /// 1.5 s. The rest is for a busy machine.
  static final Duration LONGEST_DELAY = Duration.ofSeconds(15);

  private final String who;
  private final ByteString prefix;
  private final EventHistory eventHistory;
  private final Consumer<Violation> violations;
  private final List<KeyValue> listed = new ArrayList<>();

  /// When the client had received everything up to a revision.
  private final NavigableMap<Long, Long> complete = new TreeMap<>();

  /// The judge of the changes since the last list; null while there is no whole list.
  private @Nullable WatcherChecker changes;

  WatchChecker(
      String who, String prefix, EventHistory eventHistory, Consumer<Violation> violations) {
    this.who = who;
    this.prefix = ByteString.copyFromUtf8(prefix);
    this.eventHistory = eventHistory;
    this.violations = violations;
  }

  void judge(WatchClient.Received received) {
    switch (received.update()) {
      case WatchUpdate.Listed(long revision, var pairs, boolean isLast) -> {
        listed.addAll(pairs);
        if (isLast) {
          judgeList(revision);
        }
      }
      case WatchUpdate.Events(long revision, var events) ->
          changes().received(received.nanos(), response(revision, events));
      case WatchUpdate.Compacted(long revision) -> {
        // The list of the revision before may have been interrupted.
        if (!eventHistory.isCompacted(revision - 1, received.nanos())) {
          report(RESUMABLE, "lost the changes from " + revision + " on, which are not compacted");
        }
        listed.clear();
        changes = null;
      }
      case WatchUpdate.Progress _, WatchUpdate.Interrupted _ -> {}
    }
    long revision = WatchClient.completeRevision(received.update());
    if (revision > 0) {
      changes().progressed(revision);
      complete.putIfAbsent(revision, received.nanos());
    }
  }

  private WatcherChecker changes() {
    if (changes == null) {
      report(RESUMABLE, "received changes before a whole list");
      changes = watcher(0);
    }
    return changes;
  }

  private WatcherChecker watcher(long listedRevision) {
    var request =
        WatchCreateRequest.newBuilder()
            .setKey(prefix)
            .setRangeEnd(KeyRange.endOfPrefix(prefix))
            .setStartRevision(listedRevision + 1)
            .build();
    return new WatcherChecker(who, eventHistory, request, listedRevision, violations);
  }

  private static WatchResponse response(long revision, List<Event> events) {
    return WatchResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(revision))
        .addAllEvents(events)
        .build();
  }

  private void judgeList(long revision) {
    Set<KeyValue> differing = new HashSet<>(pairsAt(revision).values());
    for (var pair : listed) {
      if (!differing.remove(pair)) {
        report(NEVER_WRONG, "listed %s at %d, which was not there".formatted(text(pair), revision));
      }
    }
    differing.forEach(pair ->
        report(NEVER_WRONG, "listed the keys at %d without %s".formatted(revision, text(pair))));
    listed.clear();
    changes = watcher(revision);
  }

  private Map<ByteString, KeyValue> pairsAt(long revision) {
    var pairs = new HashMap<ByteString, KeyValue>();
    eventHistory
        .events()
        .filter(event -> event.getKv().getKey().startsWith(prefix))
        .takeWhile(event -> event.getKv().getModRevision() <= revision)
        .forEach(event -> {
          if (event.getType() == Event.EventType.PUT) {
            pairs.put(event.getKv().getKey(), event.getKv());
          } else {
            pairs.remove(event.getKv().getKey());
          }
        });
    return pairs;
  }

  /// Judges how soon the client received the puts of others after its first list. Only for a client
  /// that always waits for the next update.
  ///
  /// @return the longest served time between the success of a put and its event
  Duration judgeDelays(Collection<PutAttempt> attempts, ServedTime served) {
    var longest = Duration.ZERO;
    for (var attempt : attempts) {
      if (attempt.effect() instanceof PutAttempt.Once(long revision)
          && !complete.isEmpty()
          && revision > complete.firstKey()) {
        var received = complete.ceilingEntry(revision);
        long until = received == null ? Long.MAX_VALUE : received.getValue();
        var delay = served.between(attempt.endedNanos(), Math.max(until, attempt.endedNanos()));
        if (delay.compareTo(LONGEST_DELAY) > 0) {
          report(
              KEEPS_UP,
              "waited, and learned %s %d ms later while members served"
                  .formatted(attempt, delay.toMillis()));
        }
        longest = delay.compareTo(longest) > 0 ? delay : longest;
      }
    }
    return longest;
  }

  private void report(Guarantee guarantee, String what) {
    violations.accept(new Violation(guarantee, who, what));
  }

  private static String text(KeyValue pair) {
    return "%s = %s of revision %d"
        .formatted(
            pair.getKey().toStringUtf8(), pair.getValue().toStringUtf8(), pair.getModRevision());
  }
}
