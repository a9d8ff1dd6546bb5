package differential.script;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import differential.step.Answer;
import differential.step.Headers;
import differential.step.Ranges;
import differential.step.Step;
import differential.step.UnaryCall;
import differential.step.WatchStep;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest.FilterType;
import sampo.etcd.etcdserverpb.WatchResponse;

/// Watches: several streams with many watchers that have all options and start at past, current,
/// future and compacted revisions. Watchers are cancelled, progress is requested, and streams are
/// half-closed and closed while single and multiple keys are written.
public final class WatchScript implements Script {

  private static final int STREAMS = 4;
  private static final int MAX_WATCHERS = 12;
  private static final int STEPS_BETWEEN_COLLECTIONS = 25;
  private static final int LARGE_VALUE_BYTES = 900_000;
  private static final int KEYS = 20;

  private final Dice dice;
  private final Deque<Step> due = new ArrayDeque<>();
  private final List<Long> putRevisions = new ArrayList<>();
  private final Map<Integer, Map<Long, Long>> starts = new HashMap<>();
  private final Set<Map.Entry<Integer, Long>> early = new HashSet<>();
  private final Set<Integer> halfClosed = new HashSet<>();
  private long first;
  private long revision;
  private long compacted = -1;

  public WatchScript(long seed) {
    dice = new Dice(seed);
    due.add(UnaryCall.of(RangeRequest.newBuilder().setKey(Ranges.ZERO).build()));
    due.add(new WatchStep.StartRecording());
  }

  @Override
  public Step next() {
    if (!due.isEmpty()) {
      // A scheduled step has old revisions, because the steps before it have written.
      Step step = due.removeFirst();
      return step instanceof WatchStep.CollectEvents ? collectEvents() : step;
    }
    if (dice.oneIn(STEPS_BETWEEN_COLLECTIONS)) {
      return collectEvents();
    }
    int kind = dice.between(0, 999);
    if (kind < 640) {
      return UnaryCall.of(write(kind));
    }
    if (kind < 642) {
      return large();
    }
    return kind < 650 ? compaction() : onStream(dice.between(1, STREAMS), kind);
  }

  private Step collectEvents() {
    return new WatchStep.CollectEvents(revision, compacted);
  }

  private Step onStream(int stream, int kind) {
    if (halfClosed.contains(stream)) {
      return kind < 700 ? close(stream) : collectEvents();
    }
    if (kind < 840 && watchers(stream).size() < MAX_WATCHERS) {
      return new WatchStep.Create(stream, watcher());
    }
    if (kind < 920) {
      return cancel(stream, dice.between(0, MAX_WATCHERS + 3));
    }
    if (kind < 955) {
      return progress(stream);
    }
    if (kind < 980) {
      return new WatchStep.EmptyRequest(stream);
    }
    if (kind < 990) {
      halfClosed.add(stream);
      return new WatchStep.HalfClose(stream);
    }
    return close(stream);
  }

  /// Cancels a watcher after it has received all events. Otherwise the answers would depend on
  /// timing: a server may or may not send events in flight before it confirms the cancellation.
  private Step cancel(int stream, long watcher) {
    due.add(new WatchStep.Cancel(stream, watcher));
    return collectEvents();
  }

  private Step close(int stream) {
    halfClosed.remove(stream);
    starts.remove(stream);
    early.removeIf(watcher -> watcher.getKey() == stream);
    due.add(new WatchStep.Close(stream));
    return collectEvents();
  }

  private Step progress(int stream) {
    Map<Long, Long> watchers = new TreeMap<>(watchers(stream));
    watchers.keySet().removeIf(id -> early.contains(Map.entry(stream, id)));
    boolean unanswered =
        watchers.isEmpty() || watchers.values().stream().anyMatch(start -> start > revision);
    due.add(unanswered ? new WatchStep.UnansweredProgress(stream) : new WatchStep.Progress(stream));
    return collectEvents();
  }

  private Map<Long, Long> watchers(int stream) {
    return starts.computeIfAbsent(stream, _ -> new TreeMap<>());
  }

  @Override
  public void onAnswer(Step step, Answer answer) {
    if (answer instanceof Answer.Response(var message)) {
      long before = revision;
      revision = Math.max(revision, Headers.revision(message));
      first = first == 0 ? revision : first;
      if (revision > before && !deletes(step)) {
        putRevisions.add(revision);
      }
    }
    switch (step) {
      case UnaryCall(CompactionRequest compaction, _) when answer instanceof Answer.Response -> {
        compacted = compaction.getRevision();
        putRevisions.removeIf(past -> past <= compacted);
      }
      case WatchStep.Create(int stream, var asked)
          when answer instanceof Answer.Response(WatchResponse response)
              && !response.getCanceled() -> {
        watchers(stream).put(response.getWatchId(), asked.getStartRevision());
        if (0 < asked.getStartRevision() && asked.getStartRevision() < compacted) {
          early.add(Map.entry(stream, response.getWatchId()));
        }
      }
      case WatchStep.Cancel(int stream, long id) -> watchers(stream).remove(id);
      case WatchStep.CollectEvents _ -> {
        early.forEach(watcher -> watchers(watcher.getKey()).remove(watcher.getValue()));
        early.clear();
      }
      default -> {}
    }
  }

