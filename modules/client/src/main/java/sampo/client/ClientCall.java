package sampo.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.client.requests.ClientRequest;
import sampo.client.requests.ClientWriter;
import sampo.client.requests.Route;
import sampo.client.requests.Sender;
import sampo.client.transport.CallDeadline;
import sampo.client.transport.ClientThreads;
import sampo.client.transport.MemberConnection;
import sampo.etcd.EtcdError;
import sampo.net.RetryPolicy;
import sampo.util.threads.Failures;

/// One request in flight: where and when it is sent. [CallDeadline] has its times, and
/// [CallOutcome] its stage and its result.
///
/// 1. The call waits for its turn ([sampo.client.requests.InFlightLimit]). Then it takes the best
///    member that [Route] knows, or searches for members if there is none.
/// 2. It checks that the member is reachable, unless the member has just answered something.
/// 3. It sends the request.
/// 4. If a read gets no answer, or an error that may pass, the call tries the next member, until
///    the timeout.
/// 5. If the member is overloaded, any request is sent again after a pause that doubles. Remoting
///    has no flow control, so a request that a member has no memory for can only wait here.
///
/// A write is sent again in the same way if it has a number ([ClientWriter]), because the members
/// apply each number once. A write without a number is sent to one member only.
///
/// A call of a session does not wait for a member that hangs while another one responds
/// ([Route#hangs]): the session retries even its writes.
final class ClientCall<R> {

  /// Members that have never been reachable get so many times `knock-timeout` to start.
  private static final int STARTUP_KNOCK_TIMEOUTS = 3;

  private static final Set<AskProtocol.Kind> READS =
      Set.of(AskProtocol.Kind.RANGE, AskProtocol.Kind.TXN);

  private final ClientThreads threads;
  private final ClientSettings settings;
  private final Route route;
  private final ClientRequest<R> request;
  private final @Nullable ClientWriter writer;
  private final ObservedRequest observed;
  private final Sender sender;
  private final CallDeadline deadline;
  private final CallOutcome<R> outcome;
  private final Set<MemberConnection> tried = new HashSet<>();

  /// The number of a write; null before it has one.
  private volatile ClientWriter.@Nullable Numbered write;

  /// @param writer numbers the request; null if it is no write, or must not be sent again
  ClientCall(
      ClientThreads threads,
      ClientSettings settings,
      Route route,
      ClientRequest<R> request,
      @Nullable ClientWriter writer,
      ObservedRequest observed,
      Sender sender) {
    this.sender = sender;
    this.writer = writer;
    this.observed = observed;
    this.threads = threads;
    this.settings = settings;
    this.route = route;
    this.request = request;
    this.deadline = new CallDeadline(threads.time(), settings.timeout(), settings.attemptTimeout());
    this.outcome = new CallOutcome<>(request, route, deadline, writer != null);
  }

  Sender sender() {
    return sender;
  }

  ClientRequest<R> request() {
    return request;
  }

  /// Starts the timeout. The request is sent after [#begin] or [#beginAfterWait].
  CompletableFuture<R> start() {
    try {
      var timer = threads.after(settings.timeout(), outcome::timeOut);
      outcome.result().whenComplete((answer, failure) -> timer.cancel());
    } catch (IllegalStateException systemEnded) {
      outcome.close();
    }
    return outcome.result();
  }

  void begin() {
    if (outcome.enterSeeking()) {
      guard(writer == null ? this::attempt : () -> number(writer));
    }
  }

  /// A request that has no time left for its response is not sent. It would only delay the next
  /// ones, and leave the outcome of a write unknown.
  void beginAfterWait() {
    if (deadline.isNear()) {
      outcome.timeOut();
    } else {
      begin();
    }
  }

  /// Ends the request because the client is closed.
  void close() {
    outcome.close();
  }

  /// Notes that the client never sends this request again, if it is a write with a number.
  void endWrite() {
    var numbered = write;
    if (numbered == null) {
      return;
    }
    outcome
        .result()
        .whenComplete((answer, failure) -> {
          if (failure instanceof ClientException.OutcomeUnknown) {
            numbered.giveUp();
          } else {
            numbered.end();
          }
        });
  }

  /// Gets a number for a write, and sends it.
  private void number(ClientWriter writer) {
    writer
        .next()
        .whenComplete((numbered, failure) -> {
          if (failure != null) {
            guard(() -> notRegistered(writer, Failures.cause(failure)));
            return;
          }
          write = numbered;
          outcome.noteNumber();
          outcome.result().whenComplete((answer, unanswered) -> endWrite());
          guard(this::attempt);
        });
  }

