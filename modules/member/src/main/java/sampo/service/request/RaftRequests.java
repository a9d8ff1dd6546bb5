package sampo.service.request;

import actors.Raft;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fairness.Backlog;
import sampo.fairness.Flow;
import sampo.raft.WriteId;
import sampo.raft.proposal.DeferredRead;
import sampo.raft.proposal.PartialResponse;
import sampo.raft.proposal.PendingReplies;
import sampo.raft.proposal.ProposalBatch;
import sampo.raft.proposal.ProposalCost;
import sampo.raft.proposal.ProposalGate;
import sampo.raft.proposal.ProposalQueue;
import sampo.raft.proposal.ReadBatch;
import sampo.raft.proposal.ReadQueue;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.ProposalOrBuilder;
import sampo.state.auth.AccessCheck;
import sampo.state.auth.LeaseKeys;
import sampo.state.auth.Principal;
import sampo.state.auth.RequestRules;
import sampo.util.time.Time;

/// The way of client requests into Raft: the queues of proposals and linearizable reads, which the
/// Raft actor empties. Thread-safe; all services of a member share one.
///
/// A proposal takes these steps; a failure ends it at any of them:
///
/// 1. The permissions of the caller are checked ([RequestRules]), and again when the proposal is
///    applied, because users and roles may change in between.
/// 2. The quota is checked ([SpaceCheck]).
/// 3. The request gets an identity and a [sampo.raft.proposal.PendingReply], and passes the
///    [ProposalGate].
/// 4. It waits in the [ProposalQueue] for its turn, and until the Raft actor takes it.
/// 5. The applier of this member completes the reply once the entry is applied here.
public final class RaftRequests {

  /// Decides whether this member has enough space to propose a request.
  @FunctionalInterface
  public interface SpaceCheck {

    /// Never refuses.
    SpaceCheck ALL = (_, _, _) -> null;

    /// Returns null if the request may be proposed now. Otherwise returns a future of the error for
    /// the client, or of none if there is room by then. A member whose store is full first raises
    /// an alarm. Thread-safe.
    ///
    /// @param raftRequests proposes the alarm
    @Nullable CompletableFuture<Optional<EtcdError>> check(
        RaftRequests raftRequests, ProposalOrBuilder request, Flow flow);

    /// Fails the requests that wait for room.
    default void stop() {}
  }

  private final MemberContext member;
  private final PendingReplies pending;
  private final ProposalQueue proposals;
  private final ReadQueue reads;
  private final SpaceCheck spaceCheck;

  /// Requests without a quota.
  ///
  /// @param pending the replies that clients wait for; the applier completes them
  /// @param raft sends a message to the Raft actor of this member
  public RaftRequests(MemberContext member, PendingReplies pending, Consumer<Raft.Local> raft) {
    this(member, pending, raft, SpaceCheck.ALL);
  }

  /// @param pending the replies that clients wait for; the applier completes them
  /// @param raft sends a message to the Raft actor of this member
  /// @param spaceCheck refuses proposals that the store has no space for
  public RaftRequests(
      MemberContext member,
      PendingReplies pending,
      Consumer<Raft.Local> raft,
      SpaceCheck spaceCheck) {
    this.spaceCheck = spaceCheck;
    this.member = member;
    this.pending = pending;
    var limits = member.limits();
    // The messages refer to the queues, and the queues to the messages.
    var propose = new Raft.Propose(this::takeProposals);
    var bounds =
        new ProposalQueue.Limits(
            limits.maxPending(),
            limits.maxQueuedBytes(),
            limits.minProposalWindow(),
            limits.electionTimeout());
    proposals = new ProposalQueue(bounds, pending, () -> raft.accept(propose));
    var read = new Raft.Read(this::takeReads);
    reads =
        new ReadQueue(
            limits.maxPending(), limits.requestTimeout(), pending.clock(), () -> raft.accept(read));
  }

  /// Proposes the request of a caller, if the caller has the permission. Fails as [#admit] and
  /// [#propose(Proposal.Builder, Function)].
  public <R> CompletableFuture<R> propose(
      Proposal.Builder request, Caller caller, Function<Message, R> finish) {
    return propose(request, caller, finish, null);
  }

  /// As [#propose(Proposal.Builder, Caller, Function)], for a write whose response may be large.
  ///
  /// @param completer see [sampo.raft.proposal.PendingReply#completeWith]; null to read on the
  ///   applier's thread
  public <R> CompletableFuture<R> propose(
      Proposal.Builder request,
      Caller caller,
      Function<Message, R> finish,
      @Nullable Function<PartialResponse, CompletableFuture<Message>> completer) {
    if (caller.write() != null) {
      request.setWrite(encode(caller.write()));
    }
    var sender = new Sender<>(caller.flow(member.permissions()), finish, completer);
    if (Permissions.isInside(caller)) {
      return propose(request, sender);
    }
    var state = member.permissions().state();
    if (!state.enabled()) {
      return propose(request.setAuthRevision(state.revision()), sender);
    }
    var asked = request.build();
    return admit(
        caller,
        check -> RequestRules.check(check, asked, LeaseKeys.NONE),
        check -> propose(signed(asked, check), sender));
  }

  /// The client of a proposal, and the functions that make its response.
  private record Sender<R>(
      Flow flow,
      Function<Message, R> finish,
      @Nullable Function<PartialResponse, CompletableFuture<Message>> completer) {}

