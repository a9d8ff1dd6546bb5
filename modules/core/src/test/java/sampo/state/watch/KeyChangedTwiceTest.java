package sampo.state.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.state.watch.Requests.watchFrom;
import static sampo.state.watch.WatchedStore.utf8;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.raft.proposal.RequestChecks;

/// Transactions that change one key twice in one revision. As in etcd, the check for overlapping
/// operations accepts them if the deletion has an open end.
final class KeyChangedTwiceTest {

  private static final RequestOp DELETE =
      RequestOp.newBuilder()
          .setRequestDeleteRange(
              DeleteRangeRequest.newBuilder().setKey(utf8("a")).setRangeEnd(KeyRange.ZERO_BYTE))
          .build();
  private static final RequestOp PUT = put(PutRequest.newBuilder().setValue(utf8("new")));

  /// Its event log holds nothing, so watchers read their history from the store.
  private final WatchedStore store =
      new WatchedStore(0, new WatchLimits(WatchedStore.WINDOW, 2 << 20, 4, 1000), Runnable::run);

  @BeforeEach
  void putAtRevision2() {
    store.put("k", "old");
  }

  private static RequestOp put(PutRequest.Builder put) {
    return RequestOp.newBuilder().setRequestPut(put.setKey(utf8("k"))).build();
  }

  private void txn(RequestOp... operations) {
    var txn = TxnRequest.newBuilder().addAllSuccess(List.of(operations)).build();
    RequestChecks.check(txn, 128);
    store.txn(txn);
  }

  private List<String> values() {
    var range = RangeRequest.newBuilder().setKey(utf8("k")).build();
    return store.store().view().range(range).getKvsList().stream()
        .map(keyValue -> keyValue.getValue().toStringUtf8())
        .toList();
  }

  private String eventsFrom(long revision) {
    var client = store.client();
    store.open(client).request(watchFrom(revision, "k"));
    return client.lines().getLast();
  }

  @Test
  void aCompactionAtTheRevisionKeepsTheDeletionAndThePut() {
    txn(DELETE, PUT);
    store.compact(3);

    assertThat(values()).containsExactly("new");
    assertThat(eventsFrom(3)).isEqualTo("0 @3: 3 delete k, 3 put k=new");
  }

  @Test
  void aCompactionAtTheRevisionKeepsThePutAndTheDeletion() {
    txn(PUT, DELETE);
    store.compact(3);

    assertThat(values()).isEmpty();
    assertThat(eventsFrom(3)).isEqualTo("0 @3: 3 put k=new, 3 delete k");
  }

  @Test
  void theNextCompactionRemovesWhatWasOnlyKeptForWatchers() {
    txn(DELETE, PUT);
    store.compact(3);
    store.compact(store.put("other", "v"));

    assertThat(values()).containsExactly("new");
    assertThat(store.store().view().history(utf8("k"), 10)).hasSize(1);
  }

  /// Release 0.2.0 deletes the first of the two changes. Members compare their hashes during a
  /// rolling upgrade, so the hash must be the one that 0.2.0 computes.
  @Test
  void theHashDoesNotCountWhatIsOnlyKeptForWatchers() {
    txn(DELETE, PUT);
    var batch = store.begin();
    batch.compact(CompactionRequest.newBuilder().setRevision(3).build(), false);
    store.commit(batch);
    var beforeTheSweep = store.store().view().hash(0);
    while (store.store().compactSlice(1)) {}

    assertThat(store.store().view().hash(0)).isEqualTo(beforeTheSweep);
    assertThat(beforeTheSweep.hash()).isEqualTo(1222395936);
  }

  @Test
  void aPutThatNeedsTheKeyWhichItsTransactionDeletesChangesNothing() {
    for (var needsKey :
        List.of(
            PutRequest.newBuilder().setIgnoreValue(true),
            PutRequest.newBuilder().setIgnoreLease(true))) {
      var batch = store.begin();
      var txn = TxnRequest.newBuilder().addSuccess(DELETE).addSuccess(put(needsKey)).build();
      assertThatThrownBy(() -> batch.txn(txn)).hasMessage(EtcdError.KEY_NOT_FOUND.text());
      store.commit(batch);

      assertThat(values()).containsExactly("old");
      assertThat(store.store().view().revision()).isEqualTo(2);
    }
  }
}