  @Override
  public List<Step> finalSteps() {
    List<Step> last = new ArrayList<>();
    last.add(collectEvents());
    for (int stream = 1; stream <= STREAMS; stream++) {
      last.add(new WatchStep.Close(stream));
    }
    return last;
  }

  /// Whether a step deletes keys. The script does not compact at the revision of a deletion,
  /// because etcd keeps deletions at exactly the compacted revision only since 3.4.34.
  private static boolean deletes(Step step) {
    return switch (step) {
      case UnaryCall(DeleteRangeRequest _, _) -> true;
      case UnaryCall(TxnRequest txn, _) ->
          txn.getSuccessList().stream().anyMatch(RequestOp::hasRequestDeleteRange);
      default -> false;
    };
  }

  private WatchCreateRequest watcher() {
    ByteString key = dice.oneIn(20) ? ByteString.EMPTY : key();
    WatchCreateRequest.Builder watcher =
        WatchCreateRequest.newBuilder()
            .setKey(key)
            .setStartRevision(start())
            .setPrevKv(dice.chance(60))
            .setFragment(dice.chance(30))
            .setProgressNotify(dice.chance(20));
    switch (dice.between(0, 5)) {
      case 0, 1 -> watcher.setRangeEnd(Ranges.ZERO);
      case 2 -> watcher.setRangeEnd(key());
      case 3 -> watcher.setRangeEnd(ByteString.copyFromUtf8("x"));
      default -> {}
    }
    if (dice.oneIn(4)) {
      watcher.addFilters(dice.pick(FilterType.NOPUT, FilterType.NODELETE));
    }
    if (dice.oneIn(40)) {
      watcher.addFilters(FilterType.NOPUT).addFilters(FilterType.NODELETE);
    }
    if (dice.oneIn(3)) {
      watcher.setWatchId(dice.between(1, MAX_WATCHERS + 3));
    }
    return watcher.build();
  }

  private long start() {
    return switch (dice.between(0, 19)) {
      case 0 -> revision + dice.between(1, 20);
      case 1 -> dice.pick(-1L, Long.MIN_VALUE);
      case 2 -> compacted > first ? dice.between(1L, compacted - 1) : 0;
      case 3 -> Math.max(compacted, first + 1);
      case 4, 5, 6, 7 -> Math.max(Math.max(compacted, first + 1), revision - dice.between(0, 60));
      default -> 0;
    };
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("w" + number);
  }

  private ByteString key() {
    return key(dice.between(0, KEYS - 1));
  }

  private Message write(int kind) {
    return kind < 400 ? put() : kind < 500 ? delete() : txn();
  }

  private PutRequest put() {
    return PutRequest.newBuilder()
        .setKey(key())
        .setValue(ByteString.copyFromUtf8("v" + dice.between(0, 99)))
        .build();
  }

  private DeleteRangeRequest delete() {
    ByteString key = key();
    DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(key);
    return dice.oneIn(4)
        ? delete.setRangeEnd(key.concat(ByteString.copyFromUtf8(":"))).build()
        : delete.build();
  }

  /// Writes several keys in one revision, not in key order.
  private TxnRequest txn() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    int start = dice.between(0, KEYS - 1);
    int count = dice.between(0, 6);
    for (int i = 0; i < count; i++) {
      RequestOp.Builder op = RequestOp.newBuilder();
      ByteString key = key((start + i * 7) % KEYS);
      txn.addSuccess(
          dice.chance(70)
              ? op.setRequestPut(put().toBuilder().setKey(key))
              : op.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)));
    }
    return txn.build();
  }

  /// Writes three large values and creates a watcher that receives all of them at once.
  private Step large() {
    int stream = dice.between(1, STREAMS);
    ByteString value = dice.bytes(LARGE_VALUE_BYTES);
    long from = revision + 1;
    for (int i = 0; i < 3; i++) {
      due.add(UnaryCall.of(PutRequest.newBuilder().setKey(key(0)).setValue(value).build()));
    }
    due.add(UnaryCall.of(put()));
    due.add(collectEvents());
    if (!halfClosed.contains(stream)) {
      due.add(
          new WatchStep.Create(
              stream,
              WatchCreateRequest.newBuilder()
                  .setKey(key(0))
                  .setStartRevision(from)
                  .setFragment(dice.chance(50))
                  .setPrevKv(dice.chance(50))
                  .build()));
    }
    return UnaryCall.of(put());
  }

  private Step compaction() {
    if (putRevisions.isEmpty()) {
      return collectEvents();
    }
    due.add(new WatchStep.AwaitCaughtUp());
    due.add(
        UnaryCall.of(
            CompactionRequest.newBuilder()
                .setRevision(
                    dice.chance(20)
                        ? revision + 1
                        : putRevisions.get(dice.between(0, putRevisions.size() - 1)))
                .build()));
    return collectEvents();
  }
}