  /// The registration has the timeout of the client, and this request may have a longer one.
  private void notRegistered(ClientWriter writer, Throwable failure) {
    if (ClientException.isRetryable(failure)
        && !isHopeless()
        && !deadline.isNear()
        && !outcome.result().isDone()) {
      threads.after(settings.retryPause(), () -> guard(() -> number(writer)));
    } else if (failure instanceof ClientException.NoMemberReachable) {
      outcome.failUnreachable();
    } else {
      outcome.fail((RuntimeException) failure);
    }
  }

  private boolean isHopeless() {
    var startup = settings.knockTimeout().multipliedBy(STARTUP_KNOCK_TIMEOUTS);
    return route.isHopeless(deadline.elapsed().compareTo(startup) > 0);
  }

  private void attempt() {
    var connection = route.next(tried);
    if (connection != null) {
      approach(connection);
    } else if (tried.isEmpty()) {
      proceed(route.search(), found -> attemptFound());
    } else {
      tried.clear();
      proceed(route.search(), found -> pause());
    }
  }

  private void attemptFound() {
    var connection = route.next(tried);
    if (connection != null) {
      approach(connection);
    } else {
      pause();
    }
  }

  private void pause() {
    if (isHopeless() && outcome.isSeeking()) {
      outcome.failUnreachable();
    } else if (!outcome.isOver()) {
      threads.after(settings.retryPause(), () -> guard(this::attempt));
    }
  }

  private void approach(MemberConnection connection) {
    proceed(
        unlessHung(connection, connection.ready(), false),
        open -> {
          if (open) {
            send(connection);
          } else {
            route.noAnswer(connection);
            tried.add(connection);
            attempt();
          }
        });
  }

  private void send(MemberConnection connection) {
    if (outcome.enterSent(connection)) {
      observed.sent();
      boolean isRenewal = request.kind() == AskProtocol.Kind.LEASE_KEEP_ALIVE;
      proceed(
          isRenewal
              ? renew(connection)
              : unlessHung(connection, ask(connection), () -> hung(connection)),
          Runnable::run);
    }
  }

  /// Completes as a step does, or with `instead` if the member hangs.
  private <T> CompletionStage<T> unlessHung(
      MemberConnection connection, CompletionStage<T> step, T instead) {
    if (sender != Sender.SESSION || !route.hasOthers()) {
      return step;
    }
    var first = step.toCompletableFuture().copy();
    checkForHang(connection, first, instead);
    return first;
  }

  /// A wait and a check take half of `knock-timeout`, which leaves a `tryLock` the other half.
  private <T> void checkForHang(
      MemberConnection connection, CompletableFuture<T> first, T instead) {
    if (first.isDone() || outcome.isOver()) {
      return;
    }
    var patience = settings.knockTimeout().dividedBy(4);
    Runnable check =
        () ->
            proceed(
                route.hangs(connection, patience),
                hangs -> {
                  if (hangs) {
                    first.complete(instead);
                  } else {
                    checkForHang(connection, first, instead);
                  }
                });
    var timer = threads.after(patience, check);
    first.thenRun(timer::cancel);
  }

  private void hung(MemberConnection connection) {
    if (isRetryable()) {
      unanswered(connection);
    } else {
      route.noAnswer(connection);
      outcome.failAtMember(connection + " hangs", null);
    }
  }

  /// @return the next step
  private CompletionStage<Runnable> ask(MemberConnection connection) {
    var numbered = write;
    var id = numbered == null ? null : numbered.id();
    var maxWait = isRetryable() ? deadline.ofAttempt(connection) : deadline.left();
    var total = isKeyRead() ? deadline.left() : maxWait;
    return connection
        .ask(request.kind(), request.bytes(), id, maxWait, total, () -> !outcome.result().isDone())
        .handle((answer, failure) -> () -> onEnd(connection, answer, failure));
  }

  /// The attempts of a renewal are short, so that it can try several members before its lease ends.
  /// All members may be slower than that, as when the leader's disk is. So an attempt stays open
  /// beside the next ones, and its success still counts.
  ///
  /// @return the next step
  private CompletionStage<Runnable> renew(MemberConnection connection) {
    var next = new CompletableFuture<Runnable>();
    var timer =
        threads.after(
            deadline.ofAttempt(connection), () -> next.complete(() -> unanswered(connection)));
    connection
        .ask(request.kind(), request.bytes(), null, deadline.left())
        .whenComplete((answer, failure) -> {
          timer.cancel();
          Runnable end = () -> onEnd(connection, answer, failure);
          if (!next.complete(end) && answer instanceof AskProtocol.Done) {
            guard(end);
          }
        });
    return next;
  }

