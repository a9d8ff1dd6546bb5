package sampo.node.tasks;

import java.util.concurrent.atomic.AtomicBoolean;
import sampo.etcd.etcdserverpb.AuthStatusRequest;
import sampo.service.Auth;
import sampo.service.request.Caller;
import sampo.service.request.Permissions;

/// Keeps clients from a member that must not serve without authentication, and has no password to
/// enable it. Its own store may be behind, so only a linearizable read shows that it is off.
public final class RequiredAuth {

  private final Auth auth;
  private final Permissions permissions;
  private final Runnable whenDisabled;
  private final AtomicBoolean asks = new AtomicBoolean();

  /// To be called before any port is open.
  public RequiredAuth(Auth auth, Permissions permissions, Runnable whenDisabled) {
    this.auth = auth;
    this.permissions = permissions;
    this.whenDisabled = whenDisabled;
    permissions.serveNobodyUntilEnforced();
  }

  /// Reads the state, unless it is known or a read is running. Does not block.
  public void tick() {
    if (permissions.servesClients() || !asks.compareAndSet(false, true)) {
      return;
    }
    var _ =
        auth.status(AuthStatusRequest.getDefaultInstance(), Caller.inside(Runnable::run))
            .whenComplete((status, _) -> {
              if (status != null && !status.getEnabled()) {
                whenDisabled.run();
              } else {
                asks.set(false);
              }
            });
  }
}
