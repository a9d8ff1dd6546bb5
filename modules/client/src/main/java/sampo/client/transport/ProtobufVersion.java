package sampo.client.transport;

import com.google.protobuf.ByteString;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveResponse;

/// The protobuf of the application. The messages of the client are generated for 3.25, as those of
/// gRPC are. Protobuf 4 runs them too, except for its first releases.
public final class ProtobufVersion {

  private ProtobufVersion() {}

  /// Builds a message with a list of bytes, which none of the unsuitable versions can.
  ///
  /// @throws IllegalStateException if the messages do not work with this protobuf
  public static void check() {
    try {
      var unused = LeaseTimeToLiveResponse.newBuilder().addKeys(ByteString.EMPTY).build();
    } catch (LinkageError unsuitable) {
      throw new IllegalStateException(
          "Sampo's client needs protobuf 3.25, or 4.27.4 or later: set the version of"
              + " com.google.protobuf:protobuf-java in dependencyManagement, or import"
              + " sampo:sampo-bom there",
          unsuitable);
    }
  }
}
