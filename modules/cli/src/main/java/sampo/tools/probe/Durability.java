package sampo.tools.probe;

import com.google.common.collect.Lists;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.ResponseOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.net.GrpcErrors;

/// The result of the check that every acknowledged write can be read at its revision, as it was
/// written.
public sealed interface Durability {

  /// No write is lost.
  ///
  /// @param older the number of older writes that are compacted; the event history covers them
  record Kept(int writes, int older) implements Durability {}

  /// Some writes are lost.
  ///
  /// @param lost one line for each lost write
  record Lost(int writes, List<String> lost) implements Durability {}

  /// The writes could not be checked: their revisions are compacted, or no member answered.
  record Unread(String reason) implements Durability {}

  /// The number of reads in one transaction. Servers allow 128 operations.
  int READS_PER_CALL = 100;

  /// The number of attempts at each member.
  int ROUNDS = 3;

  /// Reads all writes from a revision on.
  ///
  /// @param first the first revision that is certainly not compacted
  static Durability check(
      Endpoints endpoints, List<AcknowledgedWrite> all, long first, Duration deadline) {
    List<AcknowledgedWrite> writes =
        all.stream().filter(write -> write.revision() >= first).toList();
    var lost = new ArrayList<String>();
    try {
      for (List<AcknowledgedWrite> some : Lists.partition(writes, READS_PER_CALL)) {
        lost.addAll(missing(endpoints, some, deadline));
      }
    } catch (StatusRuntimeException failure) {
      if (GrpcErrors.is(EtcdError.FUTURE_REVISION, failure.getStatus())) {
        lost.add("a revision that a write was acknowledged with does not exist");
        return new Lost(writes.size(), List.copyOf(lost));
      }
      return new Unread(failure.getStatus().getCode() + ": " + failure.getMessage());
    }
    return lost.isEmpty()
        ? new Kept(writes.size(), all.size() - writes.size())
        : new Lost(writes.size(), List.copyOf(lost));
  }

  private static List<String> missing(
      Endpoints endpoints, List<AcknowledgedWrite> some, Duration deadline) {
    TxnRequest reads =
        TxnRequest.newBuilder().addAllSuccess(some.stream().map(Durability::read).toList()).build();
    TxnResponse response = (TxnResponse) endpoints.callAny(reads, deadline, ROUNDS);
    var missing = new ArrayList<String>();
    for (int i = 0; i < some.size(); i++) {
      ResponseOp found = response.getResponses(i);
      if (!some.get(i).isIn(found.getResponseRange().getKvsList())) {
        missing.add(some.get(i) + ", found " + found.getResponseRange().getKvsList());
      }
    }
    return missing;
  }

  private static RequestOp read(AcknowledgedWrite write) {
    return RequestOp.newBuilder()
        .setRequestRange(Keys.read(write.key()).toBuilder().setRevision(write.revision()))
        .build();
  }
}
