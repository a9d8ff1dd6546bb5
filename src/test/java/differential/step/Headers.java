package differential.step;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import sampo.etcd.Etcd37;
import sampo.etcd.etcdserverpb.ResponseHeader;

/// Reads and normalizes the field `header` that nearly every response has.
public final class Headers {

  private Headers() {}

  /// The revision in the header; 0 without a header.
  public static long revision(Message response) {
    FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
    return field == null ? 0 : ((ResponseHeader) response.getField(field)).getRevision();
  }

  /// The response as etcd 3.7 has it, with 1 in place of each id and term that is set, since these
  /// differ between clusters. Headers inside a transaction stay as they are, because only their
  /// revision may be set.
  static Message withoutIds(Message sent) {
    Message response = Etcd37.of(sent);
    FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
    if (field == null || !response.hasField(field)) {
      return response;
    }
    ResponseHeader header = (ResponseHeader) response.getField(field);
    ResponseHeader bare =
        header.toBuilder()
            .setClusterId(header.getClusterId() == 0 ? 0 : 1)
            .setMemberId(header.getMemberId() == 0 ? 0 : 1)
            .setRaftTerm(header.getRaftTerm() == 0 ? 0 : 1)
            .build();
    return response.toBuilder().setField(field, bare).build();
  }
}
