package actors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnknownFieldSet;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.fixture.Defaults;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.TermMark;
import sampo.raft.proposal.DeferredRead;
import sampo.raft.proposal.PendingReplies;
import sampo.raft.proposal.ReadBatch;
import sampo.raft.proposal.ReadQueue;
import sampo.raft.proposal.RequestIds;
import sampo.raft.proposal.TimeoutCause;
import sampo.raft.proposal.wire.LeaseGrantId;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.apply.AlarmMachine;
import sampo.state.apply.AuthMachine;
import sampo.state.apply.LaterRelease;
import sampo.state.apply.MemberTable;
import sampo.state.apply.RefusedEntries;
import sampo.state.apply.StateMachine;
import sampo.state.apply.WriterTable;
import sampo.state.auth.AuthStore;
import sampo.state.lease.Lease;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.Store;
import sampo.storage.Backend;
import sampo.storage.BackendException;
import sampo.storage.MemoryBackend;

/// The order of effects and responses, and failures of one entry, one client, or one disk.
final class ApplierTest implements Applier.Listener {

  private static final ByteString GARBAGE = ByteString.copyFromUtf8("no proposal");

  private final LeaseTable leases = new LeaseTable(LeaseListener.NONE);
  private final MemberTable members = new MemberTable();
  private final MemoryBackend rows = new MemoryBackend();
  private final Store store = Store.open(disk(), Defaults.storeLimits(), leases);
  private final PendingReplies replies =
      new PendingReplies(
          new RequestIds(1, 1), 100, Duration.ofHours(1), TimeoutCause.UNKNOWN, System::nanoTime);
  private final TestInbox<Raft.Message> raft = TestInbox.create();
  private final List<EntryId> refused = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();
  private final BehaviorTestKit<Applier.Message> applier = applier(store);

  /// The method of the [Backend] that fails; null while the disk works.
  private @Nullable String failingCall;

  private RuntimeException failure = new BackendException("Input/output error");

  private Backend disk() {
    InvocationHandler calls =
        (_, method, arguments) -> {
          if (method.getName().equals(failingCall)) {
            throw failure;
          }
          return method.invoke(rows, arguments);
        };
    return (Backend)
        Proxy.newProxyInstance(
            Backend.class.getClassLoader(), new Class<?>[] {Backend.class}, calls);
  }

  private BehaviorTestKit<Applier.Message> applier(Store to) {
    var machine =
        new StateMachine(
            leases,
            new AlarmMachine(),
            members,
            AuthMachine.restore(to, AuthStore.fresh()),
            WriterTable.of(to));
    return BehaviorTestKit.create(
        Applier.create(
            to, machine, new Applier.Listeners(RaftOutbox.of(raft.getRef()), replies, this)));
  }

  @Override
  public void applied(Proposal proposal, @Nullable MessageLite answer, long nanos) {}

  @Override
  public void refused(EntryId entry, Throwable bug) {
    refused.add(entry);
  }

  @Override
  public void callbackFailed(Throwable cause) {
    failures.add(cause);
  }

  @Override
  public void committed(long nanos) {}

