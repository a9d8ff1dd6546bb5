package torture.ask;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import process.fixture.Member;
import sampo.etcd.mvccpb.KeyValue;

/// Three JVMs with a `torture.outside.Service`, the faults that they can have themselves, and the
/// checks of their liveness. A thread keeps changing the keys that they cache.
public final class Services implements AutoCloseable {

  /// Ends a run that has a violation, which is in the list already.
  public static final class Violated extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /// A step of a run, such as one during the suspension of an application.
  public interface Meanwhile {
    void run() throws InterruptedException;
  }

  private static final Duration POLL = Duration.ofMillis(50);

  /// A longer wait is printed.
  private static final Duration NOTABLE = Duration.ofSeconds(2);

  private final List<Member> members;
  private final Duration within;
  private final List<String> violations;
  private final ServiceProcess.Build build;
  private final ServiceHistory history;
  private final StoreHistory store;
  private final PlainClient client;
  private final List<ServiceProcess> running = new ArrayList<>();
  private final Thread writer;
  private volatile boolean writes = true;
  private int started;

  /// @param within the time for each awaited condition
  /// @param violations thread-safe
  public Services(Path directory, List<Member> members, Duration within, List<String> violations)
      throws IOException {
    this.members = members;
    this.within = within;
    this.violations = violations;
    build = ServiceProcess.Build.in(directory);
    history = new ServiceHistory(violations::add);
    store = new StoreHistory(violations::add);
    client = new PlainClient(members);
    if (build.java17().isEmpty()) {
      System.out.println("skipped: Java 17: no such JDK, so all applications run on this one");
    }
    List.of(false, true, false).forEach(this::start);
    writer = Thread.ofPlatform().daemon().start(this::write);
  }

  /// Each application begins with another member.
  private void start(boolean isVirtual) {
    var endpoints = new ArrayList<>(members.stream().map(Member::endpoint).toList());
    Collections.rotate(endpoints, ++started);
    running.add(new ServiceProcess(build, started, isVirtual, endpoints, history));
  }

