package differential.step;

import com.google.protobuf.ByteString;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.SnapshotRequest;
import sampo.etcd.etcdserverpb.SnapshotResponse;

/// Takes a snapshot and checks its format: a whole number of sectors, as etcdctl requires, followed
/// by their checksum, and a decreasing number of remaining bytes.
public record SnapshotCheck() implements Step {

  private static final int SECTOR_BYTES = 512;
  private static final int CHECKSUM_BYTES = 32;

  @Override
  public Answer on(ComparedSystem system) {
    StreamCall<SnapshotRequest, SnapshotResponse> call =
        system.openStream(MaintenanceGrpc.getSnapshotMethod(), "");
    call.send(SnapshotRequest.getDefaultInstance());
    call.halfClose();
    ByteString all = ByteString.EMPTY;
    long left = -1;
    while (true) {
      switch (call.receive(ComparedSystem.TIMEOUT_MILLIS)) {
        case null -> {
          return Answer.TimedOut.TIMED_OUT;
        }
        case StreamCall.End<SnapshotResponse>(var status) -> {
          return status.isOk() ? new Answer.Note(judged(all)) : Answer.of(status);
        }
        case StreamCall.Reply<SnapshotResponse>(var chunk) -> {
          all = all.concat(chunk.getBlob());
          if (left >= 0 && chunk.getRemainingBytes() > left) {
            return new Answer.Note("what is left grows");
          }
          left = chunk.getRemainingBytes();
        }
      }
    }
  }

  private static String judged(ByteString all) {
    if (all.size() <= CHECKSUM_BYTES || all.size() % SECTOR_BYTES != CHECKSUM_BYTES) {
      return all.size() + " bytes";
    }
    ByteString data = all.substring(0, all.size() - CHECKSUM_BYTES);
    ByteString checksum = all.substring(data.size());
    return checksum.equals(sha256(data)) ? "sectors and their checksum" : "a wrong checksum";
  }

  private static ByteString sha256(ByteString data) {
    try {
      return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(data.toByteArray()));
    } catch (NoSuchAlgorithmException impossible) {
      throw new AssertionError(impossible);
    }
  }
}
