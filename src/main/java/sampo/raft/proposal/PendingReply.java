package sampo.raft.proposal;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.fairness.FairQueue;
import sampo.raft.proposal.wire.Proposal.RequestCase;

/// The reply to a proposal, which is complete once this member has applied the proposal.
///
/// @param <R> the response
public final class PendingReply<R> extends Pending<R> {

  private final RequestCase kind;
  private final Function<Message, R> finish;
  private @Nullable Function<PartialResponse, CompletableFuture<Message>> completer;
  private volatile @Nullable ProposalQueue queue;
  private volatile boolean hasLeft;

  // The lock of the queue guards these fields.

  private ByteString encoded = ByteString.EMPTY;

  /// The bytes that the queue counts for this request; negative if it does not count it.
  int bytes = -1;

  /// Its place among the proposals that wait for the window; null if it does not wait.
  FairQueue.@Nullable Waiting<PendingReply<?>> waiting;

  /// Its position in the [ProposalWindow]; 0 if it has none.
  long position;

  /// Its cost if it has bypassed the window; otherwise 0.
  long bypassCost;

  PendingReply(RequestCase kind, Function<Message, R> finish) {
    this.kind = kind;
    this.finish = finish;
  }

  /// The kind of the request, which determines the type of its response.
  RequestCase kind() {
    return kind;
  }

  /// Sets what completes a [PartialResponse]. It is called on the applier's thread, and must leave
  /// the work to another. To be called before the request is submitted.
  public void completeWith(
      @Nullable Function<PartialResponse, CompletableFuture<Message>> completer) {
    this.completer = completer;
  }

  /// Keeps the encoded request while it waits for the Raft actor.
  ///
  /// @return false if the request is no longer pending; otherwise the queue is told when it leaves
  boolean enter(ProposalQueue into, ByteString request) {
    queue = into;
    if (hasLeft) {
      return false;
    }
    encoded = request;
    bytes = request.size();
    return true;
  }

  /// Returns the encoded request and forgets it, so that it can be garbage collected.
  ByteString release() {
    var request = encoded;
    encoded = ByteString.EMPTY;
    return request;
  }

  @Override
  void left() {
    hasLeft = true;
    var in = queue;
    if (in != null) {
      in.left(this);
    }
  }

  /// Completes the reply once the rest of its response is read. The write has taken effect, so the
  /// only failure is RESPONSE_LOST, after which no client retries.
  @SuppressWarnings("CatchingUnchecked") // the client must get any failure
  void answer(PartialResponse partial) {
    if (isDone()) {
      return;
    }
    CompletableFuture<Message> whole;
    try {
      whole =
          completer == null
              ? CompletableFuture.completedFuture(partial.readNow())
              : completer.apply(partial);
    } catch (RuntimeException broken) {
      whole = CompletableFuture.failedFuture(broken);
    }
    var reading = whole;
    var _ = whenComplete((_, _) -> reading.cancel(false));
    var _ =
        reading.whenComplete((response, failure) -> {
          if (reading instanceof Delayed<?> read) {
            addDelay(read.delayNanos());
          }
          if (failure == null) {
            answer(response);
          } else {
            completeExceptionally(EtcdError.RESPONSE_LOST.exception());
          }
        });
  }

  /// Completes the reply. A failure goes to the client, and not to the thread that applies
  /// proposals.
  @SuppressWarnings("CatchingUnchecked") // the client must get any failure
  void answer(Message response) {
    try {
      complete(finish.apply(response));
    } catch (RuntimeException broken) {
      completeExceptionally(broken);
    }
  }
}
