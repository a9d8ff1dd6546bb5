package sampo.tools.verify;

import com.google.protobuf.Message;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.LongUnaryOperator;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.ResponseOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;

/// Renumbers the revisions in operations as if the store had been empty and no other client had
/// used it. The revision before the first write becomes 1, as in an empty store.
final class RevisionNumbering {

  private final LongUnaryOperator rank;

  /// @param before the last revision before the history
  /// @param ours the revisions that belong to the history; any other revision gets the number of
  ///   the last of them before it
  RevisionNumbering(long before, Collection<Long> ours) {
    var sorted = ours.stream().filter(own -> own > before).mapToLong(own -> own).sorted().toArray();
    this.rank =
        revision -> {
          if (revision <= before) {
            return revision - before + 1;
          }
          var found = Arrays.binarySearch(sorted, revision);
          return found >= 0 ? found + 2 : -found;
        };
  }

  /// A revision of 0 means "absent" or "latest", and stays 0.
  private long rank(long revision) {
    return revision == 0 ? 0 : rank.applyAsLong(revision);
  }

  Operation renumber(Operation operation) {
    var outcome =
        switch (operation.outcome()) {
          case Outcome.Answered(var response) -> new Outcome.Answered(response(response));
          case Outcome.Refused refused -> refused;
          case Outcome.Unknown unknown -> unknown;
        };
    return new Operation(
        operation.client(),
        operation.call(),
        operation.end(),
        request(operation.request()),
        outcome);
  }

  private Message request(Message request) {
    return switch (request) {
      case RangeRequest range -> range(range);
      case TxnRequest txn -> txn(txn);
      default -> request;
    };
  }

  private RangeRequest range(RangeRequest range) {
    return range.toBuilder().setRevision(rank(range.getRevision())).build();
  }

  private TxnRequest txn(TxnRequest txn) {
    return txn.toBuilder()
        .clearCompare()
        .addAllCompare(txn.getCompareList().stream().map(this::compare).toList())
        .clearSuccess()
        .addAllSuccess(txn.getSuccessList().stream().map(this::operation).toList())
        .clearFailure()
        .addAllFailure(txn.getFailureList().stream().map(this::operation).toList())
        .build();
  }

  private Compare compare(Compare compare) {
    return switch (compare.getTarget()) {
      case MOD -> compare.toBuilder().setModRevision(rank(compare.getModRevision())).build();
      case CREATE ->
          compare.toBuilder().setCreateRevision(rank(compare.getCreateRevision())).build();
      case VERSION, VALUE, LEASE, UNRECOGNIZED -> compare;
    };
  }

  private RequestOp operation(RequestOp operation) {
    return switch (operation.getRequestCase()) {
      case REQUEST_RANGE ->
          operation.toBuilder().setRequestRange(range(operation.getRequestRange())).build();
      case REQUEST_TXN ->
          operation.toBuilder().setRequestTxn(txn(operation.getRequestTxn())).build();
      case REQUEST_PUT, REQUEST_DELETE_RANGE, REQUEST_NOT_SET -> operation;
    };
  }

  private Message response(Message response) {
    return switch (response) {
      case RangeResponse range -> range(range);
      case PutResponse put -> put(put);
      case DeleteRangeResponse delete -> delete(delete);
      case TxnResponse txn -> txn(txn);
      default -> response;
    };
  }

  private RangeResponse range(RangeResponse range) {
    return range.toBuilder()
        .setHeader(header(range.getHeader()))
        .clearKvs()
        .addAllKvs(pairs(range.getKvsList()))
        .build();
  }

  private PutResponse put(PutResponse put) {
    var renumbered = put.toBuilder().setHeader(header(put.getHeader()));
    return put.hasPrevKv()
        ? renumbered.setPrevKv(pair(put.getPrevKv())).build()
        : renumbered.build();
  }

  private DeleteRangeResponse delete(DeleteRangeResponse delete) {
    return delete.toBuilder()
        .setHeader(header(delete.getHeader()))
        .clearPrevKvs()
        .addAllPrevKvs(pairs(delete.getPrevKvsList()))
        .build();
  }

  private TxnResponse txn(TxnResponse txn) {
    return txn.toBuilder()
        .setHeader(header(txn.getHeader()))
        .clearResponses()
        .addAllResponses(txn.getResponsesList().stream().map(this::response).toList())
        .build();
  }

  private ResponseOp response(ResponseOp response) {
    var renumbered = response.toBuilder();
    return switch (response.getResponseCase()) {
      case RESPONSE_RANGE ->
          renumbered.setResponseRange(range(response.getResponseRange())).build();
      case RESPONSE_PUT -> renumbered.setResponsePut(put(response.getResponsePut())).build();
      case RESPONSE_DELETE_RANGE ->
          renumbered.setResponseDeleteRange(delete(response.getResponseDeleteRange())).build();
      case RESPONSE_TXN -> renumbered.setResponseTxn(txn(response.getResponseTxn())).build();
      case RESPONSE_NOT_SET -> response;
    };
  }

  private ResponseHeader header(ResponseHeader header) {
    return header.toBuilder().setRevision(rank(header.getRevision())).build();
  }

  private List<KeyValue> pairs(List<KeyValue> pairs) {
    return pairs.stream().map(this::pair).toList();
  }

  private KeyValue pair(KeyValue pair) {
    return pair.toBuilder()
        .setModRevision(rank(pair.getModRevision()))
        .setCreateRevision(rank(pair.getCreateRevision()))
        .build();
  }
}
