package sampo.client;

import com.google.common.util.concurrent.MoreExecutors;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.recipes.CachedKeys;
import sampo.client.recipes.Confirmations;
import sampo.client.recipes.NewestRevision;
import sampo.client.requests.ClientRequest;
import sampo.client.requests.Updates;
import sampo.coordination.PrefixCache;
import sampo.util.threads.Failures;

/// A [PrefixCache] on a watch. Its steps run one at a time on the threads for recipes, because they
/// call codecs and listeners. Readers see only [#published].
///
/// 1. It asks the watch for the next update, and applies it ([WholeRevisions]).
/// 2. It finds out how old the keys may be ([Confirmations]).
/// 3. It tells the listeners of changes, and goes on with step 1.
/// 4. If the watch fails, another one begins with a list, after a backoff.
final class WatchedPrefix<K, V> implements PrefixCache<K, V> {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.client");

  /// The keys are confirmed every half of `attempt-timeout`, and so are about one such timeout old.
  /// A second one leaves the time for a change of the member.
  private static final int ATTEMPTS = 2;

  /// @param freshUntil in the units of [InnerClient#nanoTime]
  /// @param failure the reason why the cache does not follow the cluster, if that is known
  private record Published<K, V>(
      long revision, CachedKeys<K, V> keys, long freshUntil, @Nullable Throwable failure) {}

  /// A listener, and what it knows; null before its first call.
  private final class Audience {
    private final Listener<K, V> listener;
    private volatile boolean isRemoved;
    private @Nullable View<K, V> told;

    Audience(Listener<K, V> listener) {
      this.listener = listener;
    }
  }

  private final InnerClient client;
  private final KeySpace<K, V> space;
  private final Executor steps;
  private final WholeRevisions<K, V> revisions;
  private final Confirmations confirmations;
  private final List<Audience> listeners = new CopyOnWriteArrayList<>();
  private final Lock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private volatile Published<K, V> published;
  private volatile @Nullable Updates<WatchUpdate> watch;

  /// The wait until the keys are stale, or until the next watch.
  private volatile CompletableFuture<Void> timer = new CompletableFuture<>();

  /// Whether a failure has been logged, and no watch has responded since.
  private boolean isRejected;

  /// The moment at which the first page of the last list was asked for.
  private long listedNanos;

  private WatchedPrefix(InnerClient client, KeySpace<K, V> space) {
    this.client = client;
    this.space = space;
    this.steps = MoreExecutors.newSequentialExecutor(client.threads().recipes());
    this.revisions = new WholeRevisions<>(space);
    this.confirmations = new Confirmations(client.settings().attemptTimeout().dividedBy(3));
    this.published = new Published<>(0, revisions.keys(), client.nanoTime(), null);
  }

  static <K, V> PrefixCache<K, V> start(InnerClient client, KeySpace<K, V> space) {
    var cache = new WatchedPrefix<>(client, space);
    cache.closed.thenRun(client.calls().atClose(cache::close));
    cache.follow();
    return cache;
  }

  private void follow() {
    var opened = space.updates();
    watch = opened;
    ask(opened);
  }

  private void ask(Updates<WatchUpdate> updates) {
    if (closed.isDone()) {
      updates.close();
      return;
    }
    long asked = client.nanoTime();
    updates
        .next()
        .thenAcceptAsync(update -> apply(update, asked), steps)
        .whenComplete((applied, failure) -> {
          if (failure == null) {
            ask(updates);
          } else {
            updates.close();
            steps.execute(() -> rejected(Failures.cause(failure)));
          }
        });
  }

  private void apply(WatchUpdate update, long askedNanos) {
    if (closed.isDone()) {
      return;
    }
    if (!revisions.hasPages()) {
      listedNanos = askedNanos;
    }
    var changes = revisions.apply(update);
    var failure = update instanceof WatchUpdate.Interrupted broken ? broken.cause() : null;
    if (failure != null || revisions.isListing()) {
      publish(askedNanos, failure, changes);
      return;
    }
    if (update instanceof WatchUpdate.Listed) {
      confirmations.confirm(listedNanos);
    } else {
      confirmations.reached(revisions.revision());
      if (update instanceof WatchUpdate.Progress && confirmations.isBehind(client.nanoTime())) {
        checkKeys();
      }
      checkRevision();
    }
    if (isRejected && !(update instanceof WatchUpdate.Listed)) {
      isRejected = false;
      LOGGER.info("the cache of \"{}\" follows the cluster again", space.prefix());
    }
    publishConfirmed(changes);
  }

  private void checkRevision() {
    var check = confirmations.beginIfDue(client.nanoTime());
    if (check != null) {
      var oldest = client.settings().attemptTimeout().dividedBy(6);
      CompletionStage<NewestRevision.Read> read =
          client.calls().newestRevision().read(oldest, this::readRevision);
      confirmBy(read, newest -> confirmations.succeeded(check, newest, client.nanoTime()))
          .exceptionallyAsync(
              failure -> {
                confirmations.failed(check);
                return null;
              },
              steps);
    }
  }

  private CompletionStage<Long> readRevision() {
    return send(ClientRequest.of(space.newestRevision()))
        .thenApply(newest -> newest.getHeader().getRevision());
  }

