package twin;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import process.fixture.Bytes;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import twin.Step.Place;

/// The states that were real, and those that each directory stands for. A state is the keys with
/// the hashes of their values, and has the number of the write that made it. Revisions are left
/// out, because the servers choose different ones after a restore.
///
/// Steps on one member of three change nothing here: a quorum still has every write, so the member
/// must catch up or refuse.
final class Model {

  /// The states that a directory stands for.
  ///
  /// @param states one state; for a hot copy, all from its beginning to its end
  /// @param startup counts the startups of the whole cluster; 0 for files that no member has opened
  private record Content(List<Integer> states, int startup) {}

  private static final Content EMPTY = new Content(List.of(0), 0);

  private final List<Map<String, Integer>> states = new ArrayList<>(List.of(Map.of()));
  private final Map<Place, Content> places = new EnumMap<>(Map.of(Place.DATA, EMPTY));

  /// The states since the last startup of the whole cluster.
  private final List<Integer> run = new ArrayList<>();

  private int startups;
  private int backup;
  private int hotCopyBegin;

  /// The small value of the next write, which no other write has.
  String nextValue() {
    return "<value of write %d>".formatted(states.size());
  }

  /// The next write, which has the same effect if it is retried.
  TxnRequest next(Step.Load load, boolean deletes) {
    int number = states.size();
    var txn = TxnRequest.newBuilder();
    if (deletes) {
      states.get(present()).keySet().stream()
          .filter(key -> key.startsWith("key/") && Math.floorMod(key.hashCode() + number, 4) == 0)
          .sorted()
          .limit(20)
          .map(key -> DeleteRangeRequest.newBuilder().setKey(Bytes.of(key)))
          .forEach(delete -> txn.addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete)));
    }
    for (int i = 0; i < load.keys; i++) {
      txn.addSuccess(put("key/%d/%d".formatted(number, i), Bytes.of(nextValue())));
    }
    if (load.bytes > 0) {
      txn.addSuccess(put("large", Bytes.of("%09d ".formatted(number).repeat(load.bytes / 10))));
    }
    return txn.build();
  }

  private static RequestOp.Builder put(String key, ByteString value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(Bytes.of(key)).setValue(value));
  }

  void written(TxnRequest txn) {
    var state = new HashMap<>(states.get(present()));
    for (RequestOp op : txn.getSuccessList()) {
      if (op.hasRequestPut()) {
        var put = op.getRequestPut();
        state.put(put.getKey().toStringUtf8(), put.getValue().hashCode());
      } else {
        state.remove(op.getRequestDeleteRange().getKey().toStringUtf8());
      }
    }
    states.add(state);
    reach(states.size() - 1);
  }

  private void reach(int state) {
    run.add(state);
    places.put(Place.DATA, new Content(List.of(state), startups));
  }

  private int present() {
    return at(Place.DATA).states().getLast();
  }

  private Content at(Place place) {
    return Objects.requireNonNull(places.get(place));
  }

  void starting() {
    startups++;
    run.clear();
  }

  /// Compares the keys of a member with the data directory's states. The first member that serves
  /// decides among those of a hot copy, and the others must agree.
  Outcome served(String member, RangeResponse response) {
    Map<String, Integer> state =
        response.getKvsList().stream()
            .collect(
                Collectors.toMap(kv -> kv.getKey().toStringUtf8(), kv -> kv.getValue().hashCode()));
    int number = states.indexOf(state);
    List<Integer> expected = at(Place.DATA).states();
    if (expected.contains(number)) {
      reach(number);
      return new Outcome.Right();
    }
    return new Outcome.Wrong(
        "%s serves %s with %d keys, instead of the state after write %s with %d"
            .formatted(
                member,
                number < 0 ? "a state that never existed" : "the state after write " + number,
                state.size(),
                expected.size() == 1 ? present() : expected.getFirst() + " to " + present(),
                states.get(present()).size()));
  }

  void savedBackup() {
    backup = present();
  }

  void restoredBackup() {
    places.put(Place.RESTORED, new Content(List.of(backup), 0));
  }

  void restoredCopy() {
    places.put(Place.RESTORED, new Content(at(Place.COPY).states(), 0));
  }

  void emptied() {
    places.put(Place.DATA, EMPTY);
  }

  void beginHotCopy() {
    hotCopyBegin = present();
  }

  void endHotCopy() {
    places.put(Place.COPY, new Content(since(hotCopyBegin), startups));
  }

  /// The last copy counts, whatever the target had before.
  ///
  /// There is one exception, which no member can know of: a hot copy is unpacked over the files
  /// from which it was taken, with no startup in between. The same files result from a hot copy
  /// that lasts until the members stop, so the later states of that run are right too.
  void copied(Place from, Place to, boolean deletes) {
    Content source = at(from);
    boolean isOfThisRun = source.startup() == startups && at(Place.DATA).startup() == startups;
    places.put(
        to,
        to == Place.DATA && !deletes && isOfThisRun
            ? new Content(since(source.states().getFirst()), startups)
            : source);
  }

  private List<Integer> since(int state) {
    return run.stream().dropWhile(each -> each != state).distinct().toList();
  }
}
