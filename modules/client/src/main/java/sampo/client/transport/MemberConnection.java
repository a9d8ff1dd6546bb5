package sampo.client.transport;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.etcd.EtcdError;
import sampo.raft.WriteId;
import sampo.util.time.Time;

/// The connection of a client to one member, over Pekko remoting ([RemotingMember]) or gRPC
/// ([GrpcMember]). Thread-safe.
///
/// The client first checks that the member is there. It sends requests only to a member that has
/// answered something recently.
public final class MemberConnection {

  /// The way to the member.
  public interface Transport {

    /// Asks whether the member is there. [Object#toString] is its address.
    ///
    /// @return [Reachable] or [Unreachable]; fails if nobody answers within `timeout`
    CompletionStage<State> find(Duration timeout);

    /// Finds out why nobody has answered.
    ///
    /// @return empty if that stays unknown; never fails
    default CompletionStage<Optional<Unreachable>> explain(Duration timeout) {
      return CompletableFuture.completedStage(Optional.empty());
    }
  }

  /// The failure of a request that has certainly not left this process.
  public static final class NotSent extends Exception {
    private static final long serialVersionUID = 1L;

    NotSent(@Nullable Throwable cause) {
      super(cause);
    }
  }

  /// A member that was found.
  public interface Server {

    /// Whether the member is of no use without a leader. Otherwise the client asks it for the
    /// leader.
    default boolean needsLeader() {
      return false;
    }

    /// Sends a request.
    ///
    /// @param token the auth token of the user; null for none
    /// @param write the number of a write that may be sent again; otherwise null
    /// @return fails if there is no answer within `timeout`
    CompletionStage<AskProtocol.Answer> ask(
        AskProtocol.Kind kind,
        ByteString request,
        @Nullable String token,
        @Nullable WriteId write,
        Duration timeout);

    /// As [#ask], but a response that is still arriving may take longer than `timeout`. A member
    /// that sends chunks needs nothing for that.
    ///
    /// @param total the longest time for the whole response
    default CompletionStage<AskProtocol.Answer> askWithin(
        AskProtocol.Kind kind,
        ByteString request,
        @Nullable String token,
        @Nullable WriteId write,
        Duration timeout,
        Duration total) {
      return ask(kind, request, token, write, timeout);
    }
  }

  /// The last known state of the member.
  public sealed interface State {}

  /// The client has not contacted the member yet.
  private enum Unknown implements State {
    UNKNOWN
  }

  /// The member is reachable.
  ///
  /// @param answeredNanos the time of its last answer, in [Time#nanoTime] units
  record Reachable(Server server, long answeredNanos) implements State {}

  /// Whether the cause for which a member is not reachable can go away.
  public enum Permanence {
    /// The failure does not tell.
    UNKNOWN,
    /// It may go away without a change of the settings, for example when the member starts.
    TRANSIENT,
    /// It stays until the settings change.
    PERMANENT
  }

  /// The member was not reachable at the last attempt.
  ///
  /// @param why one line for the user
  public record Unreachable(String why, Permanence permanence) implements State {
    Unreachable(String why) {
      this(why, Permanence.UNKNOWN);
    }
  }

  /// The times of `knock-timeout` between two searches for the reason of a silence.
  private static final int PAUSES = 5;

  private static final String TOO_LATE =
      "has answered too late: it is starting, or it or this process is overloaded";

  private final Transport transport;
  private final Duration knockTimeout;
  private final ClientLogin login;
  private final Time time;
  private volatile @Nullable EtcdError rejection;
  private volatile boolean wasReachable;
  private volatile @Nullable Unreachable reason;
  private final AtomicBoolean isExplaining = new AtomicBoolean();
  private volatile long explainedNanos;
  private final AtomicReference<State> state = new AtomicReference<>(Unknown.UNKNOWN);
  private final AtomicReference<@Nullable CompletableFuture<Boolean>> checking =
      new AtomicReference<>();

  public MemberConnection(
      Transport transport, Duration knockTimeout, ClientLogin login, Time time) {
    this.time = time;
    this.transport = transport;
    this.login = login;
    this.knockTimeout = knockTimeout;
    this.explainedNanos = time.nanoTime() - (PAUSES + 1) * knockTimeout.toNanos();
  }

  public boolean isReachable() {
    return state.get() instanceof Reachable;
  }

  /// The permanence of the failure, if the member is not reachable. A member that has ever been
  /// reachable may be again.
  Permanence permanence() {
    return state.get() instanceof Unreachable known && !wasReachable
        ? known.permanence()
        : Permanence.UNKNOWN;
  }

  /// Whether none of the members can be reached without other settings. If the reasons may pass,
  /// this is so after a while, in which a cluster that begins to start has started.
  ///
  /// @param isOver whether that time is over
  public static boolean areHopeless(Collection<MemberConnection> members, boolean isOver) {
    return members.stream()
        .map(MemberConnection::permanence)
        .allMatch(permanence ->
            permanence == Permanence.PERMANENT || (isOver && permanence == Permanence.TRANSIENT));
  }

  /// Checks whether the member is reachable, unless it has answered something recently.
  ///
  /// @return completes with whether it is reachable; never fails
  public CompletionStage<Boolean> ready() {
    return state.get() instanceof Reachable reachable
            && time.nanoTime() - reachable.answeredNanos < knockTimeout.toNanos()
        ? CompletableFuture.completedFuture(true)
        : check();
  }