  /// Asks the cluster whether the keys are still those of the cache. This reads all of them in the
  /// member, so it serves only a watch that does not tell its progress.
  private void checkKeys() {
    long sent = client.nanoTime();
    long count = revisions.keys().size() + (long) revisions.keys().malformed().size();
    confirmations.compareKeys();
    confirmBy(
            send(ClientRequest.of(space.unchangedSince(revisions.revision()))),
            found -> {
              if (found.getSucceeded()
                  && found.getResponses(0).getResponseRange().getCount() == count) {
                confirmations.confirm(sent);
              }
            })
        .whenCompleteAsync((done, failure) -> confirmations.keysCompared(), steps);
  }

  private <R> CompletionStage<R> send(ClientRequest<R> request) {
    return client.calls().startWithoutWait(client.settings(), client.route(), request);
  }

  private <R> CompletionStage<Void> confirmBy(CompletionStage<R> read, Consumer<R> note) {
    return read.thenAcceptAsync(
        response -> {
          note.accept(response);
          if (!closed.isDone() && published.failure == null && !revisions.isListing()) {
            publishConfirmed(List.of());
          }
        },
        steps);
  }

  private void publishConfirmed(List<Change<K, V>> changes) {
    confirmations.reached(revisions.revision());
    long freshUntil =
        confirmations.lastNanos() + client.settings().attemptTimeout().toNanos() * ATTEMPTS;
    publish(freshUntil, null, changes);
    after(
        client.countDown(Duration.ofNanos(freshUntil - client.nanoTime())),
        () -> tellAll(List.of()));
  }

  private void rejected(Throwable failure) {
    if (closed.isDone() || client.calls().isClosed()) {
      return;
    }
    if (!isRejected) {
      isRejected = true;
      LOGGER.warn(
          "the cache of \"{}\" is stale, and keeps trying: {}", space.prefix(), failure + "");
    }
    revisions.restart(published.keys, published.revision);
    publish(client.nanoTime(), failure, List.of());
    after(client.backOff(), this::follow);
  }

  private void after(CompletableFuture<Void> wait, Runnable step) {
    timer.cancel(false);
    timer = wait;
    wait.thenRunAsync(step, steps);
  }

  private void publish(long freshUntil, @Nullable Throwable failure, List<Change<K, V>> changes) {
    published = new Published<>(revisions.revision(), revisions.keys(), freshUntil, failure);
    signal();
    tellAll(changes);
  }

  private void tellAll(List<Change<K, V>> changes) {
    if (!listeners.isEmpty()) {
      var unmodifiable = List.copyOf(changes);
      listeners.forEach(audience -> tell(audience, unmodifiable));
    }
  }

  private void tell(Audience audience, List<Change<K, V>> changes) {
    var view = view();
    var told = audience.told;
    boolean isNew =
        told == null
            || !changes.isEmpty()
            || told.isStale() != view.isStale()
            || (told.malformed() != view.malformed() && !told.malformed().equals(view.malformed()));
    if (!isNew || audience.isRemoved || closed.isDone()) {
      return;
    }
    audience.told = view;
    try {
      audience.listener.changed(
          view, told == null ? published.keys.since(space.noKeys()) : changes);
    } catch (Throwable failure) {
      LOGGER.warn("a listener of the cache of \"{}\" has failed", space.prefix(), failure);
    }
  }

  private void signal() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public View<K, V> view() {
    var now = published;
    boolean isStale = closed.isDone() || client.nanoTime() - now.freshUntil >= 0;
    return new View<>(now.revision, now.keys, now.keys.malformed(), isStale);
  }

  @Override
  public View<K, V> await(long revision, Duration atMost)
      throws InterruptedException, TimeoutException {
    lock.lockInterruptibly();
    try {
      for (long left = TimeUnit.NANOSECONDS.convert(atMost); ; left = changed.awaitNanos(left)) {
        var view = view();
        if (closed.isDone()) {
          throw new IllegalStateException(
              "the cache of \"%s\" is closed".formatted(space.prefix()));
        } else if (!view.isStale() && view.revision() >= revision) {
          return view;
        } else if (left <= 0) {
          throw timeout(view, revision, atMost);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  private TimeoutException timeout(View<K, V> view, long revision, Duration atMost) {
    var failure = published.failure;
    var state =
        view.isStale()
            ? "stale: " + (failure == null ? client.route().describe() : failure.getMessage())
            : "at revision %d, and not at %d".formatted(view.revision(), revision);
    var timeout =
        new TimeoutException(
            "after %d ms, the cache of \"%s\" is %s"
                .formatted(TimeUnit.MILLISECONDS.convert(atMost), space.prefix(), state));
    timeout.initCause(failure);
    return timeout;
  }

  @Override
  public void addListener(Listener<K, V> listener) {
    var audience = new Audience(Objects.requireNonNull(listener, "listener"));
    listeners.add(audience);
    steps.execute(() -> tell(audience, List.of()));
  }

  @Override
  public void removeListener(Listener<K, V> listener) {
    for (var audience : listeners) {
      if (audience.listener.equals(listener)) {
        audience.isRemoved = true;
      }
    }
    listeners.removeIf(audience -> audience.isRemoved);
  }

  @Override
  public void close() {
    closed.complete(null);
    timer.cancel(false);
    var open = watch;
    if (open != null) {
      open.close();
    }
    signal();
  }
}
