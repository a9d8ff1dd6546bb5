package sampo.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.client.transport.ClientThreads;
import sampo.client.transport.MemberConnection;
import sampo.etcd.EtcdError;
import sampo.net.RetryPolicy;
import sampo.threads.Failures;

/// One request in flight.
///
/// 1. The call waits for its turn ([InFlightLimit]). Then it takes the best member that [Route]
///    knows, or searches for members if there is none.
/// 2. It checks that the member is reachable, unless the member has just answered something.
/// 3. It sends the request.
/// 4. If a read gets no answer, or an error that may pass, the call tries the next member, until
///    the timeout.
/// 5. If the member is overloaded, any request is sent again after a pause that doubles. Remoting
///    has no flow control, so a request that a member has no memory for can only wait here.
///
/// A write is sent again in the same way if it has a number ([ClientWriter]), because the members
/// apply each number once. A write without a number is sent to one member only. A write whose last
/// answer does not tell whether it was applied ends with [ClientException.OutcomeUnknown].
final class ClientCall<R> {

  /// The state of the request.
  private sealed interface Stage {}

  /// The request waits for its turn.
  private enum Waiting implements Stage {
    WAITING
  }

  /// The request has not been sent.
  private enum Seeking implements Stage {
    SEEKING
  }

  /// The last member has refused the request, with an error that may pass.
  private record Refused(EtcdError error) implements Stage {}

  /// The request was sent to `connection` and has no answer yet. `refused` is the last refusal
  /// before that.
  private record Sent(MemberConnection connection, Optional<EtcdError> refused) implements Stage {}

  /// The request has ended and must not be sent again.
  private enum Over implements Stage {
    OVER
  }

  /// The times of `knock-timeout` in which members that have never been reachable can start.
  private static final int TIMEOUT = 3;

  /// The pause after an overload grows to 16 times `retry-pause`.
  private static final int MAX_DOUBLINGS = 4;

  private static final Set<AskProtocol.Kind> READS =
      Set.of(AskProtocol.Kind.RANGE, AskProtocol.Kind.TXN);

  private final ClientThreads threads;
  private final ClientSettings settings;
  private final Route route;
  private final ClientRequest<R> request;
  private final @Nullable ClientWriter writer;
  private final ObservedRequest observed;
  private final CompletableFuture<R> result = new CompletableFuture<>();
  private final AtomicReference<Stage> stage = new AtomicReference<>(Waiting.WAITING);
  private final Set<MemberConnection> tried = new HashSet<>();
  private final Map<MemberConnection, Duration> longerAttempts = new HashMap<>(0);
  private final long begunNanos = System.nanoTime();
  private final long deadlineNanos;
  private int overloads;

  /// The number of a write; null before it has one.
  private volatile ClientWriter.@Nullable Numbered write;

  /// Whether a member has received the write without saying whether it was applied.
  private volatile boolean mayBeApplied;

  /// @param writer numbers the request; null if it is no write, or must not be sent again
  ClientCall(
      ClientThreads threads,
      ClientSettings settings,
      Route route,
      ClientRequest<R> request,
      @Nullable ClientWriter writer,
      ObservedRequest observed) {
    this.writer = writer;
    this.observed = observed;
    this.threads = threads;
    this.settings = settings;
    this.route = route;
    this.request = request;
    this.deadlineNanos = System.nanoTime() + settings.timeout().toNanos();
  }

  /// Starts the timeout. The request is sent after [#begin] or [#beginAfterWait].
  CompletableFuture<R> start() {
    try {
      var timer = threads.after(settings.timeout(), () -> end(this::timedOut));
      result.whenComplete((answer, failure) -> timer.cancel());
    } catch (IllegalStateException systemEnded) {
      end(this::closed);
    }
    return result;
  }

  void begin() {
    if (stage.compareAndSet(Waiting.WAITING, Seeking.SEEKING)) {
      guard(writer == null ? this::attempt : () -> number(writer));
    }
  }

  /// A request that has no time left for its response is not sent. It would only delay the next
  /// ones, and leave the outcome of a write unknown.
  void beginAfterWait() {
    if (isNearlyOver()) {
      end(this::timedOut);
    } else {
      begin();
    }
  }

  /// Ends the request because the client is closed.
  void close() {
    end(this::closed);
  }

  /// Notes that the client never sends this request again, if it is a write with a number.
  void endWrite() {
    var numbered = write;
    if (numbered == null) {
      return;
    }
    result.whenComplete(
        (answer, failure) -> {
          if (failure instanceof ClientException.OutcomeUnknown) {
            numbered.giveUp();
          } else {
            numbered.end();
          }
        });
  }

