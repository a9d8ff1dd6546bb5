package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.client.RecipeRules.await;
import static sampo.client.RecipeRules.failureOf;
import static sampo.client.RecipeRules.get;
import static sampo.client.RecipeRules.keysOf;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import sampo.util.threads.Failures;

/// One seeded run of recipes on a real cluster, compared with a model: a list of the calls on each
/// name. A call has its turn if all calls before it are of the same recipe, and fewer than that has
/// places. The model knows nothing of keys but their number.
///
/// Each step calls, cancels or releases something, or ends a session. The run then awaits what the
/// model predicts, so no outcome depends on time. Some steps are bursts of concurrent calls, whose
/// order is unknown; their owners check that they exclude each other.
final class RecipeModel {

  private static final int STEPS = 40;
  private static final int BURST = 12;
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  private static final List<Duration> SHORT =
      List.of(
          Duration.ofSeconds(Long.MIN_VALUE),
          Duration.ofMillis(-1),
          Duration.ZERO,
          Duration.ofNanos(1),
          Duration.ofMillis(1),
          Duration.ofMillis(15));

  private static final List<Duration> LONG =
      List.of(
          Duration.ofHours(1),
          Duration.ofDays(365),
          Duration.ofNanos(Long.MAX_VALUE),
          Duration.ofMillis(Long.MAX_VALUE),
          FOREVER);

  /// The last is etcd's maximum.
  private static final List<Duration> TTLS =
      List.of(Duration.ofMinutes(10), Duration.ofDays(3650), Duration.ofSeconds(9_000_000_000L));

  private enum Recipe {
    LOCK(1),
    TRY_LOCK(1),
    CAMPAIGN(1),
    WRITE(1),
    READ(Integer.MAX_VALUE),
    ONE_PLACE(1),
    TWO_PLACES(2),
    THREE_PLACES(3);

    final int places;

    Recipe(int places) {
      this.places = places;
    }

    boolean hasTurnAfter(List<Recipe> before) {
      return before.size() < places && before.stream().allMatch(this::equals);
    }
  }

  /// A call of the client.
  ///
  /// @param stage completes with a [HeldLock], a [Leadership], or the `Optional` of `tryLock`
  private record Call(Recipes session, String name, Recipe recipe, CompletableFuture<?> stage) {

    Object owned() {
      Object result = get(stage);
      return result instanceof Optional<?> tried ? tried.orElseThrow() : result;
    }

    long token() {
      return owned() instanceof HeldLock lock
          ? lock.fencingToken()
          : ((Leadership) owned()).fencingToken();
    }

    boolean isHeld() {
      return owned() instanceof HeldLock lock ? lock.isHeld() : ((Leadership) owned()).isHeld();
    }

    CompletionStage<Void> lost() {
      return owned() instanceof HeldLock lock ? lock.lost() : ((Leadership) owned()).lost();
    }

    CompletionStage<Void> release() {
      return owned() instanceof HeldLock lock ? lock.release() : ((Leadership) owned()).resign();
    }

    void close() {
      if (owned() instanceof HeldLock lock) {
        lock.close();
      } else {
        ((Leadership) owned()).close();
      }
    }
  }

  private final long seed;
  private final Random random;
  private final List<SampoClient> clients;
  private final SampoClient client;
  private final String prefix;
  private final List<String> names;
  private final List<Recipes> sessions = new ArrayList<>();
  private final List<String> trace = new ArrayList<>();

  /// The model: the calls that wait or own, in the order of their arrival.
  private final List<Call> calls = new ArrayList<>();

  RecipeModel(long seed, List<SampoClient> clients) {
    this.seed = seed;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.clients = clients;
    this.client = clients.getFirst();
    this.prefix = "model-" + seed + "/";
    this.names = List.of(prefix + "a", prefix + "ab");
  }

  void run() {
    try {
      IntStream.range(0, 5).forEach(number -> sessions.add(open(number < 3)));
      for (int step = 0; step < STEPS; step++) {
        step();
        compare();
      }
      while (!calls.isEmpty()) {
        leave(any(calls));
        compare();
      }
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(
          "ops/fuzz --target RECIPES --from %d --seeds 1 fails after:%n%s"
              .formatted(seed, String.join("\n", trace)),
          failure);
    } finally {
      sessions.forEach(RecipeModel::close);
    }
  }

  private Recipes open(boolean isRenewing) {
    return isRenewing ? any(clients).session(any(TTLS)) : get(any(clients).openSession(any(TTLS)));
  }

