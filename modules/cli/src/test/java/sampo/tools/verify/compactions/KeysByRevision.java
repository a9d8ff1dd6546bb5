package sampo.tools.verify.compactions;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Operation;
import sampo.tools.verify.Outcome;
import sampo.tools.verify.watches.EventHistory;

/// Replays the event history to compare reads of all keys with the keys at each revision.
final class KeysByRevision {

  private final EventHistory eventHistory;
  private final TreeMap<ByteString, KeyValue> pairs =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private int index;

  KeysByRevision(EventHistory eventHistory) {
    this.eventHistory = eventHistory;
  }

  /// Reports each read whose response differs from the keys at its revision.
  ///
  /// @param reads successful reads of all keys, each at a revision
  /// @param report accepts a read and a description of the keys at its revision
  void differences(List<Operation> reads, BiConsumer<Operation, String> report) {
    reads.stream()
        .sorted(Comparator.comparingLong(KeysByRevision::at))
        .forEach(read -> {
          replayTo(at(read));
          if (!List.copyOf(pairs.values()).equals(found(read))) {
            report.accept(read, "where there was " + pairs.values());
          }
        });
  }

  private static long at(Operation read) {
    return ((RangeRequest) read.request()).getRevision();
  }

  private static List<KeyValue> found(Operation read) {
    return read.outcome() instanceof Outcome.Answered(RangeResponse response)
        ? response.getKvsList()
        : List.of();
  }

  private void replayTo(long revision) {
    while (index < eventHistory.size()
        && eventHistory.event(index).getKv().getModRevision() <= revision) {
      Event event = eventHistory.event(index++);
      KeyValue pair = event.getKv();
      if (event.getType() == Event.EventType.PUT) {
        pairs.put(pair.getKey(), pair);
      } else {
        pairs.remove(pair.getKey());
      }
    }
  }
}