  private static Proposal.Builder put(String key) {
    return Proposal.newBuilder()
        .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)));
  }

  private void apply(ByteString... proposals) {
    var entries = new ArrayList<Entry>();
    for (var proposal : proposals) {
      entries.add(Entry.proposal(store.appliedIndex() + 1 + entries.size(), 1, proposal));
    }
    applier.run(new Applier.Apply(entries, true));
  }

  private long revisionAt(Message response) {
    assertThat(response).isInstanceOf(PutResponse.class);
    return store.view().revision();
  }

  @Test
  void aClientIsAnsweredAfterItsWriteCanBeRead() {
    var proposal = put("k");
    CompletableFuture<Long> seen = replies.register(proposal, this::revisionAt);
    apply(proposal.build().toByteString());
    assertThat(seen).isCompletedWithValue(2L);
  }

  @Test
  void eachOfManyReadsWaitsForItsIndexAndSeesItsWrite() {
    var seen = new ArrayList<Long>();
    ReadBatch read = () -> seen.add(store.view().revision());
    for (long index = 2; index < LongRunTest.TIMES; index += 2) {
      applier.run(new Applier.ReadAt(index, List.of(read)));
      apply(put("k").build().toByteString());
      applier.run(new Applier.ReadAt(index, List.of(read)));
      assertThat(seen).isEmpty();
      apply(put("k").build().toByteString());
      applier.run(new Applier.ReadAt(index, List.of(read)));
      assertThat(seen).containsExactly(index + 1, index + 1, index + 1);
      seen.clear();
    }
  }

  @Test
  void aBatchEndsAfterASmallEntryThatChangesManyKeys() {
    apply(
        IntStream.range(0, 50_000)
            .mapToObj(i -> put("k" + i).build().toByteString())
            .toArray(ByteString[]::new));
    var all =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"));
    var deletion = Proposal.newBuilder().setDeleteRange(all);
    CompletableFuture<Long> keysAtItsCommit = replies.register(deletion, _ -> store.view().keys());

    apply(deletion.build().toByteString(), put("later").build().toByteString());

    assertThat(keysAtItsCommit).isCompletedWithValue(0L);
  }

  @Test
  void anEntryThatFailsIsRefusedAndTheOthersTakeEffect() {
    apply(put("a").build().toByteString(), GARBAGE, put("b").build().toByteString());
    assertThat(refused).containsExactly(new EntryId(2, 1));
    assertThat(store.appliedIndex()).isEqualTo(3);
    assertThat(store.view().revision()).isEqualTo(3);
    assertThat(RefusedEntries.last(store)).isEqualTo(2);
    assertThat(RefusedEntries.after(store, 0))
        .singleElement()
        .asString()
        .startsWith("refused log entry 2 of term 1: UNKNOWN, ");
    assertThat(RefusedEntries.after(store, 2)).isEmpty();
  }

  @Test
  void theNewestRefusedEntriesAreKept() {
    for (int i = 0; i < 120; i++) {
      apply(GARBAGE);
    }
    assertThat(RefusedEntries.after(store, 0)).hasSize(100);
    assertThat(RefusedEntries.last(store)).isEqualTo(120);
  }

  /// The other members have applied the entry. This one must apply it after its next start.
  @Test
  void aFailureOfTheDiskEndsTheMember() {
    apply(put("k").build().toByteString());
    var proposal = put("k");
    proposal.getPutBuilder().setIgnoreValue(true);
    CompletableFuture<Long> reply = replies.register(proposal, this::revisionAt);
    failingCall = "get";

    assertThatThrownBy(() -> apply(proposal.build().toByteString()))
        .isInstanceOf(BackendException.class);

    assertThat(refused).isEmpty();
    assertThat(store.appliedIndex()).isEqualTo(1);
    assertThat(reply).isNotDone();
  }

  @Test
  void aBatchThatCannotBeWrittenGetsNoResponse() {
    var proposal = put("k");
    CompletableFuture<Long> reply = replies.register(proposal, this::revisionAt);
    failingCall = "write";

    assertThatThrownBy(() -> apply(proposal.build().toByteString()))
        .isInstanceOf(BackendException.class);

    assertThat(reply).isNotDone();
    assertThat(raft.getAllReceived()).isEmpty();
  }

  /// The entries of an abandoned batch are applied again, each in a batch of its own. A response
  /// from the first attempt would be sent with the first of them.
  @Test
  void anAbandonedBatchSendsNoResponse() {
    var second = put("b");
    CompletableFuture<Long> seen = replies.register(second, this::revisionAt);

    apply(put("a").build().toByteString(), second.build().toByteString(), GARBAGE);

    assertThat(seen).isCompletedWithValue(3L);
  }

  @Test
  void theLessorLearnsOfEachCheckpointAndEndOfALease() {
    var grant = Proposal.newBuilder().setId(9);
    grant.getLeaseGrantBuilder().setID(5).setTTL(900);
    apply(grant.build().toByteString());
    var changed = new ArrayList<Long>();
    leases.onChange(changed::addAll);
    var id = LeaseGrantId.newBuilder().setId(5).setGrant(9).build();
    var checkpoint = Proposal.newBuilder();
    checkpoint.getLeaseCheckpointsBuilder().addCheckpointsBuilder().setLease(id).setRemainingTtl(7);

    apply(checkpoint.build().toByteString());
    assertThat(leases.all()).containsExactly(new Lease(5, 9, 900, 7));
    apply(LeaseProposals.expiries(List.of(id)).getFirst());

    assertThat(leases.all()).isEmpty();
    assertThat(changed).containsExactly(5L, 5L);
  }

  @Test
  void anAbandonedBatchLeavesNoLeaseThatItHasGranted() {
    var grant = Proposal.newBuilder();
    grant.getLeaseGrantBuilder().setID(5).setTTL(60);
    var reply = replies.register(grant, response -> response);

    apply(grant.build().toByteString(), GARBAGE);

    assertThat(reply).isCompleted();
    assertThat(store.rows(LeaseTable.TABLE)).hasSize(1);
  }

  @Test
  void anEntryChangesTheMembersUnlessItIsRefused() {
    var change = Proposal.newBuilder();
    change.getMemberChangeBuilder().addMembersBuilder().setId(1);
    var valid = Entry.membership(1, 1, change.build().toByteString());
    change.getMemberChangeBuilder().setRefusal("no error of etcd");
    var failing = Entry.membership(2, 1, change.build().toByteString());

    applier.run(new Applier.Apply(List.of(valid, failing), true));

    assertThat(refused).containsExactly(failing.id());
    assertThat(members.membership()).isEqualTo(valid);
  }

  /// The members with that release apply the entry, so it must not be refused.
  @Test
  void aRequestOfALaterReleaseEndsTheMember() {
    var request = UnknownFieldSet.Field.newBuilder().addLengthDelimited(GARBAGE).build();
    var later = UnknownFieldSet.newBuilder().addField(999, request).build();

    assertThatThrownBy(() -> apply(later.toByteString())).isInstanceOf(LaterRelease.class);

    assertThat(store.appliedIndex()).isZero();
  }

  @Test
  void noEntryIsAppliedTwice() {
    var entries = List.of(Entry.proposal(1, 1, put("k").build().toByteString()));
    applier.run(new Applier.Apply(entries, true));

    assertThatThrownBy(() -> applier.run(new Applier.Apply(entries, true)))
        .isInstanceOf(IllegalStateException.class);

    assertThat(store.view().revision()).isEqualTo(2);
  }

  /// The log is compacted up to the reported index.
  @Test
  void aSyncIsReportedOnlyOnceTheStoreIsDurable() {
    apply(put("k").build().toByteString());
    applier.run(new Applier.Sync(_ -> {}));
    assertThat(rows.unsyncedWrites()).isZero();
    assertThat(raft.getAllReceived()).containsExactly(new Raft.Applied(1), new Raft.StoreSynced(1));

    apply(put("k").build().toByteString());
    failingCall = "write";
    assertThatThrownBy(() -> applier.run(new Applier.Sync(_ -> {})))
        .isInstanceOf(BackendException.class);
    assertThat(raft.getAllReceived()).containsExactly(new Raft.Applied(2));
  }

  /// A put with its previous key-value, by a writer that may send it again.
  private Proposal.Builder retriedPut() {
    var register = Proposal.newBuilder();
    register.getRegisterWriterBuilder().setWriter(7);
    apply(register.build().toByteString(), put("k").build().toByteString());
    var write = put("k");
    write.getPutBuilder().setPrevKv(true);
    write.getWriteBuilder().setWriter(7).setSequence(1);
    return write;
  }

  /// The first attempt went to another member, so no client of this one waited for it.
  @Test
  void aRetriedWriteGetsTheWholeResponseOfItsFirstAttempt() {
    var write = retriedPut();
    apply(write.build().toByteString());

    var reply = replies.register(write, PutResponse.class::cast);
    apply(write.build().toByteString());

    assertThat(reply).isCompletedWithValueMatching(put -> put.getPrevKv().getModRevision() == 2);
  }

  /// Other members may have read the response without a failure.
  @Test
  void aWriteWhoseResponseCannotBeReadTakesEffectOnce() {
    var write = retriedPut();
    var txn = write.getTxnBuilder();
    txn.addSuccessBuilder().getRequestRangeBuilder().setKey(ByteString.copyFromUtf8("k"));
    txn.addSuccessBuilder().setRequestPut(put("other").getPut());
    var reply = replies.register(write, response -> response);
    failure = new IllegalStateException("a bug");
    failingCall = "get";
    apply(write.build().toByteString());
    assertThat(reply).isCompletedExceptionally();
    failingCall = null;

    apply(write.build().toByteString());

    assertThat(store.view().revision()).isEqualTo(3);
  }

  /// They tell this history from another one with the same indexes and terms.
  @Test
  void theStoreRecordsTheTermsAndEpochsOfItsEntries() {
    var proposal = put("k").setProposerLife(9).build().toByteString();
    applier.run(new Applier.Apply(List.of(Entry.proposal(1, 1, proposal)), true));
    assertThat(store.lineage().open()).isNotNull();

    applier.run(new Applier.Apply(List.of(Entry.noOp(2, 3)), true));

    assertThat(store.lineage().open()).isNull();
    assertThat(store.termMarks().all()).map(TermMark::term).containsExactly(1L, 3L);
  }

  /// The queue is not swept here, so that each read that the applier has kept is served.
  @Test
  void forgetsReadsThatHaveTimedOutWhileNoEntryArrives() {
    var nanos = new AtomicLong();
    var queue = new ReadQueue(10_000, Duration.ofSeconds(7), nanos::get, () -> {});
    var served = new ArrayList<Integer>();
    for (int second = 0; second < 5000; second++) {
      int number = second;
      nanos.set(Duration.ofSeconds(second).toNanos());
      queue.submit(new DeferredRead<>(() -> served.add(number), Runnable::run));
      applier.run(new Applier.ReadAt(1, List.of(queue.take())));
    }
    apply(put("k").build().toByteString());
    assertThat(served).contains(4993, 4999).hasSizeLessThan(100);
  }

  @Test
  void codeThatWaitsCannotEndTheApplier() {
    Function<Message, Long> bug =
        _ -> {
          throw new IllegalStateException("a bug");
        };
    var proposal = put("k");
    CompletableFuture<Long> reply = replies.register(proposal, bug);
    ReadBatch read =
        () -> {
          throw new IllegalStateException("another bug");
        };
    applier.run(new Applier.ReadAt(1, List.of(read)));
    apply(proposal.build().toByteString());
    applier.run(new Applier.Sync(_ -> read.serve()));
    applier.run(new Applier.WhenSwept(read::serve));
    applier.runOne();
    assertThat(reply).isCompletedExceptionally();
    assertThat(failures).hasSize(3);
    assertThat(store.appliedIndex()).isEqualTo(1);
  }

  @Test
  void aClientLearnsThatItsRequestWasRefused() {
    var empty = Proposal.newBuilder();
    CompletableFuture<Long> reply = replies.register(empty, this::revisionAt);
    apply(empty.build().toByteString());
    assertThat(reply).isDone();
    assertThatThrownBy(reply::join)
        .hasCauseInstanceOf(EtcdException.class)
        .hasMessageContaining(EtcdError.ENTRY_REFUSED.text());
  }
}
