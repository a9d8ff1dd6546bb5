package sampo.tools.verify;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.ResponseOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;

/// Finds the writes of unknown outcome whose effect is visible in the store. They did take effect,
/// and their revision is known. Their end stays open, because it is unknown when they took effect.
///
/// A put is recognized by its unique value. Deletions of one key look alike, so a visible deletion
/// is assigned to the earliest one that is still open. If any assignment explains the history, this
/// one does too.
final class UnknownWrites {

  private final Map<ByteString, Operation> byValue = new HashMap<>();
  private final Map<ByteString, Deque<Operation>> deletions = new HashMap<>();
  private final Set<Long> acknowledged = new HashSet<>();
  private final IdentityHashMap<Operation, Operation> responses = new IdentityHashMap<>();

  private UnknownWrites(List<Operation> operations) {
    operations.stream().sorted(Comparator.comparingLong(Operation::call)).forEach(this::index);
  }

  private void index(Operation operation) {
    if (ResponseFacts.of(operation).wrote()) {
      acknowledged.add(ResponseFacts.of(operation).revision());
    } else if (!operation.outcome().isKnown()) {
      switch (operation.request()) {
        case PutRequest put -> byValue.put(put.getValue(), operation);
        case TxnRequest txn ->
            txn.getSuccessList().stream()
                .filter(RequestOp::hasRequestPut)
                .forEach(op -> byValue.put(op.getRequestPut().getValue(), operation));
        case DeleteRangeRequest delete when delete.getRangeEnd().isEmpty() ->
            deletions.computeIfAbsent(delete.getKey(), _ -> new ArrayDeque<>()).add(operation);
        default -> {}
      }
    }
  }

  /// Returns the same operations, with a response for each unknown write whose effect is visible.
  ///
  /// @param writes the known changes by revision and key; a default instance is a deletion
  static List<Operation> resolve(
      List<Operation> operations, NavigableMap<Long, Map<ByteString, KeyValue>> writes) {
    var unknownWrites = new UnknownWrites(operations);
    writes.forEach(unknownWrites::resolve);
    var all = new ArrayList<Operation>();
    for (var operation : operations) {
      all.add(unknownWrites.responses.getOrDefault(operation, operation));
    }
    return all;
  }

  private void resolve(long revision, Map<ByteString, KeyValue> changes) {
    if (acknowledged.contains(revision)) {
      return;
    }
    findWriter(changes)
        .filter(writer -> !responses.containsKey(writer))
        .ifPresent(writer ->
            response(writer.request(), revision)
                .ifPresent(response -> responses.put(writer, withResponse(writer, response))));
  }

  private Optional<Operation> findWriter(Map<ByteString, KeyValue> changes) {
    for (var change : changes.entrySet()) {
      var writer =
          KvState.isTombstone(change.getValue())
              ? deletions.getOrDefault(change.getKey(), new ArrayDeque<>()).poll()
              : byValue.get(change.getValue().getValue());
      if (writer != null) {
        return Optional.of(writer);
      }
    }
    return Optional.empty();
  }

  private static Operation withResponse(Operation unknown, Message response) {
    return new Operation(
        unknown.client(),
        unknown.call(),
        Operation.NEVER,
        unknown.request(),
        new Outcome.Answered(response));
  }

  /// Returns the response that the write would have received; empty if the revision alone does not
  /// determine it.
  private static Optional<Message> response(Message request, long revision) {
    var header = Headers.of(revision);
    return switch (request) {
      case PutRequest put when !put.getPrevKv() ->
          Optional.of(PutResponse.newBuilder().setHeader(header).build());
      case DeleteRangeRequest delete when !delete.getPrevKv() ->
          Optional.of(DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(1).build());
      case TxnRequest txn -> response(txn, revision).map(response -> response);
      default -> Optional.empty();
    };
  }

  private static Optional<TxnResponse> response(TxnRequest txn, long revision) {
    var response = TxnResponse.newBuilder().setHeader(Headers.of(revision)).setSucceeded(true);
    for (var operation : txn.getSuccessList()) {
      if (!operation.hasRequestPut() || operation.getRequestPut().getPrevKv()) {
        return Optional.empty();
      }
      response.addResponses(
          ResponseOp.newBuilder()
              .setResponsePut(PutResponse.newBuilder().setHeader(Headers.of(revision))));
    }
    return Optional.of(response.build());
  }
}
