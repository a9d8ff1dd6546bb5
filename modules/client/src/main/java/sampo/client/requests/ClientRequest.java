package sampo.client.requests;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import java.util.List;
import java.util.function.Function;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.WatchPoll;
import sampo.api.ask.wire.WriterResponse;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.CompactionResponse;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrantResponse;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeResponse;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.etcdserverpb.WatchResponse;

/// An encoded request of a client.
///
/// @param <R> the type of the response
/// @param header gets the header of a response
/// @param nature whether the request may be sent twice
public record ClientRequest<R>(
    AskProtocol.Kind kind,
    ByteString bytes,
    Parser<R> parser,
    Function<R, ResponseHeader> header,
    Nature nature) {

  /// Whether a request changes data. A read may be sent again after a missing answer, and a write
  /// only if it has a number.
  public enum Nature {
    READ,
    WRITE
  }

  public static ClientRequest<RangeResponse> of(RangeRequest request) {
    return new ClientRequest<>(
        AskProtocol.Kind.RANGE,
        request.toByteString(),
        RangeResponse.parser(),
        RangeResponse::getHeader,
        Nature.READ);
  }

  public static ClientRequest<PutResponse> of(PutRequest request) {
    return new ClientRequest<>(
        AskProtocol.Kind.PUT,
        request.toByteString(),
        PutResponse.parser(),
        PutResponse::getHeader,
        Nature.WRITE);
  }

  public static ClientRequest<DeleteRangeResponse> of(DeleteRangeRequest request) {
    return new ClientRequest<>(
        AskProtocol.Kind.DELETE_RANGE,
        request.toByteString(),
        DeleteRangeResponse.parser(),
        DeleteRangeResponse::getHeader,
        Nature.WRITE);
  }

  public static ClientRequest<TxnResponse> of(TxnRequest request) {
    boolean reads = areReads(request.getSuccessList()) && areReads(request.getFailureList());
    return new ClientRequest<>(
        AskProtocol.Kind.TXN,
        request.toByteString(),
        TxnResponse.parser(),
        TxnResponse::getHeader,
        reads ? Nature.READ : Nature.WRITE);
  }

  public static ClientRequest<CompactionResponse> of(CompactionRequest request) {
    return new ClientRequest<>(
        AskProtocol.Kind.COMPACTION,
        request.toByteString(),
        CompactionResponse.parser(),
        CompactionResponse::getHeader,
        Nature.WRITE);
  }

  public static ClientRequest<StatusResponse> of(StatusRequest request) {
    return new ClientRequest<>(
        AskProtocol.Kind.STATUS,
        request.toByteString(),
        StatusResponse.parser(),
        StatusResponse::getHeader,
        Nature.READ);
  }

  public static ClientRequest<MemberListResponse> of(MemberListRequest request) {
    return new ClientRequest<>(
        AskProtocol.Kind.MEMBER_LIST,
        request.toByteString(),
        MemberListResponse.parser(),
        MemberListResponse::getHeader,
        Nature.READ);
  }

  public static ClientRequest<WatchResponse> of(WatchPoll request) {
    return new ClientRequest<>(
        AskProtocol.Kind.WATCH,
        request.toByteString(),
        WatchResponse.parser(),
        WatchResponse::getHeader,
        Nature.READ);
  }

  public static ClientRequest<LeaseGrantResponse> of(LeaseGrantRequest request) {
    return new ClientRequest<>(
        AskProtocol.Kind.LEASE_GRANT,
        request.toByteString(),
        LeaseGrantResponse.parser(),
        LeaseGrantResponse::getHeader,
        Nature.WRITE);
  }

  public static ClientRequest<LeaseRevokeResponse> of(LeaseRevokeRequest request) {
    return new ClientRequest<>(
        AskProtocol.Kind.LEASE_REVOKE,
        request.toByteString(),
        LeaseRevokeResponse.parser(),
        LeaseRevokeResponse::getHeader,
        Nature.WRITE);
  }

  /// A renewal may be repeated, like a read.
  public static ClientRequest<LeaseKeepAliveResponse> of(LeaseKeepAliveRequest request) {
    return new ClientRequest<>(
        AskProtocol.Kind.LEASE_KEEP_ALIVE,
        request.toByteString(),
        LeaseKeepAliveResponse.parser(),
        LeaseKeepAliveResponse::getHeader,
        Nature.READ);
  }

  public static ClientRequest<LeaseTimeToLiveResponse> of(LeaseTimeToLiveRequest request) {
    return new ClientRequest<>(
        AskProtocol.Kind.LEASE_TIME_TO_LIVE,
        request.toByteString(),
        LeaseTimeToLiveResponse.parser(),
        LeaseTimeToLiveResponse::getHeader,
        Nature.READ);
  }

  /// Registers this client as a writer. It is safe to repeat a registration: the first writer is
  /// then never used.
  public static ClientRequest<WriterResponse> registration() {
    return new ClientRequest<>(
        AskProtocol.Kind.REGISTER_WRITER,
        ByteString.EMPTY,
        WriterResponse.parser(),
        response -> ResponseHeader.getDefaultInstance(),
        Nature.READ);
  }

  private static boolean areReads(List<RequestOp> ops) {
    return ops.stream().allMatch(RequestOp::hasRequestRange);
  }

  public boolean isWrite() {
    return nature == Nature.WRITE;
  }

  /// Whether the revision of the response is certainly at least that of every earlier response.
  public boolean isLinearizable() {
    if (kind != AskProtocol.Kind.RANGE) {
      return isWrite();
    }
    try {
      var range = RangeRequest.parseFrom(bytes);
      return !range.getSerializable() && range.getRevision() <= 0;
    } catch (InvalidProtocolBufferException impossible) {
      throw new IllegalStateException("this class has encoded the request", impossible);
    }
  }

  /// @throws InvalidProtocolBufferException if the bytes are not a response of this type
  public R parse(ByteString response) throws InvalidProtocolBufferException {
    return parser.parseFrom(response);
  }
}
