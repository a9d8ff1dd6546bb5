package torture.ask;

import static torture.ask.Application.get;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import sampo.client.HeldLock;
import sampo.client.Leadership;
import sampo.client.Recipes;
import sampo.client.Transaction;

/// Locks, a semaphore and an election, with the keys of a renewing session and those of a plain
/// one. Some calls are cancelled, and some wait only briefly. Each owner writes to a resource, in a
/// transaction that is fenced by its key.
final class RecipeLoad implements Workload {

  static final String ELECTION = "election";

  private static final String LOCK = "lock";
  private static final String SEMAPHORE = "semaphore";
  private static final int PLACES = 2;

  /// Callers of a lock without competitors seldom wait, so a fault often meets their writes.
  private static final int OWN_LOCKS = 3;

  private static final int LONGEST_WORK_MS = 100;
  private static final int CALLS_PER_WITHDRAWAL = 8;
  private static final Duration LONG_WAIT = Duration.ofSeconds(5);

  /// A lock, a place or a leadership.
  private record Owned(
      long token,
      BooleanSupplier isHeld,
      UnaryOperator<Transaction> fence,
      Supplier<CompletionStage<Void>> release) {

    static Owned of(HeldLock lock) {
      return new Owned(lock.fencingToken(), lock::isHeld, txn -> txn.ifHeld(lock), lock::release);
    }

    static Owned of(Leadership leader) {
      return new Owned(
          leader.fencingToken(), leader::isHeld, txn -> txn.ifHeld(leader), leader::resign);
    }
  }

  private final String prefix;
  private final Map<String, Queue<LockTurn>> turns = new ConcurrentHashMap<>();

  /// For each name, the tokens of the fenced writes by their revisions.
  private final Map<String, Map<Long, Long>> writes = new ConcurrentHashMap<>();

  private final Queue<String> deletedKeys = new ConcurrentLinkedQueue<>();

  RecipeLoad(String prefix) {
    this.prefix = prefix;
  }

  /// The prefix of the keys of all recipes.
  static String queues(String prefix) {
    return prefix + "queues/";
  }

  /// The names of all recipes that steps were made for.
  List<String> names() {
    return turns.keySet().stream().map(name -> queues(prefix) + name).toList();
  }

  @Override
  public Map<String, Step> steps(Application application) {
    var steps = new HashMap<String, Step>();
    for (String name : List.of(LOCK, SEMAPHORE, ELECTION)) {
      steps.put(name + "s", step(application, name));
    }
    for (int i = 0; i < OWN_LOCKS; i++) {
      steps.put("locks " + i, step(application, application + " " + i));
    }
    return steps;
  }

  private Step step(Application application, String name) {
    var ofName = turns.computeIfAbsent(name, _ -> new ConcurrentLinkedQueue<>());
    var tokens = writes.computeIfAbsent(name, _ -> new ConcurrentSkipListMap<>());
    return random -> {
      var owned = take(application, name, random);
      try {
        work(application, name, owned, random, ofName, tokens);
      } finally {
        get(owned.release().get());
      }
    };
  }

  private Owned take(Application application, String name, RandomGenerator random)
      throws InterruptedException, ExecutionException {
    var renewing = application.session();
    Recipes session = random.nextBoolean() ? renewing : get(renewing.current());
    var queue = queues(prefix) + name;
    var atMost = isWithdrawn(random) ? Duration.ofMillis(random.nextInt(20)) : LONG_WAIT;
    var value = ByteString.copyFromUtf8(application.name());
    return switch (name) {
      case ELECTION -> Owned.of(await(session.campaign(queue, value, atMost), random));
      case SEMAPHORE -> Owned.of(await(session.semaphore(queue, PLACES, atMost), random));
      default -> Owned.of(await(session.lock(queue, atMost), random));
    };
  }

  private static boolean isWithdrawn(RandomGenerator random) {
    return random.nextInt(CALLS_PER_WITHDRAWAL) == 0;
  }

  private static <T> T await(CompletionStage<T> call, RandomGenerator random)
      throws InterruptedException, ExecutionException {
    if (isWithdrawn(random)) {
      LockSupport.parkNanos(Duration.ofMillis(random.nextInt(20)).toNanos());
      if (call.toCompletableFuture().cancel(false)) {
        throw new ExecutionException(new CancellationException());
      }
    }
    return get(call);
  }

  private void work(
      Application application,
      String name,
      Owned owned,
      RandomGenerator random,
      Queue<LockTurn> ofName,
      Map<Long, Long> tokens)
      throws InterruptedException, ExecutionException {
    long first = System.nanoTime();
    try {
      LockSupport.parkNanos(Duration.ofMillis(random.nextInt(LONGEST_WORK_MS)).toNanos());
      var fenced = owned.fence().apply(application.client().transaction());
      var written = get(fenced.put(prefix + "resources/" + name, "" + owned.token()).run());
      if (written.getSucceeded()) {
        tokens.put(written.getHeader().getRevision(), owned.token());
      } else if (owned.isHeld().getAsBoolean()) {
        deletedKeys.add("%s holds %s without its key".formatted(application, name));
      }
    } finally {
      long last = System.nanoTime();
      if (owned.isHeld().getAsBoolean()) {
        ofName.add(
            new LockTurn(application.name(), owned.token(), first, last, LockTurn.End.RELEASED));
      }
    }
  }

  @Override
  public void check(Application reader, Consumer<String> violations) {
    deletedKeys.forEach(violations);
    turns.forEach((name, ofName) -> {
      if (name.equals(SEMAPHORE)) {
        LockChecker.judgePlaces(name, PLACES, ofName, found -> violations.accept("" + found));
      } else {
        LockChecker.judge(name, ofName, found -> violations.accept("" + found));
        var tokens = List.copyOf(writes.getOrDefault(name, Map.of()).values());
        if (!tokens.equals(tokens.stream().sorted().toList())) {
          violations.accept("the resource of %s got the tokens %s".formatted(name, tokens));
        }
      }
    });
  }
}
