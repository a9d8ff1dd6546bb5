package torture.ask;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.UncheckedExecutionException;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.LongStream;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// The requests of a run of [Services]. They use gRPC's stubs, and so share no fault with the
/// client under test. After a failure, the next request goes to another member.
final class PlainClient {

  private static final Duration DEADLINE = Duration.ofSeconds(2);
  private static final int READS_IN_FLIGHT = 20;
  private static final ByteString COUNT = copyFromUtf8(StoreHistory.CACHED + "count");
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final RangeRequest ALL =
      RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();

  private final List<Member> members;
  private final AtomicInteger failures = new AtomicInteger();
  private long count;
  private volatile long lastWrite;

  PlainClient(List<Member> members) {
    this.members = members;
  }

  private <T> Optional<T> call(Function<Member, T> request) {
    var member = members.get(failures.get() % members.size());
    try {
      return Optional.of(request.apply(member));
    } catch (StatusRuntimeException | UncheckedExecutionException failed) {
      member.channel().resetConnectBackoff();
      failures.incrementAndGet();
      return Optional.empty();
    }
  }

  Optional<RangeResponse> readAll() {
    return call(member -> member.kv(DEADLINE).range(ALL));
  }

  /// Adds one to the count below the cached prefix, and in the same transaction puts two more keys
  /// and deletes one. For one thread.
  void write() {
    long next = count + 1;
    var isKnown =
        Compare.newBuilder()
            .setKey(COUNT)
            .setTarget(Compare.CompareTarget.VERSION)
            .setVersion(count);
    var txn = TxnRequest.newBuilder().addCompare(isKnown);
    for (var key : List.of(COUNT, cachedKey(next), cachedKey(next + 2))) {
      var put = PutRequest.newBuilder().setKey(key).setValue(copyFromUtf8("" + next));
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
    }
    var deletion = DeleteRangeRequest.newBuilder().setKey(cachedKey(next + 4));
    txn.addSuccess(RequestOp.newBuilder().setRequestDeleteRange(deletion));
    txn.addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(COUNT)));
    call(member -> member.kv(DEADLINE).txn(txn.build()))
        .ifPresent(response -> {
          if (response.getSucceeded()) {
            count = next;
            lastWrite = response.getHeader().getRevision();
          } else {
            count = response.getResponses(0).getResponseRange().getKvs(0).getVersion();
          }
        });
  }

  private static ByteString cachedKey(long number) {
    return copyFromUtf8(StoreHistory.CACHED + number % 7);
  }

  /// The revision of the last [#write] that is known to have succeeded.
  long lastWrite() {
    return lastWrite;
  }

  /// Reads the revisions that a history lacks, up to this one.
  ///
  /// @return false if a read has failed
  boolean extend(StoreHistory history, long revision) {
    while (history.revision() < revision) {
      long first = history.revision() + 1;
      var reads =
          call(member -> readAll(member, first, Math.min(revision, first + READS_IN_FLIGHT)));
      if (reads.isEmpty()) {
        return false;
      }
      reads.get().forEach(read -> history.add(history.revision() + 1, read.getKvsList()));
    }
    return true;
  }

  private static List<RangeResponse> readAll(Member member, long first, long last) {
    var kv = KVGrpc.newFutureStub(member.channel()).withDeadlineAfter(DEADLINE);
    var reads =
        LongStream.rangeClosed(first, last)
            .mapToObj(at -> kv.range(ALL.toBuilder().setRevision(at).setSerializable(true).build()))
            .toList();
    return reads.stream().map(Futures::getUnchecked).toList();
  }

  boolean delete(ByteString key) {
    var request = DeleteRangeRequest.newBuilder().setKey(key).build();
    return call(member -> member.kv(DEADLINE).deleteRange(request)).isPresent();
  }

  boolean compact(long revision) {
    var request = CompactionRequest.newBuilder().setRevision(revision).build();
    return call(member -> member.kv(DEADLINE).compact(request)).isPresent();
  }
}
