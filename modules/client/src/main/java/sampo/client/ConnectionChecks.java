package sampo.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import sampo.client.requests.ClientRequest;
import sampo.client.requests.Updates;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.util.threads.Failures;

/// Finds each change of the [ConnectionState]. An idle client has no evidence of its connection, so
/// this class asks: a linearizable list of the members needs a quorum, and no permission for a key.
final class ConnectionChecks implements Updates<ConnectionState> {

  private static final ClientRequest<?> CHECK =
      ClientRequest.of(MemberListRequest.newBuilder().setLinearizable(true).build());

  private final InnerClient client;

  /// A silent member leaves time for the others.
  private final ClientSettings settings;

  private volatile @Nullable ConnectionState last;
  private volatile boolean isClosed;

  ConnectionChecks(InnerClient client) {
    this.client = client;
    var usual = client.settings();
    this.settings = usual.withTimeouts(usual.attemptTimeout(), usual.knockTimeout());
  }

  @Override
  public CompletionStage<ConnectionState> next() {
    var changed = new CompletableFuture<ConnectionState>();
    if (last == null) {
      check(changed);
    } else {
      checkLater(changed);
    }
    return changed;
  }

  private void checkLater(CompletableFuture<ConnectionState> changed) {
    client.threads().pause(settings.knockTimeout()).thenRun(() -> check(changed));
  }

  private void check(CompletableFuture<ConnectionState> changed) {
    if (!isClosed) {
      client
          .calls()
          .startWithoutWait(settings, client.route(), CHECK)
          .whenComplete((members, failure) -> checked(changed, failure));
    }
  }

  private void checked(CompletableFuture<ConnectionState> changed, @Nullable Throwable failure) {
    var cause = failure == null ? null : Failures.cause(failure);
    if (cause instanceof ClientException.Closed) {
      changed.completeExceptionally(cause);
      return;
    }
    ConnectionState state =
        cause instanceof RuntimeException known
            ? new ConnectionState.Disconnected(known)
            : new ConnectionState.Connected();
    if (state.getClass().isInstance(last)) {
      checkLater(changed);
    } else {
      last = state;
      changed.complete(state);
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
