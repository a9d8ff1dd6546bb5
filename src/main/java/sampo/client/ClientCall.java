package sampo.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.client.transport.ClientThreads;
import sampo.client.transport.MemberConnection;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.Member;
import sampo.net.RetryPolicy;
import sampo.threads.Failures;

/// One request in flight.
///
/// 1. The call takes the best member that [Route] knows, or searches for members if there is none.
/// 2. It checks that the member is reachable, unless the member has just answered something.
/// 3. It sends the request.
/// 4. If a read gets no answer, or an error that may pass, the call tries the next member, until
///    the timeout.
///
/// A write is sent again in the same way if it has a number ([ClientWriter]), because the members
/// apply each number once. A write without a number is sent to one member only. A write whose last
/// answer does not tell whether it was applied ends with [ClientException.OutcomeUnknown].
final class ClientCall<R> {

  /// Chooses the members that a request is sent to.
  interface Route extends AutoCloseable {
    /// The best reachable member that is not in `tried`; null if there is none.
    @Nullable MemberConnection next(Set<MemberConnection> tried);

    /// Searches for reachable members.
    ///
    /// @return completes with whether one was found; never fails
    CompletionStage<Boolean> search();

    /// Ends what members keep for a watch, which sends no more requests.
    void endWatch(long watch);

    /// Called when a member did not answer.
    void noAnswer(MemberConnection connection);

    /// Called with the Raft term of each response.
    void sawTerm(long term);

    /// A route that leads to one member only.
    ///
    /// @throws ClientException.WrongAddress if the client cannot send to this member
    Route to(Member member);

    /// Whether it is known that no member can be reached, so that the request need not wait.
    ///
    /// @param isOver as for [MemberConnection#areHopeless]
    boolean isHopeless(boolean isOver);

    /// Describes the state of each known member, for an error message.
    String describe();

    /// Closes the connections that this client alone uses.
    @Override
    void close();
  }

  /// The state of the request.
  private sealed interface Stage {}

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

  private final ClientThreads threads;
  private final ClientSettings settings;
  private final Route route;
  private final ClientRequest<R> request;
  private final @Nullable ClientWriter writer;
  private final ObservedRequest observed;
  private final CompletableFuture<R> result = new CompletableFuture<>();
  private final AtomicReference<Stage> stage = new AtomicReference<>(Seeking.SEEKING);
  private final Set<MemberConnection> tried = new HashSet<>();
  private final long begunNanos = System.nanoTime();
  private final long deadlineNanos;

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

  CompletableFuture<R> start() {
    try {
      var timer = threads.after(settings.timeout(), () -> end(this::timedOut));
      result.whenComplete((answer, failure) -> timer.cancel());
      if (writer == null) {
        attempt();
      } else {
        number(writer);
      }
    } catch (IllegalStateException systemEnded) {
      end(this::closed);
    }
    return result;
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
                end(was -> notSent(Failures.cause(failure)));
                return;
              }
              write = numbered;
              result.whenComplete((answer, unanswered) -> endWrite());
              guard(this::attempt);
            });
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
    boolean isOver = System.nanoTime() - begunNanos > TIMEOUT * settings.knockTimeout().toNanos();
    if (route.isHopeless(isOver) && stage.get() instanceof Seeking) {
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
      var sent = connection.ask(request.kind(), request.bytes(), id, maxWait());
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

  private Duration maxWait() {
    var left = Duration.ofNanos(Math.max(deadlineNanos - System.nanoTime(), 1_000_000));
    return isRepeatable() ? Collections.min(List.of(left, settings.attemptTimeout())) : left;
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
    if ((isRepeatable() || hasNoEffect(error))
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
    }
    return writer != null && write == null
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
      end(was -> was instanceof Sent ? closed(was) : failure);
    }
  }
}
