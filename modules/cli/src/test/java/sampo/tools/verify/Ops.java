package sampo.tools.verify;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Creates requests and histories for the tests of this package.
final class Ops {

  private Ops() {}

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
  }

  static DeleteRangeRequest delete(String key) {
    return DeleteRangeRequest.newBuilder().setKey(bytes(key)).setPrevKv(true).build();
  }

  static RangeRequest read(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key)).build();
  }

  static RangeRequest readStale(String key) {
    return read(key).toBuilder().setSerializable(true).build();
  }

  static RangeRequest readAt(String key, long revision) {
    return read(key).toBuilder().setRevision(revision).build();
  }

  static RangeRequest readAll() {
    var zero = ByteString.copyFrom(new byte[1]);
    return RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).build();
  }

  static CompactionRequest compact(long revision) {
    return CompactionRequest.newBuilder().setRevision(revision).build();
  }

  /// Puts the key if it has the expected revision, otherwise reads it.
  static TxnRequest compareAndSwap(String key, long modRevision, String value) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(bytes(key))
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(modRevision))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put(key, value)))
        .addFailure(RequestOp.newBuilder().setRequestRange(read(key)))
        .build();
  }

  /// A history whose responses come from the model, in the order in which the operations are added.
  static final class History {
    final List<Operation> operations = new ArrayList<>();
    private KvState state = KvState.EMPTY;

    /// Adds an operation that takes effect now, with the response of the model.
    History then(int client, long call, long end, Message request) {
      return add(new Operation(client, call, end, request, effect(request)));
    }

    /// Adds an operation that takes effect now, without a response.
    History withoutResponse(int client, long call, Message request) {
      effect(request);
      return withoutEffect(client, call, request);
    }

    /// Adds an operation that never takes effect, without a response.
    History withoutEffect(int client, long call, Message request) {
      return add(new Operation(client, call, Operation.NEVER, request, Outcome.UNKNOWN));
    }

    History add(Operation operation) {
      operations.add(operation);
      return this;
    }

    Outcome effect(Message request) {
      var step = KvModel.step(state, request);
      state = step.state();
      return step.outcome();
    }

    Verdict verdict() {
      return Linearizability.check(operations);
    }
  }

  static Outcome refused(EtcdError error) {
    return new Outcome.Refused(error);
  }
}
