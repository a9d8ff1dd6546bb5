package simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.random.RandomGenerator;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.Compare.CompareResult;
import sampo.etcd.etcdserverpb.Compare.CompareTarget;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Transactions: compare-and-swap by mod revision (as Kubernetes does), creation of absent keys,
/// writes of several keys, and transactions that only read or only compare.
final class Transactions implements Capability {

  @Override
  public Message request(Knowledge known, RandomGenerator random) {
    var key = known.someKey(random);
    var txn = TxnRequest.newBuilder();
    switch (random.nextInt(4)) {
      case 0 -> txn.addCompare(modified(key, 0)).addSuccess(put(key, known)).addFailure(range(key));
      case 1 -> {
        var other = known.someKey(random);
        txn.addSuccess(range(key)).addSuccess(put(key, known)).addSuccess(range(key));
        if (!other.equals(key)) {
          txn.addSuccess(delete(other)).addSuccess(range(other));
        }
      }
      case 2 -> {
        var other = known.someKey(random);
        if (other.equals(key)) {
          txn.addCompare(modified(key, known.modRevision(key)));
        } else {
          txn.addSuccess(range(key)).addSuccess(range(other));
        }
      }
      default ->
          txn.addCompare(modified(key, known.modRevision(key)))
              .addSuccess(put(key, known))
              .addFailure(range(key));
    }
    return txn.build();
  }

  private static Compare modified(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(CompareTarget.MOD)
        .setResult(CompareResult.EQUAL)
        .setModRevision(revision)
        .build();
  }

  private static RequestOp put(ByteString key, Knowledge known) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(known.freshValue()))
        .build();
  }

  private static RequestOp delete(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
        .build();
  }

  private static RequestOp range(ByteString key) {
    return RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)).build();
  }
}
