package torture.outside;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.client.ClientException;
import sampo.client.Codec;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;
import sampo.coordination.Fence;
import sampo.coordination.FencedLock;
import sampo.coordination.LeaderLatch;
import sampo.coordination.LockLostException;
import sampo.coordination.PrefixCache;

/// Competes for the lock `job` and the leadership `leader`, and caches the keys below `data/`. The
/// arguments are `platform` or `virtual`, for its threads, and the endpoints.
///
/// | line of the input | effect |
/// |---|---|
/// | `hold` | a thread takes the lock, and keeps it until it is lost |
/// | `stop` | the threads end, and the latch and the cache are closed, but not the session |
/// | `close` | sessions and client are closed, and `main` returns |
///
/// | line of the output | meaning |
/// |---|---|
/// | `write NAME TOKEN FIRST LAST` | a write to the storage, by an owner between these times |
/// | `view SOURCE REVISION STALE ENTRIES` | a view of the cache |
/// | `holding`, `gained`, `lost`, each with `TOKEN` | the answer to `hold`, a leadership, a loss |
/// | `wrong TEXT` | a violation that the application sees itself |
/// | any other word | an event that is only counted |
final class Service {

  private static final Duration TTL = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /// The threads that the JDK starts when they are first needed, and keeps.
  private static final Set<String> OF_THE_JDK =
      Set.of("VirtualThread-unblocker", "CompletableFutureDelayScheduler", "Attach Listener");

  private interface Work {
    void run() throws InterruptedException;
  }

  private interface Acquisition {
    boolean succeeds() throws InterruptedException;
  }

  private final ThreadFactory factory;
  private final SampoClient client;
  private final RenewingSession session;
  private final FencedLock lock;
  private final CompletableFuture<LeaderLatch> latch = new CompletableFuture<>();
  private final PrefixCache<String, String> cache;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean isStopped;

