package sampo.raft.proposal;

import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.protobuf.ByteString;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.raft.proposal.wire.Proposal;

/// Tests the validation of requests against the rules of etcd's `api/v3rpc/key.go`.
final class RequestChecksTest {

  @Test
  void everyRequestNeedsAKey() {
    refuses(
        EtcdError.KEY_NOT_PROVIDED, () -> RequestChecks.check(RangeRequest.getDefaultInstance()));
    refuses(EtcdError.KEY_NOT_PROVIDED, () -> RequestChecks.check(PutRequest.getDefaultInstance()));
    refuses(
        EtcdError.KEY_NOT_PROVIDED,
        () -> RequestChecks.check(DeleteRangeRequest.getDefaultInstance()));
  }

  /// The limit counts bytes, and a longer name of an earlier release can still be deleted.
  @Test
  void newUsersAndRolesHaveNamesThatABackupOfEtcdCanHold() {
    String longest = "ä".repeat(16_384);
    var proposal = Proposal.newBuilder();
    proposal.getUserAddBuilder().setName(longest);
    passes(() -> ProposalGate.admit(proposal.build()));
    proposal.getUserAddBuilder().setName(longest + "n");
    refuses(EtcdError.REQUEST_TOO_LARGE, () -> ProposalGate.admit(proposal.build()));
    proposal.getRoleAddBuilder().setName(longest);
    passes(() -> ProposalGate.admit(proposal.build()));
    proposal.getRoleAddBuilder().setName(longest + "n");
    refuses(EtcdError.REQUEST_TOO_LARGE, () -> ProposalGate.admit(proposal.build()));
    proposal.getRoleDeleteBuilder().setRole(longest + "n");
    passes(() -> ProposalGate.admit(proposal.build()));
  }

  @Test
  void ignoreValueForbidsAValue() {
    var put = PutRequest.newBuilder().setKey(utf8("k")).setIgnoreValue(true);
    passes(() -> RequestChecks.check(put.build()));
    put.setValue(utf8("v"));
    refuses(EtcdError.VALUE_PROVIDED, () -> RequestChecks.check(put.build()));
  }

  @Test
  void ignoreLeaseForbidsALease() {
    var put = PutRequest.newBuilder().setKey(utf8("k")).setIgnoreLease(true);
    passes(() -> RequestChecks.check(put.build()));
    put.setLease(1);
    refuses(EtcdError.LEASE_PROVIDED, () -> RequestChecks.check(put.build()));
  }

  @Test
  void sortOptionsMustBeKnown() {
    var range = RangeRequest.newBuilder().setKey(utf8("k"));
    passes(() -> RequestChecks.check(range.build()));
    refuses(
        EtcdError.INVALID_SORT_OPTION,
        () -> RequestChecks.check(range.clone().setSortOrderValue(3).build()));
    refuses(
        EtcdError.INVALID_SORT_OPTION,
        () -> RequestChecks.check(range.clone().setSortTargetValue(-1).build()));
  }

  @Nested
  final class Txn {

    @Test
    void comparesAndBothBranchesAreLimitedSeparately() {
      var txn = TxnRequest.newBuilder();
      for (int i = 0; i < 128; i++) {
        txn.addCompare(Compare.newBuilder().setKey(utf8("k")));
        txn.addSuccess(put("s" + i)).addFailure(put("f" + i));
      }
      passes(txn);
      refuses(EtcdError.TOO_MANY_OPS, txn.clone().addSuccess(put("more")));
      refuses(EtcdError.TOO_MANY_OPS, txn.clone().addFailure(put("more")));
      refuses(
          EtcdError.TOO_MANY_OPS,
          txn.clone().addCompare(Compare.newBuilder().setKey(utf8("more"))));
    }

    @Test
    void nestedTxnsShareTheLimitWithTheirOuterTxns() {
      var inner = TxnRequest.newBuilder();
      for (int i = 0; i < 127; i++) {
        inner.addSuccess(put("k" + i));
      }
      passes(TxnRequest.newBuilder().addSuccess(nested(inner)));
      inner.addSuccess(put("more"));
      refuses(EtcdError.TOO_MANY_OPS, TxnRequest.newBuilder().addSuccess(nested(inner)));
    }

    @Test
    void comparesAndOperationsAreValidatedLikeRequests() {
      refuses(
          EtcdError.KEY_NOT_PROVIDED,
          TxnRequest.newBuilder().addCompare(Compare.getDefaultInstance()));
      refuses(EtcdError.KEY_NOT_PROVIDED, TxnRequest.newBuilder().addFailure(put("")));
      refuses(
          EtcdError.KEY_NOT_PROVIDED,
          TxnRequest.newBuilder().addSuccess(nested(TxnRequest.newBuilder().addSuccess(put("")))));
    }

    @Test
    void anEmptyOperationIsAKeyNotFound() {
      refuses(
          EtcdError.KEY_NOT_FOUND,
          TxnRequest.newBuilder().addSuccess(RequestOp.getDefaultInstance()));
    }

    @Test
    void aBranchMayPutAKeyOnlyOnce() {
      passes(TxnRequest.newBuilder().addSuccess(put("a")).addFailure(put("a")));
      refuses(
          EtcdError.DUPLICATE_KEY,
          TxnRequest.newBuilder().addSuccess(put("a")).addSuccess(put("a")));
      refuses(
          EtcdError.DUPLICATE_KEY,
          TxnRequest.newBuilder().addFailure(put("a")).addFailure(put("a")));
    }