  private static void close(Recipes session) {
    switch (session) {
      case Session plain -> get(plain.close());
      case RenewingSession renewing -> renewing.close();
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void step() {
    int choice = random.nextInt(100);
    if (choice < 50 || calls.isEmpty()) {
      call(any(sessions), any(names));
    } else if (choice < 60) {
      abandonAndRepeat(any(sessions), any(names));
    } else if (choice < 88) {
      leave(any(calls));
    } else if (choice < 96) {
      end(any(sessions));
    } else {
      burst();
    }
  }

  /// Favors the recipe that has the name already, so that owners often share it.
  private Recipe recipeFor(String name) {
    var others = where(call -> call.name.equals(name));
    return others.isEmpty() || random.nextInt(3) == 0
        ? any(List.of(Recipe.values()))
        : others.getLast().recipe;
  }

  private List<Call> where(Predicate<Call> condition) {
    return calls.stream().filter(condition).toList();
  }

  private boolean hasTurn(Call call) {
    var before = calls.stream().takeWhile(other -> other != call);
    return call.recipe.hasTurnAfter(
        before.filter(other -> other.name.equals(call.name)).map(Call::recipe).toList());
  }

  /// @param atMost null for the form without a limit
  private Call start(Recipes on, String name, Recipe recipe, @Nullable Duration atMost) {
    trace.add("session %d: %s %s %s".formatted(sessions.indexOf(on), recipe, name, atMost));
    var value = ByteString.copyFromUtf8("leader");
    boolean isEndless = atMost == null;
    var time = atMost == null ? FOREVER : atMost;
    CompletionStage<?> stage =
        switch (recipe) {
          case TRY_LOCK -> on.tryLock(name);
          case LOCK -> isEndless ? on.lock(name) : on.lock(name, time);
          case CAMPAIGN -> isEndless ? on.campaign(name, value) : on.campaign(name, value, time);
          case WRITE -> isEndless ? on.writeLock(name) : on.writeLock(name, time);
          case READ -> isEndless ? on.readLock(name) : on.readLock(name, time);
          case ONE_PLACE, TWO_PLACES, THREE_PLACES ->
              isEndless
                  ? on.semaphore(name, recipe.places)
                  : on.semaphore(name, recipe.places, time);
        };
    return new Call(on, name, recipe, stage.toCompletableFuture());
  }

  private @Nullable Duration anyLong() {
    return random.nextInt(3) == 0 ? null : any(LONG);
  }

  private boolean isRejected(Recipes session, String name) {
    return session instanceof Session
        && !where(call -> call.session == session && call.name.equals(name)).isEmpty();
  }

  private void call(Recipes session, String name) {
    var recipe = recipeFor(name);
    boolean isShort = recipe == Recipe.TRY_LOCK || random.nextBoolean();
    boolean isRejected = isRejected(session, name);
    var call = start(session, name, recipe, isShort ? any(SHORT) : anyLong());
    if (!isRejected && (!isShort || hasTurn(call))) {
      calls.add(call);
    } else if (recipe == Recipe.TRY_LOCK) {
      assertThat((Object) get(call.stage)).isEqualTo(Optional.empty());
    } else if (isRejected) {
      assertThat(failureOf(call.stage)).isInstanceOf(ClientException.AlreadyInQueue.class);
    } else {
      var notFree = (ClientException.NotFree) failureOf(call.stage);
      assertThat(notFree).hasMessageContaining(notFree.key().toStringUtf8());
      assertThat(keysOf(client, name)).contains(notFree.key().toStringUtf8());
    }
  }

  /// Abandons calls at once, and calls again without waiting for anything.
  private void abandonAndRepeat(Recipes session, String name) {
    for (int left = random.nextInt(1, 4); left > 0 && !isRejected(session, name); left--) {
      var call = start(session, name, recipeFor(name), anyLong());
      trace.add("  abandoned");
      boolean isAbandoned =
          switch (random.nextInt(3)) {
            case 0 -> call.stage.cancel(false);
            case 1 -> call.stage.completeExceptionally(new IllegalStateException("too late"));
            default -> call.stage.complete(null);
          };
      if (!isAbandoned && !Optional.empty().equals(get(call.stage))) {
        var _ = call.release();
      }
    }
    call(session, name);
  }

  private void leave(Call call) {
    trace.add("leave call %d of %d".formatted(calls.indexOf(call), calls.size()));
    boolean isOwner = hasTurn(call);
    calls.remove(call);
    if (!isOwner) {
      assertThat(call.stage.cancel(false)).isTrue();
      return;
    }
    for (int times = random.nextInt(1, 3); times > 0; times--) {
      if (random.nextBoolean()) {
        call.close();
      } else {
        var _ = call.release();
      }
    }
    assertThat(call.isHeld()).isFalse();
    assertThat(call.lost().toCompletableFuture()).isNotDone();
  }

  /// Closes a session, or revokes its lease behind its back.
  private void end(Recipes session) {
    boolean isClosed = random.nextBoolean();
    boolean goesOn = !isClosed && session instanceof RenewingSession;
    Predicate<Call> waits = call -> call.session == session && !hasTurn(call);
    while (goesOn && where(waits).size() > 1) {
      // Several would enter the next session in an unknown order.
      leave(any(where(waits)));
      compare();
    }
    var waiters = where(waits);
    var owners = where(call -> call.session == session && hasTurn(call));
    trace.add("%s session %d".formatted(isClosed ? "close" : "revoke", sessions.indexOf(session)));
    if (isClosed) {
      close(session);
    } else {
      var lost = session instanceof RenewingSession all ? get(all.current()) : (Session) session;
      get(client.revokeLease(lost.lease()));
      assertThat(failureOf(lost.lock(prefix + "probe")))
          .isInstanceOf(ClientException.SessionEnded.class);
    }
    for (Call owner : owners) {
      get(owner.lost());
      assertThat(owner.isHeld()).isFalse();
      owner.close();
    }
    calls.removeIf(call -> call.session == session);
    if (goesOn) {
      calls.addAll(waiters);
      return;
    }
    assertThat(waiters)
        .allMatch(call -> failureOf(call.stage) instanceof ClientException.SessionEnded);
    close(session);
    sessions.set(sessions.indexOf(session), open(session instanceof RenewingSession));
  }

  /// Each owner increments a counter while it has its turn.
  private void burst() {
    String name = prefix + "burst";
    get(client.delete(name));
    List<Recipe> owners = new ArrayList<>();
    List<Long> numbers = Collections.synchronizedList(new ArrayList<>());
    var ends = new ArrayList<CompletableFuture<?>>();
    for (int i = 0; i < BURST; i++) {
      boolean isShort = random.nextInt(4) == 0;
      var recipe = any(List.of(Recipe.values()));
      var call = start(any(sessions), name, recipe, isShort ? any(SHORT) : anyLong());
      var counter = any(clients).counter(name);
      if (random.nextInt(6) == 0 && call.stage.cancel(false)) {
        continue;
      }
      ends.add(
          call.stage
              .handle((result, failure) ->
                  isGranted(call, isShort, result, failure)
                      ? own(call, owners, counter, numbers)
                      : CompletableFuture.<Void>completedStage(null))
              .thenCompose(end -> end));
    }
    ends.forEach(RecipeRules::get);
    assertThat(numbers)
        .containsExactlyInAnyOrderElementsOf(
            LongStream.rangeClosed(1, numbers.size()).boxed().toList());
    await(() -> keysOf(client, name).isEmpty());
  }

  private static boolean isGranted(
      Call call, boolean isShort, @Nullable Object result, @Nullable Throwable failure) {
    if (failure == null) {
      return !Optional.empty().equals(result);
    }
    switch (Failures.cause(failure)) {
      case ClientException.NotFree _ when isShort -> {}
      case ClientException.AlreadyInQueue _ when call.session instanceof Session -> {}
      case Throwable other -> throw new AssertionError(call.recipe + " has failed", other);
    }
    return false;
  }

  private static CompletionStage<Void> own(
      Call call, List<Recipe> owners, Counter counter, List<Long> numbers) {
    synchronized (owners) {
      assertThat(call.recipe.hasTurnAfter(owners)).as("%s beside %s", call.recipe, owners).isTrue();
      owners.add(call.recipe);
    }
    return counter
        .increment()
        .thenCompose(number -> {
          numbers.add(number);
          synchronized (owners) {
            owners.remove(call.recipe);
          }
          return call.release();
        });
  }

  private void compare() {
    for (String name : names) {
      var queue = where(call -> call.name.equals(name));
      var owners = queue.stream().filter(this::hasTurn).toList();
      assertThat(owners).allMatch(Call::isHeld);
      assertThat(owners.stream().map(Call::token)).isSorted().doesNotHaveDuplicates();
      await(() -> isSettled(queue) && keysOf(client, name).size() == queue.size());
      assertThat(queue).allMatch(call -> call.stage.isDone() == hasTurn(call));
    }
  }

  /// Whether each call has its key, and no other key is left: equal numbers of keys could be those
  /// of an abandoned call and of a new one.
  private boolean isSettled(List<Call> queue) {
    var places =
        sessions.stream()
            .map(one -> one instanceof RenewingSession all ? get(all.current()) : (Session) one)
            .flatMap(session -> session.queues().all())
            .toList();
    return places.stream().allMatch(place -> place.hasEntered() && !place.isLeaving())
        && places.size() >= queue.size();
  }
}
