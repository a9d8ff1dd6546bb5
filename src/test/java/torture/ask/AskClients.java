package torture.ask;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import sampo.client.ClientSettings;
import sampo.client.SampoClient;
import sampo.client.WatchUpdate;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Violation;
import sampo.tools.verify.watches.EventHistory;

/// Clients that use `SampoClient`, by the ask protocol or over gRPC: some put keys, some compete
/// for a lock, and some watch the keys of all of them.
public final class AskClients implements AutoCloseable {

  /// The settings of the clients that put. One waits as long as an application, and the others send
  /// a put again so soon that members often get it twice.
  private static final List<String> PUT_SETTINGS =
      List.of(
          "",
          "sampo.client { attempt-timeout = 300 ms, timeout = 5 s }",
          "sampo.client { attempt-timeout = 100 ms, timeout = 1 s }");

  private static final int OWNERS = 4;
  private static final Duration SLOW = Duration.ofSeconds(15);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final ActorSystem<Void> system;
  private final Access access;
  private final String prefix;
  private final String lock;
  private final AtomicLong lastRevision = new AtomicLong(Long.MAX_VALUE);
  private final ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor();
  private final ExecutorService watchers = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> running = new ArrayList<>();
  private final List<PutClient> putClients;
  private final List<WatchClient> watchClients;
  private final Queue<LockTurn> turns = new ConcurrentLinkedQueue<>();
  private final List<Violation> violations = new ArrayList<>();
  private volatile boolean isStopped;

  /// Starts the clients.
  ///
  /// @param contactPoints the present members, as `host:peer-port`, or as `host:client-port` for
  ///   gRPC
  /// @param isGrpc whether the clients use gRPC, as they must with etcd
  /// @param user null if auth is disabled
  /// @param prefix the prefix of all keys
  /// @param clock a monotonic clock, in nanoseconds
  public AskClients(
      Supplier<List<String>> contactPoints,
      boolean isGrpc,
      ClientSettings.@Nullable User user,
      String prefix,
      LongSupplier clock) {
    this.system = system(ownHost(contactPoints.get().getFirst()));
    this.access = new Access(system, contactPoints, isGrpc, user);
    this.prefix = prefix;
    this.lock = prefix + "lock";
    this.putClients =
        PUT_SETTINGS.stream()
            .map(settings ->
                new PutClient(
                    access,
                    settings,
                    prefix + "put" + PUT_SETTINGS.indexOf(settings),
                    clock,
                    () -> isStopped))
            .toList();
    this.watchClients =
        Stream.of(Duration.ZERO, SLOW)
            .map(pause ->
                new WatchClient(
                    pause.isZero() ? "the waiting watch" : "the slow watch",
                    access,
                    prefix,
                    pause,
                    clock,
                    lastRevision::get))
            .toList();
    putClients.forEach(client -> running.add(writers.submit(client)));
    for (int i = 0; i < OWNERS; i++) {
      var owner = new LockOwner(i, access, lock, clock, () -> isStopped, turns);
      running.add(writers.submit(owner));
    }
    watchClients.forEach(client -> running.add(watchers.submit(client)));
  }

  private static ActorSystem<Void> system(String host) {
    var own = Map.of("pekko.remote.artery.canonical.hostname", host, "pekko.loglevel", "OFF");
    return ActorSystem.create(
        Behaviors.empty(),
        "clients",
        ConfigFactory.parseMap(own).withFallback(SampoClient.config()));
  }