  private Service(ThreadFactory factory, List<String> endpoints) {
    this.factory = factory;
    client = SampoClient.builder().endpoints(endpoints).attemptTimeout(TTL.dividedBy(3)).connect();
    session = client.session(TTL);
    lock = session.reentrantLock("job");
    cache = client.keySpace("data/", Codec.UTF8, Codec.UTF8).cache();
  }

  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace();
      say("wrong", thread.getName(), "has thrown", failure);
    });
    var before = Thread.getAllStackTraces().keySet();
    var endpoints = List.of(arguments).subList(1, arguments.length);
    var service = new Service(threads(arguments[0]), endpoints);
    service.begin();
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); !"close".equals(line); line = input.readLine()) {
      if (line == null) {
        System.exit(1);
      } else if (line.equals("hold")) {
        service.threads.add(service.start(service::holdUntilLost));
      } else {
        service.stop();
      }
    }
    service.close();
    awaitEndOfAllBut(before);
  }

  private static ThreadFactory threads(String kind) throws ReflectiveOperationException {
    if (kind.equals("platform")) {
      return Executors.defaultThreadFactory();
    }
    var builder = Thread.class.getMethod("ofVirtual").invoke(null);
    var factory = Class.forName("java.lang.Thread$Builder").getMethod("factory");
    return (ThreadFactory) factory.invoke(builder);
  }

  private static void say(Object... words) {
    var line = Stream.of(words).map(String::valueOf).collect(Collectors.joining(" "));
    System.out.println(line.replace('\n', ' '));
  }

  /// From 1 ms to 2 s, so that waits end at each of their steps on any network, and some succeed.
  private static int anyMillis() {
    return (int) Math.pow(2, ThreadLocalRandom.current().nextDouble(11));
  }

  /// Paces a load, and keeps an interrupt.
  private static void pace(int millis) {
    LockSupport.parkNanos(MILLISECONDS.toNanos(millis));
  }

  private Thread start(Work work) {
    var thread =
        factory.newThread(() -> {
          try {
            work.run();
          } catch (InterruptedException unexpected) {
            throw new IllegalStateException(unexpected);
          }
        });
    thread.start();
    return thread;
  }

  private Thread repeat(int intervalMillis, Work work) {
    var thread =
        start(() -> {
          while (!isStopped) {
            work.run();
            pace(ThreadLocalRandom.current().nextInt(2 * intervalMillis));
          }
        });
    threads.add(thread);
    return thread;
  }

  private void begin() {
    latch.complete(session.leaderLatch("leader", "", new Leading()));
    cache.addListener(new Mirror());
    repeat(100, () -> report("reader", cache.view()));
    repeat(100, () -> takeTurn("lock", this::lockPlainly));
    repeat(100, () -> takeTurn("tryLock", () -> lock.tryLock(anyMillis(), MILLISECONDS)));
    var interrupted = repeat(100, () -> takeTurn("lockInterruptibly", this::lockInterruptibly));
    repeat(
        1,
        () -> {
          pace(anyMillis());
          interrupted.interrupt();
        });
  }

  private boolean lockPlainly() {
    lock.lock();
    return true;
  }

  private boolean lockInterruptibly() throws InterruptedException {
    Thread.interrupted(); // only an interrupt during the wait counts
    lock.lockInterruptibly();
    return true;
  }

  private void takeTurn(String way, Acquisition acquisition) {
    try {
      if (!acquisition.succeeds()) {
        say("timeout");
        return;
      }
    } catch (InterruptedException interrupted) {
      say("interrupt");
      return;
    } catch (ClientException unserved) {
      say(way.equals("tryLock") ? "unserved" : "wrong " + way + " has thrown " + unserved);
      return;
    }
    boolean wasHeld =
        workAndUnlock(turn -> {
          pace(5);
          turn.write();
        });
    say(wasHeld ? way : "lost-in-turn");
  }

  /// Enters the lock a second time, and checks that a loss is not silent.
  ///
  /// @return whether the lock was held until its release
  private boolean workAndUnlock(Consumer<Turn> work) {
    try {
      var turn = new Turn("job", lock.fence(), lock::isHeldByCurrentThread);
      lock.lock();
      try {
        if (!lock.fence().equals(turn.fence)) {
          say("wrong the fence has changed from", turn.fence, "to", lock.fence());
        }
      } finally {
        lock.unlock();
      }
      if (turn.write()) {
        work.accept(turn);
      }
    } catch (LockLostException lost) {
      say("lost-at-once");
    }
    boolean isHeld = lock.isHeldByCurrentThread();
    try {
      lock.unlock();
    } catch (LockLostException lost) {
      return false;
    }
    if (!isHeld) {
      say("wrong unlock() has returned normally after a loss");
    }
    return true;
  }

  private void holdUntilLost() {
    var token = new CompletableFuture<Long>();
    while (!token.isDone()) {
      lock.lock();
      workAndUnlock(turn -> {
        token.complete(turn.fence.token());
        say("holding", token.join());
        turn.writeUntil(lock.lost().toCompletableFuture());
      });
    }
    say("lost", token.join());
  }

  /// One ownership. Like an owner that is suspended after its check, it goes on writing when it is
  /// no longer the owner.
  private final class Turn {
    private final String name;
    private final Fence fence;
    private final BooleanSupplier isOwner;
    private long firstNanos;
    private long lastNanos;

    Turn(String name, Fence fence, BooleanSupplier isOwner) {
      this.name = name;
      this.fence = fence;
      this.isOwner = isOwner;
    }

    /// Writes to the storage, and to the cluster.
    ///
    /// @return false if the ownership was lost before the first write, which is then omitted
    boolean write() {
      long now = System.nanoTime();
      if (isOwner.getAsBoolean()) {
        firstNanos = firstNanos == 0 ? now : firstNanos;
        lastNanos = now;
      } else if (firstNanos == 0) {
        return false;
      }
      say("write", name, fence.token(), firstNanos, lastNanos);
      var write = client.transaction().ifHeld(fence).put("fenced/" + name, "" + fence.token());
      var unused = write.run();
      return true;
    }

    void writeUntil(CompletableFuture<?> lost) {
      while (!lost.isDone() && write()) {
        pace(100);
      }
      write();
    }
  }

  private final class Leading implements LeaderLatch.Listener {
    private record Term(Fence fence, CompletableFuture<Boolean> lost, Thread worker) {}

    private Optional<Term> term = Optional.empty();

    @Override
    public void gained(Fence fence) {
      term.ifPresent(open -> say("wrong", fence, "is gained before the loss of", open.fence));
      say("gained", fence.token());
      var turn = new Turn("leader", fence, () -> latch.join().fence().equals(Optional.of(fence)));
      var lost = new CompletableFuture<Boolean>();
      term = Optional.of(new Term(fence, lost, start(() -> turn.writeUntil(lost))));
    }

    @Override
    public void lost() {
      if (term.isEmpty()) {
        say("wrong a leadership is lost that was not gained");
        return;
      }
      term.get().lost.complete(true);
      try {
        term.get().worker.join();
      } catch (InterruptedException interrupted) {
        say("wrong the listener of the latch is interrupted");
      }
      say("lost", term.get().fence.token());
      term = Optional.empty();
    }
  }

  private static void report(String source, PrefixCache.View<String, String> view) {
    say("view", source, view.revision(), view.isStale(), view.entries());
  }

  /// Keeps a copy from the changes alone.
  private static final class Mirror implements PrefixCache.Listener<String, String> {
    private final Map<String, String> copy = new TreeMap<>();

    @Override
    public void changed(
        PrefixCache.View<String, String> view, List<PrefixCache.Change<String, String>> changes) {
      for (var change : changes) {
        var key = change.key();
        var before =
            change.after().isPresent() ? copy.put(key, change.after().get()) : copy.remove(key);
        if (!Objects.equals(before, change.before().orElse(null))) {
          say("wrong", change, "does not begin with", before);
        }
        // Each transaction adds one to this key, so only a new list can skip a number.
        if (key.equals("count")
            && before != null
            && change.after().isPresent()
            && Long.parseLong(change.after().get()) > Long.parseLong(before) + 1) {
          say("list");
        }
      }
      if (!copy.equals(view.entries())) {
        say("wrong the changes lead to", copy, "and not to", view);
      }
      report("listener", view);
    }
  }

  private void stop() throws InterruptedException {
    isStopped = true;
    for (var thread : threads) {
      thread.join();
    }
    latch.join().close();
    cache.close();
    say("stopped");
  }

  /// Leaves a lock, a candidate and a cache open, in a session that does not expire during a run.
  private void close() throws InterruptedException {
    try (var lasting = client.session(Duration.ofHours(1))) {
      String name = "last/" + ProcessHandle.current().pid();
      lasting.reentrantLock(name + "/lock").lock();
      if (!lasting.leaderLatch(name + "/leader", "", new Idle()).await(TIMEOUT)) {
        say("wrong the only candidate does not lead");
      }
      var unused = client.keySpace("data/", Codec.UTF8, Codec.UTF8).cache();
    }
    session.close();
    client.close();
  }

  private static final class Idle implements LeaderLatch.Listener {
    @Override
    public void gained(Fence fence) {}

    @Override
    public void lost() {}
  }

  /// gRPC and Netty end the threads that all their users share a second after the last use.
  private static void awaitEndOfAllBut(Set<Thread> before) throws InterruptedException {
    long end = System.nanoTime() + TIMEOUT.dividedBy(6).toNanos();
    for (var thread : Thread.getAllStackTraces().keySet()) {
      boolean isOfJdk =
          OF_THE_JDK.contains(thread.getName())
              || thread.getClass().getName().startsWith("jdk.internal.")
              || thread.getName().startsWith("ForkJoinPool");
      if (!before.contains(thread) && !isOfJdk) {
        thread.join(Math.max(1, (end - System.nanoTime()) / 1_000_000));
        if (thread.isAlive()) {
          say("wrong the thread", thread.getName(), "stays after close()");
        }
      }
    }
    say("closed");
  }
}