  private void write() {
    while (writes) {
      client.write();
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /// Waits for three more writes, which are enough for a cache to miss a compacted one.
  public void awaitWrites() {
    for (int i = 0; i < 3; i++) {
      long last = client.lastWrite();
      await("a write", () -> client.lastWrite() > last);
    }
  }

  private void await(String what, BooleanSupplier condition) {
    var _ = awaitValue(what, () -> Optional.of(true).filter(_ -> condition.getAsBoolean()));
  }

  private <T> T awaitValue(String what, Supplier<Optional<T>> attempt) {
    long end = System.nanoTime() + within.toNanos();
    while (violations.isEmpty()) {
      var value = attempt.get();
      if (value.isPresent()) {
        var took = within.minusNanos(end - System.nanoTime());
        if (took.compareTo(NOTABLE) > 0) {
          System.out.printf("          %.1f s until: %s%n", took.toMillis() / 1e3, what);
        }
        return value.get();
      }
      running.stream()
          .filter(service -> !service.isRunning())
          .forEach(service -> violations.add(service.name + " has ended"));
      if (System.nanoTime() - end > 0) {
        var keys =
            client.readAll().map(all -> all.getKvsList().stream().map(Services::text).toList());
        violations.add("not within %d s: %s; keys: %s".formatted(within.toSeconds(), what, keys));
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    throw new Violated();
  }

  private static String text(KeyValue key) {
    return key.getKey().toStringUtf8() + "@" + key.getCreateRevision();
  }

  private void awaitKeys(String what, Predicate<List<KeyValue>> condition) {
    await(what, () -> client.readAll().filter(all -> condition.test(all.getKvsList())).isPresent());
  }

  /// Waits until each application has had the lock again, each cache has the newest write, and
  /// exactly one application leads. Then compacts the store.
  public void settle() {
    var turns = running.stream().map(service -> history.count(service.name, "lock")).toList();
    awaitWrites();
    long revision = client.lastWrite();
    for (var service : running) {
      long before = turns.get(running.indexOf(service));
      await(service.name + " locks", () -> history.count(service.name, "lock") > before);
      await(service.name + " follows the store", () -> history.follows(service.name, revision));
    }
    var _ = awaitLeader();
    compact();
  }

  private record Leader(ServiceProcess service, long token) {}

  /// The leader has the first key, and works. All others stand, and know that they do not lead.
  private Leader awaitLeader() {
    return awaitValue(
        "exactly one leader, with all others as candidates",
        () -> {
          var queue = client.readAll().map(all -> StoreHistory.queue("leader", all.getKvsList()));
          var leaders = new ArrayList<Leader>();
          for (var service : running) {
            history.leads(service.name).ifPresent(token -> leaders.add(new Leader(service, token)));
          }
          return queue
              .filter(keys -> keys.size() == running.size() && leaders.size() == 1)
              .filter(keys -> keys.getFirst().getCreateRevision() == leaders.getFirst().token)
              .map(_ -> leaders.getFirst())
              .filter(leader -> history.lastWriter("leader", turn -> turn.token() == leader.token));
        });
  }

  /// The history gets each revision before it is compacted. A retry has a newer revision, because
  /// an attempt without a response may have succeeded.
  public void compact() {
    await("a compaction", () -> client.compact(readHistory()));
  }

  private long readHistory() {
    long revision = awaitValue("a read", client::readAll).getHeader().getRevision();
    await("the history up to " + revision, () -> client.extend(store, revision));
    return revision;
  }

  /// @return the token
  private long hold(ServiceProcess service) {
    var last = history.lastHold(service.name);
    service.tell("hold");
    return awaitValue(
        service.name + " holds the lock",
        () -> history.lastHold(service.name).filter(token -> token > last.orElse(0L)));
  }

  private void awaitLoss(ServiceProcess service, long token) {
    await(
        service.name + " learns of the loss of token " + token,
        () -> history.count(service.name, "lost " + token) > 0);
  }

  private void awaitSuccessor(String name, long token) {
    await("another owner of " + name, () -> history.lastWriter(name, turn -> turn.token() > token));
  }

  /// Deletes the key of the leader, and that of a holder of the lock in each application.
  public void deleteKeys() {
    var leader = awaitLeader();
    delete("leader", leader.service, leader.token);
    running.forEach(service -> delete("job", service, hold(service)));
  }

  private void delete(String name, ServiceProcess owner, long token) {
    history.keyIsDeleted(token);
    awaitKeys(
        "the deletion of a key",
        all ->
            StoreHistory.queue(name, all).stream()
                .filter(key -> key.getCreateRevision() == token)
                .allMatch(key -> client.delete(key.getKey())));
    awaitLoss(owner, token);
  }

  /// Suspends an application that holds the lock, until its session has expired and another one has
  /// the lock.
  public void suspendHolder(boolean isVirtual, Meanwhile meanwhile) throws InterruptedException {
    var service =
        running.stream().filter(one -> one.isVirtual == isVirtual).findFirst().orElseThrow();
    suspend(service, meanwhile);
  }

  /// As [#suspendHolder], for the leader.
  public void suspendLeader() throws InterruptedException {
    suspend(awaitLeader().service, () -> {});
  }

  private void suspend(ServiceProcess service, Meanwhile meanwhile) throws InterruptedException {
    long token = hold(service);
    service.signal("STOP");
    var leadership = history.leads(service.name);
    meanwhile.run();
    awaitSuccessor("job", token);
    leadership.ifPresent(former -> awaitSuccessor("leader", former));
    service.signal("CONT");
    awaitLoss(service, token);
    leadership.ifPresent(former -> awaitLoss(service, former));
  }

  /// Kills the leader while it holds the lock, and starts another application.
  public void killLeader() {
    var service = awaitLeader().service;
    var _ = hold(service);
    running.remove(service);
    service.kill();
    start(service.isVirtual);
  }

  /// Ends the applications, and checks that they leave nothing, and all that they have reported.
  ///
  /// @return how often each kind of event occurred
  public Map<String, Long> finish() throws InterruptedException {
    running.forEach(service -> service.tell("stop"));
    for (var service : running) {
      await(service.name + " stops", () -> history.count(service.name, "stopped") > 0);
    }
    awaitKeys(
        "no key of a waiter or a closed latch, while the sessions live", Services::hasNoLease);
    var closing = List.copyOf(running);
    running.clear();
    closing.forEach(service -> service.tell("close"));
    try {
      for (var service : closing) {
        await(
            service.name + " ends",
            () -> history.count(service.name, "closed") > 0 && !service.isRunning());
      }
    } finally {
      closing.forEach(ServiceProcess::kill);
    }
    awaitKeys("no key of a closed session", Services::hasNoLease);
    writes = false;
    writer.join();
    var _ = readHistory();
    history.check(store::cachedAt);
    return history.counts();
  }

  private static boolean hasNoLease(List<KeyValue> all) {
    return all.stream().allMatch(key -> key.getLease() == 0);
  }

  @Override
  public void close() {
    writes = false;
    running.forEach(ServiceProcess::kill);
  }
}