  /// Checks whether the member is reachable. Concurrent callers share one check.
  ///
  /// @return completes with whether it is reachable; never fails
  public CompletionStage<Boolean> check() {
    var mine = new CompletableFuture<Boolean>();
    var others = checking.compareAndExchange(null, mine);
    if (others != null) {
      return others;
    }
    find()
        .whenComplete((found, failure) -> {
          state.set(failure == null ? found : silent(knockTimeout));
          if (isReachable()) {
            wasReachable = true;
            reason = null;
          } else if (failure != null && !wasReachable) {
            explain();
          }
          checking.set(null);
          mine.complete(isReachable());
        });
    return mine;
  }

  private CompletionStage<State> find() {
    try {
      return transport.find(knockTimeout);
    } catch (RuntimeException systemEnded) {
      return CompletableFuture.failedFuture(systemEnded);
    }
  }

  /// Finds the reason while requests go on trying.
  private void explain() {
    long now = time.nanoTime();
    if (now - explainedNanos > PAUSES * knockTimeout.toNanos()
        && isExplaining.compareAndSet(false, true)) {
      explainedNanos = now;
      var unused =
          transport
              .explain(knockTimeout)
              .thenAccept(found -> {
                reason = found.orElse(null);
                if (found.isPresent()) {
                  state.updateAndGet(known -> known instanceof Unreachable ? found.get() : known);
                }
                isExplaining.set(false);
              });
    }
  }

  private Unreachable silent(Duration maxWait) {
    var known = reason;
    return known != null
        ? known
        : new Unreachable("did not answer within " + maxWait.toMillis() + " ms");
  }

  /// Sends a request to the member, which must be reachable. It counts as unreachable if it does
  /// not answer within `timeout`.
  ///
  /// @param write the number of a write that may be sent again; otherwise null
  public CompletionStage<AskProtocol.Answer> ask(
      AskProtocol.Kind kind, ByteString request, @Nullable WriteId write, Duration timeout) {
    return ask(kind, request, write, timeout, timeout, () -> true);
  }

  /// As [#ask(AskProtocol.Kind, ByteString, WriteId, Duration)]. The `timeout` starts again
  /// whenever a part of a large response arrives.
  ///
  /// @param total the longest time for a response that is not sent in chunks
  /// @param isAwaited whether further chunks are still of use
  public CompletionStage<AskProtocol.Answer> ask(
      AskProtocol.Kind kind,
      ByteString request,
      @Nullable WriteId write,
      Duration timeout,
      Duration total,
      BooleanSupplier isAwaited) {
    return login.ask(
        kind,
        token ->
            send(
                server -> server.askWithin(kind, request, token, write, timeout, total),
                timeout,
                isAwaited),
        who ->
            send(
                server -> server.ask(AskProtocol.Kind.AUTHENTICATE, who, null, null, timeout),
                timeout,
                isAwaited));
  }

  private CompletionStage<AskProtocol.Answer> send(
      Function<Server, CompletionStage<AskProtocol.Answer>> ask,
      Duration timeout,
      BooleanSupplier isAwaited) {
    State before = state.get();
    if (!(before instanceof Reachable reachable)) {
      return CompletableFuture.failedFuture(new IllegalStateException(this + " is not reachable"));
    }
    return ask.apply(reachable.server)
        .thenCompose(first ->
            ChunkedResponse.of(first, next -> chunk(reachable.server, next, timeout, isAwaited)))
        .whenComplete((answer, failure) -> {
          if (reachable.server.needsLeader() && isWithoutLeader(answer)) {
            state.compareAndSet(before, new Unreachable("knows no leader"));
          } else if (failure == null) {
            answered(reachable.server);
          } else {
            state.compareAndSet(before, silent(timeout));
          }
        });
  }

  private CompletionStage<AskProtocol.Answer> chunk(
      Server server, ByteString next, Duration timeout, BooleanSupplier isAwaited) {
    answered(server);
    return isAwaited.getAsBoolean()
        ? server.ask(AskProtocol.Kind.CHUNK, next, null, null, timeout)
        : CompletableFuture.failedFuture(new CancellationException());
  }

  private static boolean isWithoutLeader(AskProtocol.@Nullable Answer answer) {
    return answer instanceof AskProtocol.Refused refused && refused.error() == EtcdError.NO_LEADER;
  }

  private void answered(Server server) {
    var now = new Reachable(server, time.nanoTime());
    state.updateAndGet(
        known -> known instanceof Reachable other && !other.server.equals(server) ? known : now);
  }

  /// Marks the member as unreachable.
  ///
  /// @param why one line for the user
  public void markUnreachable(String why) {
    state.set(new Unreachable(why));
  }

  /// Notes that the member has refused to return the member list to this client.
  public void refused(EtcdError why) {
    rejection = why;
  }

  /// The last error of [#refused], while the member is reachable.
  public Optional<EtcdError> rejection() {
    return Optional.ofNullable(isReachable() ? rejection : null);
  }

  /// The address and the state of the member, for an error message.
  public String describe() {
    var now = state.get();
    if (now instanceof Unreachable unreachable) {
      return transport + " " + unreachable.why;
    }
    if (!(now instanceof Reachable)) {
      return transport + " was not asked";
    }
    return transport
        + " is there, but "
        + rejection().map(why -> "refuses this client: " + why.text()).orElse(TOO_LATE);
  }

  @Override
  public String toString() {
    return transport.toString();
  }
}
