package sampo.client;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.wire.WriterResponse;
import sampo.client.recipes.NewestRevision;
import sampo.client.recipes.ReleaseDeadline;
import sampo.client.recipes.Responses;
import sampo.client.requests.ClientRequest;
import sampo.client.requests.ClientWriter;
import sampo.client.requests.HistoryChanges;
import sampo.client.requests.InFlightLimit;
import sampo.client.requests.Route;
import sampo.client.requests.Sender;
import sampo.client.requests.Turn;
import sampo.client.transport.ClientHost;
import sampo.client.transport.ClientThreads;

/// The requests of a client that are in flight. Thread-safe.
final class ClientCalls implements AutoCloseable {

  /// The settings of locks, semaphores and updates; `reference.conf` describes them. They are not
  /// in [ClientSettings], because the components of that record are public.
  record RecipeSettings(
      boolean semaphoresCountPlainKeys, boolean strictLockTimeout, boolean combineUpdates) {

    static RecipeSettings of(Config config) {
      var client = config.getConfig("sampo.client");
      return new RecipeSettings(
          client.getBoolean("semaphores-count-plain-keys"),
          client.getBoolean("strict-lock-timeout"),
          client.getBoolean("combine-updates"));
    }
  }

  /// The limit does not concern watches, which wait most of the time, and renewals of leases,
  /// without which a busy application would lose its locks.
  private static final Set<AskProtocol.Kind> UNLIMITED =
      Set.of(AskProtocol.Kind.WATCH, AskProtocol.Kind.LEASE_KEEP_ALIVE);

  private final ClientThreads threads;
  private final Route route;
  private final InFlightLimit limit;
  private final int maxBytes;
  private final AtomicLong watches = new AtomicLong();
  private final Set<ClientCall<?>> calls = ConcurrentHashMap.newKeySet();
  private final RecipeSettings recipes;
  private final KeyUpdates updates;
  private final HistoryChanges history;
  private final Set<Runnable> atClose = ConcurrentHashMap.newKeySet();
  private final List<RequestObserver> observers = new CopyOnWriteArrayList<>();
  private final @Nullable ClientWriter writer;
  private final Set<Supplier<CompletableFuture<Void>>> beforeClose = ConcurrentHashMap.newKeySet();
  private final ReleaseDeadline releaseDeadline = new ReleaseDeadline();
  private final Responses responses = new Responses();
  private final NewestRevision newestRevision;

  /// The application has closed the client. Only its sessions may still send requests.
  private volatile boolean closed;

  /// Not even they may.
  private volatile boolean ended;

  /// @param route leads to any member
  ClientCalls(ClientHost host, ClientSettings settings, Route route) {
    var config = host.config();
    this.threads = host.threads();
    this.route = route;
    this.history =
        new HistoryChanges(threads.time(), config.getBoolean("sampo.client.check-cluster-id"));
    this.newestRevision = new NewestRevision(threads.time());
    this.recipes = RecipeSettings.of(config);
    this.updates = new KeyUpdates(recipes.combineUpdates());
    this.limit =
        new InFlightLimit(
            settings.maxInFlight(),
            config.getBytes("sampo.client.max-in-flight-bytes"),
            config.getBytes("sampo.client.max-waiting-bytes"));
    this.writer =
        settings.repeatWrites() ? new ClientWriter(() -> register(settings, route)) : null;
    this.maxBytes = settings.endpoints().isEmpty() ? WithPekko.maxPayload(host) : Integer.MAX_VALUE;
  }

  /// Ends a little before the write that waits for it, which then fails for the same reason. That
  /// write may be a session's, and has had its turn already.
  private CompletionStage<Long> register(ClientSettings settings, Route route) {
    var timeout = settings.timeout().multipliedBy(9).dividedBy(10);
    return startForSession(
            settings.withTimeout(timeout), route, ClientRequest.registration(), Turn.SKIPPED)
        .thenApply(WriterResponse::getWriter);
  }

  /// The largest request, and the largest response of a member that sends no chunks.
  int maxBytes() {
    return maxBytes;
  }

  /// A number for the requests of one watch.
  long nextWatch() {
    return watches.incrementAndGet();
  }

  void observe(RequestObserver observer) {
    observers.add(observer);
  }

  /// Starts a request of the application. What follows its stage runs on the threads for that.
  <R> CompletionStage<R> startFor(ClientSettings settings, Route route, ClientRequest<R> request) {
    var observed = ObservedRequest.ofApplication(request.kind().name(), observers, threads.time());
    var heard = new CompletableFuture<R>();
    start(settings, route, request, observed, turnOf(request), Sender.APPLICATION)
        .whenComplete((response, failure) ->
            threads
                .callbacks()
                .execute(() -> {
                  observed.end(failure);
                  ClientThreads.complete(heard, response, failure);
                }));
    return heard;
  }

  /// Starts a request of the client itself, as for a watch. Its stage runs on the threads of the
  /// client.
  <R> CompletionStage<R> start(ClientSettings settings, Route route, ClientRequest<R> request) {
    return startOwn(settings, route, request, turnOf(request), Sender.APPLICATION);
  }

  /// As [#start], for a rare request that must not wait for those of a busy application.
  <R> CompletionStage<R> startWithoutWait(
      ClientSettings settings, Route route, ClientRequest<R> request) {
    return startOwn(settings, route, request, Turn.SKIPPED, Sender.APPLICATION);
  }

  /// As [#start], for a [Sender#SESSION].
  <R> CompletionStage<R> startForSession(
      ClientSettings settings, Route route, ClientRequest<R> request, Turn turn) {
    return startOwn(settings, route, request, turn, Sender.SESSION);
  }

