package sampo.etcd;

import com.google.protobuf.Message;
import sampo.etcd.etcdserverpb.DefragmentResponse;
import sampo.etcd.etcdserverpb.MoveLeaderResponse;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RangeStreamResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.SnapshotResponse;
import sampo.etcd.etcdserverpb.StatusResponse;

/// Removes from responses what etcd 3.7 does not send.
///
/// A gRPC client skips fields that it does not know. A strict JSON parser rejects them, and scripts
/// compare output, so the JSON gateway and the commands show responses as etcd 3.7 does.
public final class Etcd37 {

  private Etcd37() {}

  /// The message without `leader_id`, without the headers that etcd 3.8 has added to Defragment,
  /// MoveLeader and Snapshot, and without Sampo's own version.
  ///
  /// @param message a response or a header; any other message is returned as it is
  public static Message of(Message message) {
    if (message instanceof ResponseHeader header) {
      return header.toBuilder().clearLeaderId().build();
    }
    if (message instanceof RangeStreamResponse chunk && chunk.hasRangeResponse()) {
      var builder = chunk.toBuilder();
      return builder.setRangeResponse((RangeResponse) of(chunk.getRangeResponse())).build();
    }
    var field = message.getDescriptorForType().findFieldByName("header");
    if (field == null || !message.hasField(field)) {
      return message;
    }
    var builder =
        message instanceof StatusResponse status
            ? status.toBuilder().clearSampoVersion()
            : message.toBuilder();
    if (message instanceof DefragmentResponse
        || message instanceof MoveLeaderResponse
        || message instanceof SnapshotResponse) {
      return builder.clearField(field).build();
    }
    return builder.setField(field, of((Message) message.getField(field))).build();
  }
}