  /// Only the first end counts. A later one does not know any more whether the request was sent.
  private void end(Function<Stage, RuntimeException> why) {
    Stage was = stage.getAndSet(Over.OVER);
    if (was != Over.OVER) {
      result.completeExceptionally(why.apply(was));
    }
  }

  /// @return false if the request has already ended
  private boolean enter(Stage next) {
    return stage.getAndUpdate(was -> was == Over.OVER ? was : next) != Over.OVER;
  }

  /// Gets a number for a write, and sends it.
  private void number(ClientWriter writer) {
    writer
        .next()
        .whenComplete(
            (numbered, failure) -> {
              if (failure != null) {
                guard(() -> notRegistered(writer, Failures.cause(failure)));
                return;
              }
              write = numbered;
              result.whenComplete((answer, unanswered) -> endWrite());
              guard(this::attempt);
            });
  }

  /// The registration has the timeout of the client, and this request may have a longer one.
  private void notRegistered(ClientWriter writer, Throwable failure) {
    if (Retries.isRetryable(failure) && !isHopeless() && !isNearlyOver() && !result.isDone()) {
      threads.after(settings.retryPause(), () -> guard(() -> number(writer)));
    } else {
      end(was -> notSent(failure));
    }
  }

  /// Whether at most a tenth of the timeout is left.
  private boolean isNearlyOver() {
    return deadlineNanos - System.nanoTime() <= settings.timeout().toNanos() / 10;
  }

  private boolean isHopeless() {
    return route.isHopeless(
        System.nanoTime() - begunNanos > TIMEOUT * settings.knockTimeout().toNanos());
  }

  private RuntimeException notSent(Throwable registration) {
    return registration instanceof ClientException.NoMemberReachable
        ? noMemberReachable()
        : (RuntimeException) registration;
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
    if (isHopeless() && stage.get() instanceof Seeking) {
      end(was -> noMemberReachable());
    } else if (stage.get() != Over.OVER) {
      threads.after(settings.retryPause(), () -> guard(this::attempt));
    }
  }

  private void approach(MemberConnection connection) {
    proceed(
        connection.ready(),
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
    if (enter(new Sent(connection, lastRefusal()))) {
      var numbered = write;
      var id = numbered == null ? null : numbered.id();
      observed.sent();
      var sent =
          connection.ask(
              request.kind(), request.bytes(), id, maxWait(connection), () -> !result.isDone());
      proceed(
          sent.handle((answer, failure) -> () -> onEnd(connection, answer, failure)),
          Runnable::run);
    }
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
    if (enter(lastRefusal().<Stage>map(Refused::new).orElse(Seeking.SEEKING))) {
      route.noAnswer(connection);
      tried.add(connection);
      attempt();
    }
  }

  private Optional<EtcdError> lastRefusal() {
    var now = stage.get();
    if (now instanceof Refused refused) {
      return Optional.of(refused.error);
    }
    return now instanceof Sent sent ? sent.refused : Optional.empty();
  }

  /// A large read may need longer than one attempt, and would never be served by more of them. So
  /// it gets twice the time at a member that has already left it without a response.
  private Duration maxWait(MemberConnection connection) {
    var left = Duration.ofNanos(Math.max(deadlineNanos - System.nanoTime(), 1_000_000));
    var attempt = longerAttempts.getOrDefault(connection, settings.attemptTimeout());
    return isRepeatable() ? Collections.min(List.of(left, attempt)) : left;
  }

  private boolean isRepeatable() {
    return !isWrite() || write != null;
  }

  private boolean isWrite() {
    return request.nature() == ClientRequest.Nature.WRITE;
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
      refused(connection, refused.error());
    } else if (received instanceof AskProtocol.Failed failed) {
      failed(connection + " failed: " + failed.reason(), null);
    }
  }

  private void unanswered(MemberConnection connection) {
    route.noAnswer(connection);
    mayBeApplied = true;
    if (!isWrite() && READS.contains(request.kind())) {
      longerAttempts.put(connection, maxWait(connection).multipliedBy(2));
    }
    if (isRepeatable()) {
      tried.add(connection);
      attempt();
    } else {
      end(this::timedOut);
    }
  }

  private void done(MemberConnection connection, ByteString response) {
    try {
      R answer = request.parse(response);
      route.sawTerm(request.header().apply(answer).getRaftTerm());
      result.complete(answer);
      stage.set(Over.OVER);
    } catch (InvalidProtocolBufferException malformed) {
      failed(connection + " sent a malformed " + request.kind() + " response", malformed);
    }
  }

