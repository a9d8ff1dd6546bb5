package sampo.raft.proposal;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.ProposalOrBuilder;

/// The requests of this member's clients that wait for their proposal to be applied.
///
/// An applied proposal belongs to a request only if the member, its process and the number of the
/// request are the same ([RequestIds]), and if it is of the same kind. All other proposals are
/// ignored here.
///
/// Thread-safe. The applier of the member that received a request completes its reply, so that no
/// reference to a client crosses the network. The dependent stages of a [PendingReply] run on the
/// thread that completes it, and must be short.
public final class PendingReplies {

  private final RequestIds ids;
  private final PendingRing<PendingReply<?>> waiting;
  private final long timeoutNanos;
  private final TimeoutCause cause;
  private final LongSupplier nanoTime;
  private final LongAdder failed = new LongAdder();
  private volatile boolean stopped;

  /// @param ids the source of request ids
  /// @param capacity the greatest number of pending requests
  /// @param timeout the longest wait of a request, which [#sweep] enforces
  /// @param cause chooses the error of a request that has timed out
  /// @param nanoTime the clock, as [System#nanoTime]
  public PendingReplies(
      RequestIds ids, int capacity, Duration timeout, TimeoutCause cause, LongSupplier nanoTime) {
    this.ids = ids;
    this.waiting = new PendingRing<>(capacity);
    this.timeoutNanos = timeout.toNanos();
    this.cause = cause;
    this.nanoTime = nanoTime;
  }

  /// Registers a request, and writes its identity into the proposal. The reply completes when this
  /// proposal is applied.
  ///
  /// @param proposal the request, complete but for its identity
  /// @param finish turns the response of the store into that for the client; it runs on the thread
  ///   that completes the reply. If it fails, the client gets the failure.
  /// @throws EtcdException TOO_MANY_REQUESTS if too many requests are pending
  public <R> PendingReply<R> register(Proposal.Builder proposal, Function<Message, R> finish) {
    var reply = new PendingReply<>(proposal.getRequestCase(), finish);
    if (!waiting.enter(reply, ids::next, nanoTime.getAsLong())) {
      throw EtcdError.TOO_MANY_REQUESTS.exception();
    }
    ids.sign(proposal, reply.number());
    if (stopped) {
      withdraw(reply, EtcdError.STOPPED.exception());
    }
    return reply;
  }

  /// An id for an object of the cluster, such as a lease: positive, and random enough not to meet
  /// that of another object.
  public long newPositiveId() {
    return ids.next() & Long.MAX_VALUE;
  }

  /// Whether a client of this member waits for the proposal, so that its response is needed.
  public boolean isAwaited(ProposalOrBuilder proposal) {
    return find(proposal) != null;
  }

  /// Notes that the store works on a proposal, if its request is pending here.
  ///
  /// @param index the index of its log entry
  /// @param nanos when the work began, as [System#nanoTime]
  public void applying(ProposalOrBuilder proposal, long index, long nanos) {
    var reply = find(proposal);
    if (reply != null) {
      reply.served(index, nanos);
    }
  }

  /// Completes the request that has proposed this, if it is pending here.
  public void complete(ProposalOrBuilder proposal, Message response) {
    var reply = find(proposal);
    if (reply != null && waiting.remove(reply)) {
      reply.answer(response);
    }
  }

  /// As [#complete(ProposalOrBuilder, Message)], with a response whose large ranges are not read
  /// yet.
  public void complete(ProposalOrBuilder proposal, PartialResponse response) {
    var reply = find(proposal);
    if (reply != null && waiting.remove(reply)) {
      reply.answer(response);
    }
  }

  /// Fails the request that has proposed this, if it is pending here.
  public void fail(ProposalOrBuilder proposal, EtcdException error) {
    var reply = find(proposal);
    if (reply != null) {
      withdraw(reply, error);
    }
  }

  /// Fails a request of this member that the leader has refused, if it is pending here.
  public void fail(RequestId request, EtcdException error) {
    var reply = ids.isOwn(request) ? waiting.find(request.number()) : null;
    if (reply != null) {
      withdraw(reply, error);
    }
  }

  /// Fails a request whose proposal is not made.
  public void withdraw(PendingReply<?> reply, EtcdException error) {
    if (waiting.remove(reply)) {
      reply.completeExceptionally(error);
    }
  }

  /// Removes a request that its client has cancelled before it was proposed.
  void forget(PendingReply<?> reply) {
    var _ = waiting.remove(reply);
  }

  /// The clock of all times of pending requests.
  public LongSupplier clock() {
    return nanoTime;
  }

  private @Nullable PendingReply<?> find(ProposalOrBuilder proposal) {
    if (!ids.isOwn(proposal)) {
      return null;
    }
    var reply = waiting.find(proposal.getId());
    return reply != null && reply.kind() == proposal.getRequestCase() ? reply : null;
  }

  /// Fails the requests that have waited too long. Must be called a few times a second.
  public void sweep() {
    waiting.sweep(nanoTime.getAsLong() - timeoutNanos, this::timeOut);
  }

  /// Fails all pending and all later requests with STOPPED.
  public void stop() {
    stopped = true;
    waiting.takeSince(
        nanoTime.getAsLong(),
        reply -> {
          failed.increment();
          reply.completeExceptionally(EtcdError.STOPPED.exception());
        });
  }

  /// The number of pending requests: etcd's `proposals_pending`.
  public int size() {
    return waiting.size();
  }

  /// The number of requests that failed before they were applied: etcd's `proposals_failed_total`.
  public long failed() {
    return failed.sum();
  }

  private void timeOut(PendingReply<?> reply) {
    failed.increment();
    reply.completeExceptionally(cause.of(reply.sinceNanos()).exception());
  }
}
