package sampo.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.Compare.CompareTarget;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest.SortOrder;
import sampo.etcd.etcdserverpb.RangeRequest.SortTarget;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fixture.Defaults;
import sampo.raft.proposal.ProposalGate;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// No request holds up the applier for long, or needs much memory, however small it is: the other
/// requests of all clients wait meanwhile, on every member.
///
/// This class finds a request whose cost grows faster than its size.
@Tag("slow")
final class ApplyCostTest {

  private static final int KEYS = 100_000;

  /// The default of `--max-txn-ops`.
  private static final int OPERATIONS = 128;

  private static final int TIMED_PASSES = 5;
  private static final long MAX_ALLOCATED = 512L << 20;

  /// The CPU time of a request, in units of [#passNanos]. The unit is Sampo's own code, so that
  /// both the speed of the machine and the choice of the JIT compiler cancel out.
  private static final double MAX_PASSES = 500;

  private static final List<byte[]> SHUFFLED = new ArrayList<>();

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final LeaseTable LEASES = new LeaseTable(LeaseListener.NONE);
  private static final Store STORE =
      Store.open(new MemoryBackend(), Defaults.storeLimits(), LEASES);
  private static final StateMachine MACHINE =
      new StateMachine(
          LEASES,
          new AlarmMachine(),
          new MemberTable(),
          AuthMachine.restore(STORE, AuthStore.fresh()),
          WriterTable.of(STORE));

  @BeforeAll
  static void fill() {
    var batch = STORE.begin();
    LEASES.grant(batch, 1, 1, 1000);
    for (int i = 0; i < KEYS; i++) {
      var key = ByteString.copyFromUtf8(String.format(Locale.ROOT, "%064d", i));
      var _ = batch.put(PutRequest.newBuilder().setKey(key).setValue(key).setLease(1).build());
      SHUFFLED.add(key.toByteArray());
    }
    Collections.shuffle(SHUFFLED, new Random(1));
    batch.commit(1, 1);
  }

  /// The CPU time that one pass over all keys takes now, for a range that returns none of them.
  private static long passNanos() {
    var txn = TxnRequest.newBuilder().addSuccess(put());
    for (int i = 0; i < TIMED_PASSES; i++) {
      txn.addSuccess(RequestOp.newBuilder().setRequestRange(all().setMaxModRevision(1)));
    }
    long began = THREADS.getCurrentThreadCpuTime();
    apply(Proposal.newBuilder().setTxn(txn).build());
    return (THREADS.getCurrentThreadCpuTime() - began) / TIMED_PASSES;
  }

  private static void apply(Proposal proposal) {
    var batch = STORE.begin();
    try {
      var _ = MACHINE.apply(batch, proposal);
    } finally {
      batch.abandon();
    }
  }

  private static Stream<Named<Proposal>> requests() {
    return Stream.of(
            Stream.of(SortTarget.values())
                .filter(target -> target != SortTarget.UNRECOGNIZED)
                .map(target -> ranges("sorted by " + target, all().setSortTarget(target))),
            Stream.of(
                ranges("of an old revision", all().setRevision(KEYS / 2)),
                ranges("counted at an old revision", all().setRevision(2).setCountOnly(true)),
                ranges("filtered", all().setMaxModRevision(1))),
            Stream.of(CompareTarget.values())
                .filter(target -> target != CompareTarget.UNRECOGNIZED)
                .map(ApplyCostTest::compares),
            Stream.of(
                Named.of("deletion", Proposal.newBuilder().setDeleteRange(deletion()).build()),
                Named.of(
                    "deletion that returns all",
                    Proposal.newBuilder().setDeleteRange(deletion().setPrevKv(true)).build()),
                Named.of(
                    "revocation",
                    Proposal.newBuilder()
                        .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(1))
                        .build())))
        .flatMap(named -> named);
  }

  private static RangeRequest.Builder all() {
    return RangeRequest.newBuilder()
        .setKey(KeyRange.ZERO_BYTE)
        .setRangeEnd(KeyRange.ZERO_BYTE)
        .setSortOrder(SortOrder.DESCEND)
        .setLimit(1);
  }

  private static DeleteRangeRequest.Builder deletion() {
    return DeleteRangeRequest.newBuilder()
        .setKey(KeyRange.ZERO_BYTE)
        .setRangeEnd(KeyRange.ZERO_BYTE);
  }

  private static Named<Proposal> ranges(String kind, RangeRequest.Builder range) {
    var txn = TxnRequest.newBuilder().addSuccess(put());
    for (int i = 1; i < OPERATIONS; i++) {
      txn.addSuccess(RequestOp.newBuilder().setRequestRange(range));
    }
    return Named.of("ranges " + kind, Proposal.newBuilder().setTxn(txn).build());
  }

  private static Named<Proposal> compares(CompareTarget target) {
    var txn = TxnRequest.newBuilder().addSuccess(put());
    for (int i = 0; i < OPERATIONS; i++) {
      txn.addCompare(
          Compare.newBuilder()
              .setKey(KeyRange.ZERO_BYTE)
              .setRangeEnd(KeyRange.ZERO_BYTE)
              .setTarget(target)
              .setResult(Compare.CompareResult.NOT_EQUAL));
    }
    return Named.of("compares by " + target, Proposal.newBuilder().setTxn(txn).build());
  }

  private static RequestOp put() {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("one")))
        .build();
  }

  @ParameterizedTest
  @MethodSource("requests")
  void aSmallRequestCostsLittle(Proposal request) throws InvalidProtocolBufferException {
    var proposal = ProposalGate.read(ProposalGate.admit(request));
    long passBefore = passNanos();
    long bytes = THREADS.getCurrentThreadAllocatedBytes();
    long nanos = THREADS.getCurrentThreadCpuTime();
    try {
      apply(proposal);
    } catch (EtcdException refused) {
      assertThat(refused).hasMessageContaining("may read at most");
    }
    assertThat(THREADS.getCurrentThreadAllocatedBytes() - bytes).isLessThan(MAX_ALLOCATED);
    long used = THREADS.getCurrentThreadCpuTime() - nanos;
    long pass = Math.max(passBefore, passNanos());
    assertThat((double) used / pass).as("CPU time, in passes over all keys").isLessThan(MAX_PASSES);
  }

  /// A slow pass would raise the limit of all requests.
  @Test
  void aPassOverAllKeysCostsLessThanSortingThem() {
    long pass = Math.min(passNanos(), passNanos());
    long began = THREADS.getCurrentThreadCpuTime();
    new ArrayList<>(SHUFFLED).sort(Arrays::compareUnsigned);
    assertThat(pass).isLessThan(THREADS.getCurrentThreadCpuTime() - began);
  }
}
