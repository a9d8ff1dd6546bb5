package sampo.tools.verify;

import com.google.protobuf.Message;
import sampo.etcd.etcdserverpb.CompactionResponse;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.TxnResponse;

/// Creates and reads response headers. Of a header, only the revision is judged: the member and the
/// term may differ from response to response.
final class Headers {

  private Headers() {}

  static ResponseHeader of(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  static long revision(Message response) {
    return header(response).getRevision();
  }

  /// Returns the response with nothing but the revision in its header. The responses inside a
  /// transaction have no other header fields anyway.
  static Message onlyRevision(Message response) {
    var header = of(revision(response));
    return switch (response) {
      case RangeResponse range -> range.toBuilder().setHeader(header).build();
      case PutResponse put -> put.toBuilder().setHeader(header).build();
      case DeleteRangeResponse delete -> delete.toBuilder().setHeader(header).build();
      case TxnResponse txn -> txn.toBuilder().setHeader(header).build();
      case CompactionResponse compaction -> compaction.toBuilder().setHeader(header).build();
      default -> throw unknown(response);
    };
  }

  private static ResponseHeader header(Message response) {
    return switch (response) {
      case RangeResponse range -> range.getHeader();
      case PutResponse put -> put.getHeader();
      case DeleteRangeResponse delete -> delete.getHeader();
      case TxnResponse txn -> txn.getHeader();
      case CompactionResponse compaction -> compaction.getHeader();
      default -> throw unknown(response);
    };
  }

  private static IllegalArgumentException unknown(Message response) {
    return new IllegalArgumentException(
        "no key-value response: " + response.getDescriptorForType().getFullName());
  }
}
