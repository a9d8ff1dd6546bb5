package sampo.client;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.client.requests.ClientRequest;
import sampo.client.requests.Route;
import sampo.client.transport.CallDeadline;
import sampo.client.transport.MemberConnection;
import sampo.etcd.EtcdError;

/// How far a [ClientCall] has come, and what its caller is told when it ends there. Thread-safe:
/// the timeout, the closing of the client and a response compete, and only the first end counts.
///
/// A write whose last response does not tell whether it was applied ends with
/// [ClientException.OutcomeUnknown]. The methods that enter a stage return false if the request has
/// ended, and must not be sent any more.
final class CallOutcome<R> {

  private sealed interface Stage {}

  private enum Idle implements Stage {
    /// The request waits for its turn.
    WAITING,

    /// The request has not been sent.
    SEEKING,

    /// The request has ended.
    OVER
  }

  /// The last member has rejected the request, with an error that may pass.
  private record Rejected(EtcdError error) implements Stage {}

  /// The request was sent to `connection` and has no response yet. `rejection` is the last one
  /// before that.
  private record Sent(MemberConnection connection, Optional<EtcdError> rejection)
      implements Stage {}

  private final ClientRequest<R> request;
  private final Route route;
  private final CallDeadline deadline;
  private final CompletableFuture<R> result = new CompletableFuture<>();
  private final AtomicReference<Stage> stage = new AtomicReference<>(Idle.WAITING);

  /// Whether the request is a write that needs a number, and has none yet.
  private volatile boolean lacksNumber;

  /// Whether a member has received the write without saying whether it was applied.
  private volatile boolean mayBeApplied;

  CallOutcome(ClientRequest<R> request, Route route, CallDeadline deadline, boolean needsNumber) {
    this.request = request;
    this.route = route;
    this.deadline = deadline;
    this.lacksNumber = needsNumber;
  }

  CompletableFuture<R> result() {
    return result;
  }

  boolean isSeeking() {
    return stage.get() == Idle.SEEKING;
  }

  boolean isOver() {
    return stage.get() == Idle.OVER;
  }

  boolean mayBeApplied() {
    return mayBeApplied;
  }

  void noteMayBeApplied() {
    mayBeApplied = request.isWrite();
  }

  void noteNumber() {
    lacksNumber = false;
  }

  boolean enterSeeking() {
    return stage.compareAndSet(Idle.WAITING, Idle.SEEKING);
  }

  boolean enterSent(MemberConnection connection) {
    return enter(new Sent(connection, lastRejection()));
  }

  /// Takes [#enterSent] back, because the request has not left this process.
  boolean enterNotSent() {
    return enter(lastRejection().<Stage>map(Rejected::new).orElse(Idle.SEEKING));
  }

  boolean enterRejected(EtcdError error) {
    return enter(new Rejected(error));
  }

  private boolean enter(Stage next) {
    return stage.getAndUpdate(was -> was == Idle.OVER ? was : next) != Idle.OVER;
  }

  private Optional<EtcdError> lastRejection() {
    var now = stage.get();
    if (now instanceof Rejected rejected) {
      return Optional.of(rejected.error);
    }
    return now instanceof Sent sent ? sent.rejection : Optional.empty();
  }

  void succeed(R response) {
    result.complete(response);
    stage.set(Idle.OVER);
  }

  void fail(RuntimeException failure) {
    end(was -> failure);
  }

  /// Ends the request after a response that does not say what has become of it.
  void failAtMember(String what, @Nullable Throwable cause) {
    fail(
        request.isWrite()
            ? outcomeUnknown(what, cause)
            : new ClientException.MemberFailed(what, cause));
  }

  void failUnreachable() {
    end(was -> noMemberReachable());
  }

  void timeOut() {
    end(this::timedOut);
  }

  /// Ends the request because the client is closed.
  void close() {
    end(this::closed);
  }

  /// Ends the request because one of its steps has thrown.
  void abort(RuntimeException failure) {
    // Pekko's timers throw this exception when the actor system has ended.
    end(was ->
        was instanceof Sent || failure instanceof IllegalStateException ? closed(was) : failure);
  }

  /// A later end does not know any more whether the request was sent.
  private void end(Function<Stage, RuntimeException> why) {
    Stage was = stage.getAndSet(Idle.OVER);
    if (was != Idle.OVER) {
      result.completeExceptionally(withEarlierAttempts(why.apply(was)));
    }
  }

  /// The other failures of the client say that nothing was changed, which holds only for the last
  /// attempt of a write.
  private RuntimeException withEarlierAttempts(RuntimeException failure) {
    return mayBeApplied
            && failure instanceof ClientException
            && !(failure instanceof ClientException.OutcomeUnknown)
        ? outcomeUnknown(
            "an attempt may have been applied, and then " + failure.getMessage(), failure)
        : failure;
  }

  private RuntimeException timedOut(Stage was) {
    long millis = deadline.timeout().toMillis();
    if (was instanceof Rejected rejected) {
      var error = rejected.error;
      return mayBeApplied
          ? outcomeUnknown("the last answer was: " + error.text(), error.exception())
          : error.exception();
    } else if (was instanceof Sent sent) {
      return unansweredWithin(millis, sent);
    } else if (was == Idle.WAITING && route.next(Set.of()) != null) {
      return new ClientException.TimedOut(
          ("this request was not sent, because it has waited for earlier ones for most of its %d ms"
               + " (sampo.client.max-in-flight and max-in-flight-bytes): send fewer at a time, or"
               + " use a longer timeout")
              .formatted(millis));
    }
    return lacksNumber && was == Idle.SEEKING
        ? new ClientException.TimedOut(
            "this client could not register within %d ms, so the write was not sent: %s"
                .formatted(millis, route.describe()))
        : noMemberReachable();
  }

  private RuntimeException unansweredWithin(long millis, Sent sent) {
    if (request.isWrite()) {
      return outcomeUnknown(
          "%s did not answer within %d ms".formatted(sent.connection, millis), null);
    }
    return sent.rejection.isPresent()
        ? sent.rejection.get().exception()
        : new ClientException.TimedOut(
            "no member answered within %d ms; asked last was %s"
                .formatted(millis, sent.connection));
  }

  private RuntimeException noMemberReachable() {
    return new ClientException.NoMemberReachable(
        "no member could be reached within %d ms: %s"
            .formatted(deadline.elapsed().toMillis(), route.describe()),
        route.rejection().map(EtcdError::exception).orElse(null));
  }

  private RuntimeException closed(Stage was) {
    return was instanceof Sent sent && request.isWrite()
        ? outcomeUnknown("the client was closed before " + sent.connection + " answered", null)
        : new ClientException.Closed();
  }

  private ClientException outcomeUnknown(String why, @Nullable Throwable cause) {
    return new ClientException.OutcomeUnknown(
        "the outcome of this %s is unknown: %s".formatted(request.kind(), why), cause);
  }
}
