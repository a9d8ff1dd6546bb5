package sampo.cluster;

import com.google.protobuf.ByteString;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.SampoNode;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.util.threads.Threads;

/// The member that a node of an application runs. It starts in the background, because it may wait
/// for the other members, whose nodes must be able to start meanwhile. Thread-safe.
///
/// A member that fails does not end its node, which goes on as a client of the others.
public final class LocalMember {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private static final RangeRequest HEALTH =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build();

  private final Settings settings;
  private final CompletableFuture<SampoNode> started = new CompletableFuture<>();
  private final Thread startup;

  private LocalMember(Settings settings) {
    this.settings = settings;
    this.startup = Threads.named("member-startup").newThread(this::run);
  }

  static LocalMember start(Settings settings) {
    var member = new LocalMember(settings);
    member.startup.start();
    return member;
  }

  @SuppressWarnings("CatchingUnchecked") // any failure must reach those that wait
  private void run() {
    try {
      started.complete(SampoNode.start(settings));
    } catch (InterruptedException stopped) {
      started.completeExceptionally(
          new CancellationException(name() + " was closed before it was ready"));
    } catch (InvalidSettings rejected) {
      LOGGER.error("{} does not start: {}", name(), rejected.getMessage());
      started.completeExceptionally(rejected);
    } catch (RuntimeException | Error failed) {
      LOGGER.error("{} does not start", name(), failed);
      started.completeExceptionally(failed);
    }
  }

  /// Its name in `sampo.cluster.members`.
  public String name() {
    return settings.name();
  }

  /// Completes once the member has found a leader and can serve any request.
  ///
  /// @return fails with [InvalidSettings] if the member cannot start, with [SampoNode.Stopped] if
  ///   it stops first, and with a [CancellationException] if the actor system terminates during the
  ///   startup
  public CompletionStage<SampoNode> whenReady() {
    return detached(started.thenCompose(node -> node.whenReady().thenApply(_ -> node)));
  }

  /// Completes when the member has stopped with its actor system, or was closed.
  ///
  /// @return fails with [InvalidSettings] if the member cannot start, and with [SampoNode.Stopped]
  ///   if anything else has stopped it, such as its disk or its removal from the cluster
  public CompletionStage<Void> whenStopped() {
    return detached(
        started
            .thenCompose(SampoNode::whenStopped)
            .exceptionallyCompose(failure ->
                started.isCancelled()
                    ? CompletableFuture.completedStage(null)
                    : CompletableFuture.failedStage(failure)));
  }

  /// Whether the member responds to a linearizable read now.
  CompletionStage<Boolean> serves() {
    if (started.state() != Future.State.SUCCESS) {
      return CompletableFuture.completedStage(false);
    }
    return started
        .thenCompose(node -> node.kv().range(HEALTH))
        .handle((_, failure) -> failure == null);
  }

  /// A callback may wait for the end of the actor system, which waits for the threads of the
  /// member.
  private static <T> CompletionStage<T> detached(CompletionStage<T> stage) {
    return stage.whenCompleteAsync(
        (_, _) -> {}, callbacks -> Threads.named("member-callback").newThread(callbacks).start());
  }

  /// Ends the startup or the member, and waits for that.
  void stop() {
    if (!started.isDone()) {
      startup.interrupt();
    }
    var node = started.exceptionally(_ -> null).join();
    if (node != null) {
      node.close();
    }
  }
}