  /// The address of this process, as a member sees it.
  static String ownHost(String member) {
    var address = URI.create("any://" + member);
    try (var socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(address.getHost(), address.getPort()));
      return socket.getLocalAddress().getHostAddress();
    } catch (SocketException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /// Stops the clients, and waits until the lock is free and the watches have delivered everything.
  public void stop() throws InterruptedException {
    isStopped = true;
    writers.shutdown();
    if (!writers.awaitTermination(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
      report("do not end their last requests within " + TIMEOUT);
      writers.shutdownNow();
    }
    try (var client = access.client("")) {
      awaitNoOwner(client);
      // Some versions of etcd do not tell a watch how far it is, so there is an event.
      var last = client.put(prefix + "last", "").toCompletableFuture().get();
      lastRevision.set(last.getHeader().getRevision());
    } catch (ExecutionException failure) {
      report("do not learn whether the lock is free: " + failure.getCause());
    }
    watchers.shutdown();
    if (!watchers.awaitTermination(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
      watchers.shutdownNow();
      var _ = watchers.awaitTermination(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    }
    running.stream()
        .filter(client -> client.state() == Future.State.FAILED)
        .forEach(client -> report("have one that failed: " + client.exceptionNow()));
  }

  /// Waits until the leases of all owners have ended that left without a release.
  private void awaitNoOwner(SampoClient client) throws InterruptedException, ExecutionException {
    var queue = ByteString.copyFromUtf8(lock + "/");
    var request =
        RangeRequest.newBuilder().setKey(queue).setRangeEnd(KeyRange.endOfPrefix(queue)).build();
    var found = client.get(request).toCompletableFuture().get();
    while (found.getCount() > 0) {
      found = client.get(request).toCompletableFuture().get();
    }
  }

  private void report(String what) {
    violations.add(new Violation(Guarantee.KEEPS_UP, "the clients by the ask protocol", what));
  }

  /// Judges the clients, which must be stopped.
  ///
  /// @param eventHistory the events of all keys under the prefix
  /// @param writes when each successful write of any client ended
  public AskFindings judge(EventHistory eventHistory, LongStream writes) {
    var served = new ServedTime(writes);
    putClients.forEach(client ->
        PutChecker.judge(
            "a client", client.attempts(), !access.isGrpc(), eventHistory, violations::add));
    LockChecker.judge(lock, turns, violations::add);
    var longestDelay = Duration.ZERO;
    for (var client : watchClients) {
      var judge =
          new WatchChecker(client.toString(), client.prefix(), eventHistory, violations::add);
      client.received().forEach(judge::judge);
      if (!client.failure().isEmpty()) {
        violations.add(new Violation(Guarantee.KEEPS_UP, client.toString(), client.failure()));
      }
      if (client.isAlwaysWaiting()) {
        longestDelay = judge.judgeDelays(attempts().toList(), served);
      }
    }
    return new AskFindings(
        String.join("\n", puts(), locks(), watches(longestDelay)), List.copyOf(violations));
  }

  /// Whether a put succeeded, an owner had the lock, and a watch delivered an event.
  public boolean areAllServed() {
    return attempts(PutAttempt.Once.class) > 0 && !turns.isEmpty() && events() > 0;
  }

  private Stream<PutAttempt> attempts() {
    return putClients.stream().flatMap(client -> client.attempts().stream());
  }

  private long attempts(Class<? extends PutAttempt.Effect> effect) {
    return attempts().filter(attempt -> effect.isInstance(attempt.effect())).count();
  }

  private String puts() {
    return line(
        "ask puts      %,d succeeded; %,d failed without an effect, %,d have an unknown outcome",
        attempts(PutAttempt.Once.class),
        attempts(PutAttempt.None.class),
        attempts(PutAttempt.Unknown.class));
  }

  private long turns(LockTurn.End end) {
    return turns.stream().filter(turn -> turn.end() == end).count();
  }

  private String locks() {
    return line(
        "ask locks     %,d turns of %d owners; %,d ended with a crash, %,d with a lost session",
        turns.size(), OWNERS, turns(LockTurn.End.CRASHED), turns(LockTurn.End.LOST));
  }

  private Stream<WatchUpdate> updates() {
    return watchClients.stream()
        .flatMap(client -> client.received().stream())
        .map(WatchClient.Received::update);
  }

  private long updates(Class<? extends WatchUpdate> kind) {
    return updates().filter(kind::isInstance).count();
  }

  private long events() {
    return updates()
        .mapToLong(update -> update instanceof WatchUpdate.Events(_, var some) ? some.size() : 0)
        .sum();
  }

  private String watches(Duration longestDelay) {
    return line(
        "ask watches   %,d events to %d clients, at most %,d ms late; %,d compactions, %,d"
            + " interruptions",
        events(),
        watchClients.size(),
        longestDelay.toMillis(),
        updates(WatchUpdate.Compacted.class),
        updates(WatchUpdate.Interrupted.class));
  }

  private static String line(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }

  @Override
  public void close() {
    isStopped = true;
    writers.shutdownNow();
    watchers.shutdownNow();
    system.terminate();
  }
}