  private void refused(MemberConnection connection, EtcdError error) {
    boolean wasApplied = error == EtcdError.RESPONSE_LOST;
    mayBeApplied |= isWrite() && leavesOpen(error);
    if (error == EtcdError.TOO_MANY_REQUESTS) {
      backOff();
    } else if ((isRepeatable() || hasNoEffect(error))
        && RetryPolicy.CLIENT_CALL.isRetryable(error.code(), error)) {
      if (enter(new Refused(error))) {
        tried.add(connection);
        pause();
      }
    } else if (error == EtcdError.WRITE_FORGOTTEN && write != null && writer != null) {
      write.forgotten();
      if (mayBeApplied) {
        failed(connection + " answered: " + error.text(), error.exception());
      } else {
        number(writer);
      }
    } else if (isWrite() && mayBeApplied && !wasApplied) {
      failed(connection + " answered: " + error.text(), error.exception());
    } else {
      end(was -> error.exception());
    }
  }

  /// The request had no effect. The pause is random, so that the rejected requests do not return
  /// together. As in [#beginAfterWait], none is sent without time for its response.
  private void backOff() {
    if (enter(new Refused(EtcdError.TOO_MANY_REQUESTS))) {
      long least = settings.retryPause().toNanos() << Math.min(overloads++, MAX_DOUBLINGS - 1);
      var pause = Duration.ofNanos(least + ThreadLocalRandom.current().nextLong(least + 1));
      threads.after(pause, () -> guard(isNearlyOver() ? () -> end(this::timedOut) : this::attempt));
    }
  }

  private void failed(String what, @Nullable Throwable cause) {
    end(
        was ->
            switch (request.nature()) {
              case READ -> new ClientException.MemberFailed(what, cause);
              case WRITE -> outcomeUnknown(what, cause);
            });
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

  private RuntimeException timedOut(Stage was) {
    long millis = settings.timeout().toMillis();
    if (was instanceof Refused refused) {
      var error = refused.error;
      return isWrite() && mayBeApplied
          ? outcomeUnknown("the last answer was: " + error.text(), error.exception())
          : error.exception();
    } else if (was instanceof Sent sent) {
      return unansweredWithin(millis, sent);
    } else if (was instanceof Waiting && route.next(Set.of()) != null) {
      return new ClientException.TimedOut(
          ("this request was not sent, because it has waited for earlier ones for most of its %d ms"
               + " (sampo.client.max-in-flight and max-in-flight-bytes): send fewer at a time, or"
               + " use a longer timeout")
              .formatted(millis));
    }
    return writer != null && write == null && was instanceof Seeking
        ? new ClientException.TimedOut(
            "this client could not register within %d ms, so the write was not sent: %s"
                .formatted(millis, route.describe()))
        : noMemberReachable();
  }

  private RuntimeException unansweredWithin(long millis, Sent sent) {
    return switch (request.nature()) {
      case READ ->
          sent.refused
              .<RuntimeException>map(EtcdError::exception)
              .orElseGet(
                  () ->
                      new ClientException.TimedOut(
                          "no member answered within %d ms; asked last was %s"
                              .formatted(millis, sent.connection)));
      case WRITE ->
          outcomeUnknown("%s did not answer within %d ms".formatted(sent.connection, millis), null);
    };
  }

  private RuntimeException noMemberReachable() {
    return new ClientException.NoMemberReachable(
        "no member could be reached within %d ms: %s"
            .formatted(
                Duration.ofNanos(System.nanoTime() - begunNanos).toMillis(), route.describe()));
  }

  private RuntimeException closed(Stage was) {
    return was instanceof Sent sent && isWrite()
        ? outcomeUnknown("the client was closed before " + sent.connection + " answered", null)
        : new ClientException.Closed();
  }

  private ClientException outcomeUnknown(String why, @Nullable Throwable cause) {
    return new ClientException.OutcomeUnknown(
        "the outcome of this %s is unknown: %s".formatted(request.kind(), why), cause);
  }

  private <T> void proceed(CompletionStage<T> awaited, Consumer<T> next) {
    awaited.thenAccept(value -> guard(() -> next.accept(value)));
  }

  /// Ends the request if a step throws. Otherwise the caller would wait for the timeout.
  private void guard(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException failure) {
      // Pekko's timers throw this exception when the actor system has ended.
      end(
          was ->
              was instanceof Sent || failure instanceof IllegalStateException
                  ? closed(was)
                  : failure);
    }
  }
}
