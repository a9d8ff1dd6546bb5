package sampo.service;

import actors.exchange.Exchange;
import actors.exchange.HashProtocol.HashQuestion;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Defaults;
import sampo.raft.MemberId;
import sampo.state.integrity.StoreHashes;
import sampo.state.integrity.StoreReport;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.Damage;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.Throttle;
import sampo.storage.MemoryBackend;
import sampo.util.time.Time;

/// Three members that apply the same log, each as far as the test decides, and that respond to
/// requests for their hashes.
final class Trio {

  /// A member.
  final class One {
    final MemberId id;

    /// The index of the newest entry that the member has refused because of a bug.
    long lastRefused;

    final MemoryBackend rows = new MemoryBackend();
    final Store store = Store.open(rows, Defaults.storeLimits());
    final StoreHashes hashes = new StoreHashes(store::view, () -> lastRefused, Throttle.FULL);
    private int applied;
    boolean silent;

    /// Runs before the member responds.
    Runnable beforeAnswer = () -> {};

    One(long id) {
      this.id = new MemberId(id);
    }

    void apply(int entries) {
      int end = Math.min(log.size() - applied, entries) + applied;
      for (Consumer<Batch> entry : List.copyOf(log.subList(applied, end))) {
        Batch batch = store.begin();
        try {
          entry.accept(batch);
        } catch (EtcdException refused) {
          // All members refuse the request in the same way.
        }
        batch.commit(++applied, 1);
      }
    }

    void damage(String key) {
      Damage.value(rows, key);
    }

    private void answer(Exchange.Ask<StoreReport> ask) {
      var question = (HashQuestion) ask.question().apply(1);
      beforeAnswer.run();
      if (!silent && store.appliedIndex() >= question.appliedIndex()) {
        ask.answer().complete(hashes.report(question.revision(), question.compactRevision()));
      }
    }
  }

  private final List<Consumer<Batch>> log = new ArrayList<>();
  private final Map<MemberId, One> all = new HashMap<>();
  final One first = add(1);
  final One second = add(2);
  final One third = add(3);

  private One add(long id) {
    var one = new One(id);
    all.put(one.id, one);
    return one;
  }

  Stream<One> all() {
    return Stream.of(first, second, third);
  }

  void put(String key, String value) {
    var request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .build();
    log.add(batch -> batch.put(request));
  }

  void compact(long revision) {
    var request = CompactionRequest.newBuilder().setRevision(revision).build();
    log.add(batch -> batch.compact(request, false));
  }

  /// All members apply the whole log.
  void applyAll() {
    all().forEach(one -> one.apply(log.size()));
  }

  void keepAll() {
    all().forEach(one -> one.hashes.keep());
  }

  /// Creates the comparison of one member with the others. They respond before its timeout begins,
  /// or never.
  Comparison comparison(One member) {
    Set<MemberId> others = new HashSet<>(all.keySet());
    others.remove(member.id);
    return new Comparison(
        new Comparison.Context(
            member.id,
            () -> others,
            member.hashes,
            ask -> one(ask.member()).answer(ask),
            Time.SYSTEM));
  }

  private One one(MemberId id) {
    One one = all.get(id);
    if (one == null) {
      throw new AssertionError("no member " + id);
    }
    return one;
  }
}
