package actors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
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
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.proposal.DeferredRead;
import sampo.raft.proposal.PendingReplies;
import sampo.raft.proposal.ReadBatch;
import sampo.raft.proposal.ReadQueue;
import sampo.raft.proposal.RequestIds;
import sampo.raft.proposal.TimeoutCause;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.apply.AlarmMachine;
import sampo.state.apply.AuthMachine;
import sampo.state.apply.MemberTable;
import sampo.state.apply.RefusedEntries;
import sampo.state.apply.StateMachine;
import sampo.state.apply.WriterTable;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreLimits;
import sampo.storage.Backend;
import sampo.storage.BackendException;
import sampo.storage.MemoryBackend;

/// The order of effects and responses, and failures of one entry, one client, or one disk.
final class ApplierTest implements Applier.Listener {

  private static final ByteString GARBAGE = ByteString.copyFromUtf8("no proposal");

  private final LeaseTable leases = new LeaseTable(LeaseListener.NONE);
  private final Store store = Store.open(disk(), StoreLimits.defaults(), leases);
  private final PendingReplies replies =
      new PendingReplies(
          new RequestIds(1, 1), 100, Duration.ofHours(1), TimeoutCause.UNKNOWN, System::nanoTime);
  private final TestInbox<Raft.Message> raft = TestInbox.create();
  private final List<EntryId> refused = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();
  private final BehaviorTestKit<Applier.Message> applier = applier(store);

  /// The method of the [Backend] that fails; null while the disk works.
  private @Nullable String failingCall;

  private Backend disk() {
    var rows = new MemoryBackend();
    InvocationHandler calls =
        (_, method, arguments) -> {
          if (method.getName().equals(failingCall)) {
            throw new BackendException("Input/output error");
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
            new MemberTable(),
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
    assertThatThrownBy(reply::join)
        .hasCauseInstanceOf(EtcdException.class)
        .hasMessageContaining(EtcdError.ENTRY_REFUSED.text());
  }
}