  private static sampo.raft.proposal.wire.WriteId encode(WriteId write) {
    return sampo.raft.proposal.wire.WriteId.newBuilder()
        .setWriter(write.writer())
        .setSequence(write.sequence())
        .setLowestAwaited(write.lowestAwaited())
        .addAllGivenUp(write.givenUp())
        .build();
  }

  /// Adds the user and the auth revision of the check, so that members can check again at apply.
  private static Proposal.Builder signed(Proposal request, AccessCheck check) {
    return switch (check.principal()) {
      case Principal.Inside _ -> request.toBuilder();
      case Principal.Anonymous _ -> request.toBuilder().setAuthRevision(check.state().revision());
      case Principal.Stale _ -> throw EtcdError.NO_LEADER.exception();
      case Principal.Named(var name, var revision) ->
          request.toBuilder().setUser(name).setAuthRevision(revision);
    };
  }

  /// Runs `goOn` if a rule allows the request of a caller.
  ///
  /// This member may lag behind a permission or a token that another member has granted. Before it
  /// refuses, it therefore waits for a read index and checks again. Fails with the refusal of
  /// [AccessCheck], with INVALID_AUTH_TOKEN, or as [#read].
  public <R> CompletableFuture<R> admit(
      Caller caller, Consumer<AccessCheck> rule, Function<AccessCheck, CompletableFuture<R>> goOn) {
    // Asked first: the entry of the token may be applied right after the check has missed it.
    boolean isAhead = member.permissions().isAhead(caller, member.views());
    AccessCheck check;
    try {
      check = allowed(caller, rule);
    } catch (EtcdException refused) {
      return isRetryable(refused, isAhead)
          ? read(new DeferredRead<>(() -> allowed(caller, rule), caller.thread())).thenCompose(goOn)
          : CompletableFuture.failedFuture(refused);
    }
    return goOn.apply(check);
  }

  private AccessCheck allowed(Caller caller, Consumer<AccessCheck> rule) {
    var check = member.permissions().of(caller);
    rule.accept(check);
    return check;
  }

  private static boolean isRetryable(EtcdException refused, boolean isAhead) {
    return switch (refused.error()) {
      case PERMISSION_DENIED, USER_EMPTY -> true;
      case INVALID_AUTH_TOKEN -> isAhead;
      default -> false;
    };
  }

  /// Proposes a request of the member itself, which needs no permission. The result is complete
  /// once this member has applied the proposal.
  ///
  /// Fails with the refusal of the [SpaceCheck] or of the store, with TOO_MANY_REQUESTS,
  /// REQUEST_TOO_LARGE, STOPPED, or one of the three TIMEOUT errors. After a timeout the write may
  /// still happen.
  ///
  /// @param request the proposal without its id
  /// @param finish turns the response of the store into that for the client
  public <R> CompletableFuture<R> propose(Proposal.Builder request, Function<Message, R> finish) {
    return propose(request, new Sender<>(Flow.LOCAL, finish, null));
  }

  private <R> CompletableFuture<R> propose(Proposal.Builder request, Sender<R> sender) {
    var checked = spaceCheck.check(this, request, sender.flow());
    return checked == null
        ? admitted(request, sender)
        : checked.thenCompose(error ->
            error.isEmpty()
                ? admitted(request, sender)
                : CompletableFuture.failedFuture(error.get().exception()));
  }

  private <R> CompletableFuture<R> admitted(Proposal.Builder request, Sender<R> sender) {
    try {
      var reply = pending.register(request, sender.finish());
      reply.completeWith(sender.completer());
      try {
        var encoded = ProposalGate.admit(request.build());
        if (encoded.size() > member.limits().maxRequestBytes()) {
          throw EtcdError.REQUEST_TOO_LARGE.exception();
        }
        var cost = ProposalCost.of(request, encoded.size(), this::countKeys);
        proposals.submit(encoded, reply, sender.flow(), cost);
      } catch (EtcdException refused) {
        pending.withdraw(reply, refused);
      }
      return reply;
    } catch (EtcdException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  private long countKeys(ByteString key, ByteString rangeEnd) {
    var count = RangeRequest.newBuilder().setKey(key).setRangeEnd(rangeEnd).setCountOnly(true);
    return member.views().get().range(count.build()).getCount();
  }

  /// The clients whose proposals wait.
  public Backlog backlog() {
    return proposals.backlog();
  }

  /// Runs a read once its read index is applied here. Fails with TIMEOUT, TOO_MANY_REQUESTS or
  /// STOPPED.
  public <R> CompletableFuture<R> read(DeferredRead<R> read) {
    try {
      proposals.noteRead();
      reads.submit(read);
      return read;
    } catch (EtcdException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  /// Waits until a quorum has confirmed the leader and this member has applied every entry that was
  /// committed before the call. Completes on the applier's thread. Fails as [#read].
  public CompletableFuture<Boolean> confirm() {
    return read(new DeferredRead<>(() -> true, Runnable::run));
  }

  /// Fails the requests that have timed out. Must be called a few times a second.
  public void sweep() {
    pending.sweep();
    proposals.sweep();
    reads.sweep();
  }

  /// Fails all waiting and all later requests with STOPPED.
  public void stop() {
    pending.stop();
    reads.stop();
    spaceCheck.stop();
  }

  /// The number of failed linearizable reads: etcd's `read_indexes_failed_total`.
  public long readsFailed() {
    return reads.failed();
  }

  private ProposalBatch takeProposals() {
    return proposals.take();
  }

  private ReadBatch takeReads() {
    return reads.take();
  }

  Time time() {
    return member.time();
  }
}