    @Test
    void aBranchMayNotPutAKeyThatItDeletes() {
      var delete = TxnRequest.newBuilder().addSuccess(delete("b", "d"));
      passes(delete.clone().addSuccess(put("a")));
      refuses(EtcdError.DUPLICATE_KEY, delete.clone().addSuccess(put("b")));
      refuses(EtcdError.DUPLICATE_KEY, delete.clone().addSuccess(put("c")));
      passes(delete.clone().addSuccess(put("d")));
      var one = TxnRequest.newBuilder().addSuccess(delete("b", ""));
      refuses(EtcdError.DUPLICATE_KEY, one.clone().addSuccess(put("b")));
      passes(one.clone().addSuccess(put("b\0")));
    }

    @Test
    void deletesMayOverlap() {
      passes(
          TxnRequest.newBuilder()
              .addSuccess(delete("a", "c"))
              .addSuccess(delete("b", "d"))
              .addSuccess(delete("b", "")));
    }

    @Test
    void aDeleteWithoutEndOverlapsNothing() {
      passes(TxnRequest.newBuilder().addSuccess(delete("a", "\0")).addSuccess(put("b")));
    }

    @Test
    void onlyTheBranchesOfOneNestedTxnMayPutTheSameKey() {
      var inner = TxnRequest.newBuilder().addSuccess(put("a")).addFailure(put("a"));
      var outer = TxnRequest.newBuilder().addSuccess(nested(inner));
      passes(outer);
      refuses(EtcdError.DUPLICATE_KEY, outer.clone().addSuccess(put("a")));
      refuses(EtcdError.DUPLICATE_KEY, outer.clone().addSuccess(nested(inner)));
      refuses(EtcdError.DUPLICATE_KEY, outer.clone().addSuccess(delete("a", "")));
    }

    @Test
    void aNestedDeleteAppliesToLaterOperationsOnly() {
      var deletes = nested(TxnRequest.newBuilder().addFailure(delete("a", "c")));
      var puts = nested(TxnRequest.newBuilder().addSuccess(put("b")));
      refuses(
          EtcdError.DUPLICATE_KEY, TxnRequest.newBuilder().addSuccess(deletes).addSuccess(puts));
      refuses(
          EtcdError.DUPLICATE_KEY,
          TxnRequest.newBuilder().addSuccess(put("b")).addSuccess(deletes));
      passes(TxnRequest.newBuilder().addSuccess(puts).addSuccess(deletes));
    }

    @Test
    void aSingleNestedTxnIsValidated() {
      var inner = TxnRequest.newBuilder().addSuccess(put("a")).addSuccess(put("a"));
      refuses(EtcdError.DUPLICATE_KEY, TxnRequest.newBuilder().addFailure(nested(inner)));
      refuses(EtcdError.DUPLICATE_KEY, TxnRequest.newBuilder().addSuccess(nested(inner)));
    }

    @Test
    void theWritesOfBothBranchesOfANestedTxnCount() {
      for (var write : new RequestOp[] {put("b"), delete("a", "c")}) {
        for (var inner :
            new TxnRequest.Builder[] {
              TxnRequest.newBuilder().addSuccess(write).addFailure(put("x")),
              TxnRequest.newBuilder().addSuccess(put("x")).addFailure(write)
            }) {
          var outer = TxnRequest.newBuilder().addSuccess(delete("y", "")).addSuccess(nested(inner));
          passes(outer);
          refuses(EtcdError.DUPLICATE_KEY, outer.clone().addSuccess(put("b")));
          refuses(EtcdError.DUPLICATE_KEY, outer.clone().addSuccess(put("y")));
        }
      }
    }

    @Test
    void earlierWritesCountAfterANestedTxnWithMoreOfThem() {
      var one = nested(TxnRequest.newBuilder().addSuccess(put("a")).addSuccess(delete("m", "")));
      var more = TxnRequest.newBuilder().addSuccess(put("b")).addSuccess(put("c"));
      more.addSuccess(delete("x", "")).addSuccess(delete("z", ""));
      var outer = TxnRequest.newBuilder().addSuccess(one).addSuccess(nested(more));
      passes(outer);
      passes(TxnRequest.newBuilder().addSuccess(nested(more)).addSuccess(one));
      refuses(EtcdError.DUPLICATE_KEY, outer.clone().addSuccess(put("a")));
      refuses(EtcdError.DUPLICATE_KEY, outer.clone().addSuccess(put("m")));
    }

    @Test
    void aNestedDeleteNeedsAKey() {
      refuses(EtcdError.KEY_NOT_PROVIDED, TxnRequest.newBuilder().addSuccess(delete("", "")));
    }

    private static void passes(TxnRequest.Builder txn) {
      RequestChecksTest.passes(() -> RequestChecks.check(txn.build(), 128));
    }

    private static void refuses(EtcdError error, TxnRequest.Builder txn) {
      RequestChecksTest.refuses(error, () -> RequestChecks.check(txn.build(), 128));
    }
  }

  private static RequestOp put(String key) {
    return RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(utf8(key))).build();
  }

  private static RequestOp delete(String key, String end) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(
            DeleteRangeRequest.newBuilder().setKey(utf8(key)).setRangeEnd(utf8(end)))
        .build();
  }

  private static RequestOp nested(TxnRequest.Builder txn) {
    return RequestOp.newBuilder().setRequestTxn(txn).build();
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static void passes(ThrowingCallable check) {
    assertThatCode(check).doesNotThrowAnyException();
  }

  private static void refuses(EtcdError error, ThrowingCallable check) {
    assertThatCode(check).isInstanceOf(EtcdException.class).hasMessage(error.text());
  }
}