  private void onEnd(
      MemberConnection connection,
      AskProtocol.@Nullable Answer answer,
      @Nullable Throwable failure) {
    if (failure != null && Failures.cause(failure) instanceof MemberConnection.NotSent) {
      notSentTo(connection);
    } else {
      onAnswer(connection, Optional.ofNullable(answer));
    }
  }

  private void notSentTo(MemberConnection connection) {
    if (outcome.enterNotSent()) {
      route.noAnswer(connection);
      tried.add(connection);
      attempt();
    }
  }

  /// Whether the request only reads keys, so that its response may be large.
  private boolean isKeyRead() {
    return !request.isWrite() && READS.contains(request.kind());
  }

  private boolean isRetryable() {
    return !request.isWrite() || write != null;
  }

  private void onAnswer(MemberConnection connection, Optional<AskProtocol.Answer> answer) {
    if (answer.isPresent()) {
      observed.answeredBy(connection);
    }
    var received = answer.orElse(null);
    if (received == null) {
      unanswered(connection);
    } else if (received instanceof AskProtocol.Done done) {
      done(connection, done.response());
    } else if (received instanceof AskProtocol.Refused refused) {
      rejected(connection, refused.error());
    } else if (received instanceof AskProtocol.Failed failed) {
      outcome.failAtMember(connection + " failed: " + failed.reason(), null);
    }
  }

  private void unanswered(MemberConnection connection) {
    route.noAnswer(connection);
    outcome.noteMayBeApplied();
    if (isKeyRead()) {
      deadline.doubleAttempt(connection);
    }
    if (isRetryable()) {
      tried.add(connection);
      attempt();
    } else {
      outcome.timeOut();
    }
  }

  private void done(MemberConnection connection, ByteString response) {
    try {
      R answer = request.parse(response);
      route.sawTerm(request.header().apply(answer).getRaftTerm());
      outcome.succeed(answer);
    } catch (InvalidProtocolBufferException malformed) {
      outcome.failAtMember(
          connection + " sent a malformed " + request.kind() + " response", malformed);
    }
  }

  private void rejected(MemberConnection connection, EtcdError error) {
    boolean wasApplied = error == EtcdError.RESPONSE_LOST;
    if (leavesOpen(error)) {
      outcome.noteMayBeApplied();
    }
    if (error == EtcdError.TOO_MANY_REQUESTS) {
      backOff();
    } else if ((isRetryable() || hasNoEffect(error))
        && RetryPolicy.CLIENT_CALL.isRetryable(error.code(), error)) {
      if (outcome.enterRejected(error)) {
        tried.add(connection);
        pause();
      }
    } else if (error == EtcdError.WRITE_FORGOTTEN && write != null && writer != null) {
      write.forgotten();
      if (outcome.mayBeApplied()) {
        outcome.failAtMember(connection + " answered: " + error.text(), error.exception());
      } else {
        number(writer);
      }
    } else if (outcome.mayBeApplied() && !wasApplied) {
      outcome.failAtMember(connection + " answered: " + error.text(), error.exception());
    } else {
      outcome.fail(error.exception());
    }
  }

  /// The request had no effect. As in [#beginAfterWait], it is not sent again without time for its
  /// response.
  private void backOff() {
    if (outcome.enterRejected(EtcdError.TOO_MANY_REQUESTS)) {
      threads.after(
          deadline.nextBackoff(settings.retryPause()),
          () -> guard(deadline.isNear() ? outcome::timeOut : this::attempt));
    }
  }

  /// Whether this member does not serve the write, but another one may.
  private static boolean hasNoEffect(EtcdError error) {
    return error == EtcdError.NO_LEADER || error == EtcdError.NOT_SUPPORTED_FOR_LEARNER;
  }

  /// Whether a write that fails with this error may have been applied nevertheless.
  private static boolean leavesOpen(EtcdError error) {
    return switch (error.code()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELED -> error != EtcdError.NO_LEADER;
      default -> false;
    };
  }

  private <T> void proceed(CompletionStage<T> awaited, Consumer<T> next) {
    awaited.thenAccept(value -> guard(() -> next.accept(value)));
  }

  /// Ends the request if a step throws. Otherwise the caller would wait for the timeout.
  private void guard(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException failure) {
      outcome.abort(failure);
    }
  }
}