  private static Turn turnOf(ClientRequest<?> request) {
    return UNLIMITED.contains(request.kind()) ? Turn.SKIPPED : Turn.AWAITED;
  }

  private <R> CompletionStage<R> startOwn(
      ClientSettings settings, Route route, ClientRequest<R> request, Turn turn, Sender sender) {
    var observed =
        ObservedRequest.ofClient(
            request.kind().name(), observers, threads.time(), threads.callbacks());
    var answer = start(settings, route, request, observed, turn, sender);
    answer.whenComplete((response, failure) -> observed.endSoon(failure, threads.callbacks()));
    return answer;
  }

  private <R> CompletionStage<R> start(
      ClientSettings settings,
      Route route,
      ClientRequest<R> request,
      ObservedRequest observed,
      Turn turn,
      Sender sender) {
    if (isClosedFor(sender)) {
      return CompletableFuture.failedFuture(new ClientException.Closed());
    }
    if (request.bytes().size() > maxBytes) {
      return CompletableFuture.failedFuture(
          new ClientException.RequestTooLarge(
              "a request of %d bytes is larger than the %d that remoting carries here"
                      .formatted(request.bytes().size(), maxBytes)
                  + " (pekko.remote.artery.advanced.maximum-frame-size; for a separate actor system"
                  + " of the client, below sampo.client)"));
    }
    var numbering = request.isWrite() ? writer : null;
    var call = new ClientCall<>(threads, settings, route, request, numbering, observed, sender);
    var examination = history.examination(request);
    if (turn == Turn.SKIPPED) {
      return start(call, examination, null);
    }
    var place = limit.enter(request.bytes().size(), () -> beginAfterWait(call));
    return place != null
        ? start(call, examination, place)
        : CompletableFuture.failedFuture(new ClientException.TooManyInFlight(limit.describeFull()));
  }

  /// The requests that [#close] ends must not make way for others.
  private void beginAfterWait(ClientCall<?> call) {
    if (isClosedFor(call.sender())) {
      call.close();
    } else {
      call.beginAfterWait();
    }
  }

  /// Completes the stage of the caller after the request has left the count of requests in flight,
  /// and the writes that the client waits for. Otherwise a callback that sends the next request
  /// would wait for the limit, and the members would still apply a delayed copy of this write after
  /// the next one.
  private <R> CompletionStage<R> start(
      ClientCall<R> call, Consumer<R> examination, InFlightLimit.@Nullable Place place) {
    calls.add(call);
    var heard = new CompletableFuture<R>();
    call.start()
        .whenComplete((response, failure) -> {
          calls.remove(call);
          call.endWrite();
          if (place != null) {
            limit.leave(place);
          }
          if (failure == null) {
            examination.accept(response);
            noteResponse(call.request(), call.sender());
          }
          ClientThreads.complete(heard, response, failure);
          limit.startWaiting();
        });
    if (isClosedFor(call.sender())) {
      call.close();
    } else if (place == null || !place.waits()) {
      call.begin();
    }
    return heard;
  }

  private void noteResponse(ClientRequest<?> request, Sender sender) {
    var kind = request.kind();
    if (request.isWrite() || kind == AskProtocol.Kind.LEASE_KEEP_ALIVE) {
      releaseDeadline.reset();
    }
    if (request.isWrite() || kind == AskProtocol.Kind.RANGE) {
      responses.count(sender == Sender.SESSION && kind == AskProtocol.Kind.TXN);
    }
  }

  Responses responses() {
    return responses;
  }

  /// The read-modify-write calls that wait for their requests.
  KeyUpdates updates() {
    return updates;
  }

  HistoryChanges history() {
    return history;
  }

  RecipeSettings recipes() {
    return recipes;
  }

  ReleaseDeadline releaseDeadline() {
    return releaseDeadline;
  }

  NewestRevision newestRevision() {
    return newestRevision;
  }

  /// Whether the client is closed for the application.
  boolean isClosed() {
    return closed;
  }

  /// Whether it is closed for its sessions too.
  boolean hasEnded() {
    return ended;
  }

  private boolean isClosedFor(Sender sender) {
    return sender == Sender.SESSION ? ended : closed;
  }

  /// Asks a session before the client is closed.
  ///
  /// @param session returns a stage that completes when it needs the client no more
  /// @return makes the client forget the session
  Runnable beforeClose(Supplier<CompletableFuture<Void>> session) {
    beforeClose.add(session);
    return () -> beforeClose.remove(session);
  }

  /// Runs a step when the client is closed, or now if it is. The step may run several times.
  ///
  /// @return makes the client forget the step
  Runnable atClose(Runnable step) {
    atClose.add(step);
    if (closed) {
      step.run();
    }
    return () -> atClose.remove(step);
  }

  /// Ends all but the sessions whose owners are still at work.
  ///
  /// @return completes when those have ended too; [#close] must follow
  CompletableFuture<Void> closeExceptSessions() {
    closed = true;
    var sessions = beforeClose.stream().map(Supplier::get).toArray(CompletableFuture<?>[]::new);
    var over = CompletableFuture.allOf(sessions);
    if (!over.isDone()) {
      atClose.forEach(Runnable::run);
      calls.stream().filter(call -> call.sender() != Sender.SESSION).forEach(ClientCall::close);
    }
    return over;
  }

  @Override
  public void close() {
    closed = true;
    ended = true;
    atClose.forEach(Runnable::run);
    calls.forEach(ClientCall::close);
    route.close();
  }
}
