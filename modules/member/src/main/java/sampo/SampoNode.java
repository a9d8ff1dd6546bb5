package sampo;

import actors.RaftStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.config.Libraries;
import sampo.config.SampoVersion;
import sampo.config.Settings;
import sampo.datadir.RepairLimit;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.EtcdVersion;
import sampo.node.Core;
import sampo.node.ForcedCluster;
import sampo.node.Frontend;
import sampo.node.MemberStartup;
import sampo.node.PortCheck;
import sampo.node.StoppedServices;
import sampo.node.tasks.RootUser;
import sampo.service.Kv;
import sampo.service.Leases;
import sampo.storage.BackendException;
import sampo.storage.IoFailure;
import sampo.util.threads.Threads;

/// One member of a Sampo cluster, running in this process.
///
/// `sampo server` starts one. An application can embed one too, and must close it.
public final class SampoNode implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// Marks the line that says why the member ends.
  private static final Marker FATAL = MarkerFactory.getMarker("FATAL");

  /// How long [#close] waits for the actors to stop.
  private static final Duration TERMINATION = Duration.ofSeconds(10);

  /// How long calls in flight may take after the actors have failed. Most of them cannot succeed
  /// without actors.
  private static final Duration GRACE_AFTER_FAILURE = Duration.ofSeconds(1);

  /// How long [#leave] retries: long enough for the pod of another member to restart meanwhile, and
  /// within the chart's grace period of 60 s.
  private static final Duration LEAVING = Duration.ofSeconds(45);

  private static final Duration LEAVING_PAUSE = Duration.ofMillis(500);

  /// The member has stopped: before it was ready, or because of a failure. The message says why.
  public static final class Stopped extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private Stopped(String message) {
      super(message);
    }
  }

  private sealed interface State {}

  /// The member restarts, or has failed to.
  private record Restarting(StoppedServices services, RaftStatus status, Duration stopGrace)
      implements State {}

  /// The result of one attempt to start the components.
  private sealed interface Attempt {}

  /// @param repairs how often corrupt data may still be replaced
  private record Retry(Settings settings, int repairs) implements Attempt {}

  /// The parts of the member from one start to its end.
  ///
  /// @param settings those with the decision of the startup
  private record Running(Settings settings, Core core, Frontend frontend)
      implements State, Attempt {

    void close(Duration grace) {
      frontend.close(grace);
      core.close(TERMINATION);
    }
  }

  private final Settings settings;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicBoolean closing = new AtomicBoolean();

  /// Held while the member starts again, and while it stops.
  private final ReentrantLock changing = new ReentrantLock();

  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  private volatile State state;

  /// The thread that is in [#findCluster].
  private volatile @Nullable Thread searching;

  private final RepairLimit repairs = new RepairLimit();

  /// Whether the member has left its cluster before it stopped.
  private volatile boolean left;

  /// Why the actors have ended although nobody has closed the member; otherwise null.
  private volatile @Nullable String failure;

  private SampoNode(Settings settings, Running running) {
    this.settings = settings;
    this.state = running;
  }

  /// Starts a member, and returns once its ports are open. It may not have found a leader yet; see
  /// [#whenReady].
  ///
  /// 1. Checks that its libraries are new enough and all ports are free, before it touches any
  ///    data.
  /// 2. Finds its cluster if it has no data. Then opens the data directory and starts the actors,
  ///    which recover the journal.
  /// 3. Compares its data with those of its peers, if that is configured.
  /// 4. Starts the services and opens the ports for clients. The member then publishes its name and
  ///    its client URLs in the member list.
  ///
  /// @throws InvalidSettings if a library is too old, a port is taken, or the data directory cannot
  ///   be used
  public static SampoNode start(Settings settings) throws InterruptedException {
    Libraries.requireUsable();
    Libraries.warnings().forEach(LOGGER::warn);
    // Pekko keeps the actor system reachable from each thread that has resolved an actor reference.
    // The thread of an application would keep the whole member after its end.
    var start = new FutureTask<>(() -> startOnThisThread(settings));
    var thread = Threads.named("member-start").newThread(start);
    thread.start();
    try {
      return start.get();
    } catch (InterruptedException givenUp) {
      // The startup may be past its last wait, and nobody else could close that member.
      thread.interrupt();
      thread.join();
      if (start.state() == FutureTask.State.SUCCESS) {
        start.resultNow().close();
      }
      throw givenUp;
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof UncheckedIOException disk) {
        throw new InvalidSettings(IoFailure.explain(settings.dataDir(), disk));
      } else if (failed.getCause() instanceof BackendException store) {
        throw new InvalidSettings(String.valueOf(store.getMessage()));
      }
      throw Libraries.explain(Objects.requireNonNullElse(failed.getCause(), failed));
    }
  }

  private static SampoNode startOnThisThread(Settings settings) throws InterruptedException {
    PortCheck.requireFree(settings);
    RootUser.requireUsable(settings.security().auth());
    Running running = run(ForcedCluster.runIfSet(MemberStartup.run(settings)));
    LOGGER.info(
        "{} runs Sampo {}, with the API of etcd {}",
        settings.name(),
        SampoVersion.CURRENT,
        EtcdVersion.SERVER);
    var node = new SampoNode(settings.unforced(), running);
    node.watch(running);
    return node;
  }

  /// A loop, so that no stack frame keeps the index of an earlier attempt.
  private static Running run(Settings settings) throws InterruptedException {
    Attempt last = new Retry(settings, RepairLimit.MAX_REPAIRS);
    while (last instanceof Retry retry) {
      last = attempt(retry.settings(), retry.repairs());
    }
    return (Running) last;
  }

  /// Starts the parts of the member. If the store lacks entries, the parts serve no clients, but
  /// take the store of another member, and are started again. If the journal is damaged, they are
  /// started again with a new one.
  ///
  /// @param repairs how often damaged data may be replaced
  private static Attempt attempt(Settings settings, int repairs) throws InterruptedException {
    Core core = Core.start(settings);
    try {
      core.awaitRecovery();
      if (!core.lacksSnapshot()) {
        core.checkData();
        return new Running(settings, core, Frontend.open(core));
      }
      LOGGER.warn(
          "{} has lost its store, and its log does not reach back to the first entry: it takes the"
              + " store of another member before it serves clients",
          settings.name());
      core.awaitSnapshot();
    } catch (IOException taken) {
      core.close(TERMINATION);
      throw new InvalidSettings("cannot listen for clients: " + taken.getMessage());
    } catch (InterruptedException | Error failed) {
      core.close(TERMINATION);
      throw failed;
    } catch (RuntimeException failed) {
      core.close(TERMINATION);
      if (core.isInWrongCluster()) {
        return new Retry(MemberStartup.afterRejection(settings), repairs);
      }
      if (repairs == 0 || !core.prepareRepair()) {
        throw core.status().reasonOf(failed);
      }
      return new Retry(settings, repairs - 1);
    }
    core.close(TERMINATION);
    return new Retry(settings, repairs);
  }

  /// Observes the parts of the member from now on.
  private void watch(Running started) {
    var core = started.core();
    var _ =
        started
            .frontend()
            .whenReady()
            .thenRun(core::noteReady)
            .thenRun(() -> onReady(started.frontend()));
    core.whenTerminated(() -> onTerminated(core));
    core.whenSnapshotArrived(() -> startAgainLater("with the store of another member"));
  }

  /// Programs that start an etcd wait for the words `ready to serve client requests` and `serving
  /// client traffic`.
  private void onReady(Frontend frontend) {
    boolean isSecure = settings.listenClientUrls().stream().allMatch(HttpUrl::secure);
    LOGGER.info(
        "{} is ready to serve client requests at {}, serving client traffic {}",
        settings.name(),
        frontend.addresses(),
        isSecure ? "securely" : "insecurely (http)");
    ready.complete(null);
  }

  /// Completes once the member has found a leader and can serve any request. Fails with [Stopped]
  /// if it stops before.
  public CompletionStage<Void> whenReady() {
    return ready.minimalCompletionStage();
  }

  /// Completes when [#close] or [#leave] has stopped the member. Fails with [Stopped] if anything
  /// else has, such as its disk or its removal from the cluster.
  public CompletionStage<Void> whenStopped() {
    return stopped.minimalCompletionStage();
  }

  /// Tells all that wait. Callbacks come last, so that they can call [#close].
  private void end() {
    ended.countDown();
    String reason = left ? null : failure;
    String name = settings.name();
    if (reason == null) {
      ready.completeExceptionally(new Stopped(name + " was closed before it was ready"));
      stopped.complete(null);
    } else {
      var cause = new Stopped("%s has stopped: %s".formatted(name, reason));
      ready.completeExceptionally(cause);
      stopped.completeExceptionally(cause);
    }
  }

  private void startAgainLater(String why) {
    Threads.named("member-restart").newThread(() -> startAgain(why)).start();
  }

  /// Starts the member again, because its store is to be replaced. Clients have to connect again.
  private void startAgain(String why) {
    changing.lock();
    try {
      if (closing.get()) {
        return;
      }
      LOGGER.info("{} starts again {}", settings.name(), why);
      Running running = run(stopForRestart());
      state = running;
      watch(running);
    } catch (InterruptedException | RuntimeException | Error failed) {
      if (closing.compareAndSet(false, true)) {
        stopAfterFailure(() -> explainFailedRestart(failed));
      } else {
        end();
      }
    } finally {
      changing.unlock();
    }
  }

  /// The message of an `Error` says little without its class, its causes and its stack.
  private String explainFailedRestart(Throwable failed) {
    if (failed instanceof Error) {
      LOGGER.error("{} has failed to start again", settings.name(), failed);
      return failed.toString();
    }
    return String.valueOf(failed.getMessage());
  }

  /// @return the settings of the next startup
  private Settings stopForRestart() throws InterruptedException {
    Running old = running();
    Core core = old.core();
    var ended = StoppedServices.like(core);
    state = new Restarting(ended, core.status().status(), core.stopGrace());
    old.close(GRACE_AFTER_FAILURE);
    state = new Restarting(ended, core.status().status(), core.stopGrace());
    return core.isInWrongCluster() ? findCluster() : old.settings();
  }

  /// @throws EtcdException STOPPED during a restart
  private Running running() {
    return switch (state) {
      case Running running -> running;
      case Restarting _ -> throw EtcdError.STOPPED.exception();
    };
  }

  /// May wait for other members without an end, so [#close] interrupts it.
  private Settings findCluster() throws InterruptedException {
    searching = Thread.currentThread();
    try {
      if (closing.get()) {
        throw new InterruptedException();
      }
      return MemberStartup.afterRejection(settings);
    } finally {
      searching = null;
    }
  }

  /// The last status that the Raft actor of this member has published.
  public RaftStatus status() {
    return switch (state) {
      case Running running -> running.core().status().status();
      case Restarting restarting -> restarting.status();
    };
  }

  /// etcd's KV service of this member, called without a network. To be asked for again when it says
  /// that the member has stopped: the member may have started again in the meantime.
  public Kv kv() {
    return switch (state) {
      case Running running -> running.frontend().services().kv();
      case Restarting restarting -> restarting.services().kv();
    };
  }

  /// etcd's Lease service of this member, called without a network. See [#kv].
  public Leases leases() {
    return switch (state) {
      case Running running -> running.frontend().services().leases();
      case Restarting restarting -> restarting.services().leases();
    };
  }

  /// Waits until the member has stopped.
  ///
  /// @return the exit code, see [#exitCode]
  public int awaitEnd() throws InterruptedException {
    ended.await();
    return exitCode();
  }

  /// 1 if a failure has stopped the member, otherwise 0.
  public int exitCode() {
    return !left
            && (failure != null
                || (state instanceof Running running && running.core().status().hasFailed()))
        ? 1
        : 0;
  }

  private void onTerminated(Core core) {
    if (!(state instanceof Running running) || running.core() != core) {
      return;
    }
    boolean restarts = false;
    try {
      restarts = startAgainIfThatHelps(core);
    } finally {
      if (!restarts && closing.compareAndSet(false, true)) {
        stopAfterFailure(() -> core.explainFailure() + MemberStartup.wayBack(core, settings));
      }
    }
  }

  private boolean startAgainIfThatHelps(Core core) {
    if (core.isInWrongCluster()) {
      startAgainLater("to ask the others for its cluster");
      return true;
    }
    if (core.prepareRepair() && repairs.tryAcquire(core.nanoTime())) {
      startAgainLater("to replace damaged data: " + core.status().explainFailure());
      return true;
    }
    return false;
  }

  /// The member ends also if the explanation throws, as for a class of a replaced jar. Otherwise it
  /// would neither serve nor be started again, and [#close] would never return.
  private void stopAfterFailure(Supplier<String> explanation) {
    failure = "its actors have ended, and the log says why";
    try {
      failure = explanation.get();
      LOGGER.error(FATAL, "{} stops: {}", settings.name(), failure);
    } finally {
      close(GRACE_AFTER_FAILURE);
    }
  }

  /// Removes this member from its cluster, then stops it. The others go on with a smaller quorum.
  ///
  /// The removal is repeated while the cluster is not healthy, for example because other members
  /// leave at the same time. If it does not succeed in time, this member stays in the cluster, and
  /// only stops.
  public void leave() {
    long deadline = System.nanoTime() + LEAVING.toNanos();
    boolean wasRemoved = state instanceof Running before && before.core().wasRemoved();
    while (!left) {
      try {
        var _ = running().frontend().services().members().leave().join();
        left = true;
      } catch (CompletionException | EtcdException refused) {
        left = state instanceof Running running && running.core().wasRemoved();
        if (!left && System.nanoTime() > deadline) {
          LOGGER.warn(
              "{} stops, but stays a member: {}. Remove it with \"sampo member remove {}\"",
              settings.name(),
              Objects.requireNonNullElse(refused.getCause(), refused).getMessage(),
              settings.name());
          break;
        }
        LockSupport.parkNanos(LEAVING_PAUSE.toNanos());
      }
    }
    if (left) {
      LOGGER.info("{} has left the cluster", settings.name());
    }
    if (left && !wasRemoved) {
      MemberStartup.onLeft(settings);
    }
    close();
  }

  /// Stops the member.
  ///
  /// 1. Transfers leadership to a peer, if this member is the leader.
  /// 2. Refuses new connections. Ends streams, and requests that wait for other clients (locks,
  ///    campaigns).
  /// 3. Waits for the other calls in flight, at most as long as `sampo.limits.stop-grace` says.
  /// 4. Stops the services, then the actors, then closes the store.
  ///
  /// Returns once the member has stopped, whoever has begun it.
  @Override
  public void close() {
    if (closing.compareAndSet(false, true)) {
      switch (state) {
        case Restarting restarting -> close(restarting.stopGrace());
        case Running running -> {
          try {
            running.core().status().candidacy().noteStopping();
            running.core().transferLeadership();
          } finally {
            close(running.core().stopGrace());
          }
        }
      }
    }
    try {
      ended.await();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void close(Duration grace) {
    Thread thread = searching;
    if (thread != null) {
      thread.interrupt();
    }
    changing.lock();
    try {
      if (state instanceof Running running) {
        running.close(grace);
      }
    } finally {
      changing.unlock();
      end();
    }
  }
}
