package sampo.tools.probe;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthRoleRevokePermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.tools.verify.permissions.KeySpan;
import sampo.tools.verify.permissions.PermissionChange;

/// The only client that changes permissions. It changes those of one user until a request fails.
/// After that the permissions of this user are unknown, so it continues with a new user.
final class PermissionChanger implements Runnable {

  private static final long PAUSE_NANOS = Duration.ofMillis(150).toNanos();
  private static final int MAX_PERMISSIONS = 3;

  private final Plan plan;
  private final Endpoints endpoints;
  private final Recorder recorder;
  private final PermissionHistory permissions;
  private final BooleanSupplier isStopped;
  private final RandomGenerator random;
  private final List<KeySpan> granted = new ArrayList<>();
  private int users;

  /// @param endpoints connections in the name of root
  PermissionChanger(
      Plan plan,
      Endpoints endpoints,
      Recorder recorder,
      PermissionHistory permissions,
      BooleanSupplier isStopped) {
    this.plan = plan;
    this.endpoints = endpoints;
    this.recorder = recorder;
    this.permissions = permissions;
    this.isStopped = isStopped;
    this.random = new SplittableRandom(plan.seed() * 31 + 7);
  }

  @Override
  public void run() {
    while (!isStopped.getAsBoolean()) {
      String endpoint = endpoints.names().get(random.nextInt(endpoints.names().size()));
      try {
        if (permissions.user().isEmpty()) {
          addUser(endpoint);
        } else {
          change(endpoint, permissions.user().get());
        }
      } catch (StatusRuntimeException noAnswer) {
        permissions.setUser(null);
        endpoints.redial(endpoint);
      }
      LockSupport.parkNanos(PAUSE_NANOS + random.nextLong(PAUSE_NANOS));
    }
  }

  private void addUser(String endpoint) {
    String user = "guest-" + users++;
    granted.clear();
    var auth = auth(endpoint);
    var _ = auth.userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword(user).build());
    var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(user).build());
    var _ =
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(user).build());
    permissions.setUser(user);
  }

  private void change(String endpoint, String user) {
    boolean isGranted =
        granted.isEmpty() || (granted.size() < MAX_PERMISSIONS && random.nextBoolean());
    KeySpan keys =
        isGranted
            ? PermissionHistory.randomSpan(random)
            : granted.get(random.nextInt(granted.size()));
    if (isGranted && granted.contains(keys)) {
      return;
    }
    long sent = recorder.now();
    long received = Long.MAX_VALUE;
    try {
      if (isGranted) {
        grant(endpoint, user, keys);
        granted.add(keys);
      } else {
        revoke(endpoint, user, keys);
        granted.remove(keys);
      }
      received = recorder.now();
    } finally {
      permissions.addChange(new PermissionChange(user, sent, received, keys, isGranted));
    }
  }

  private void grant(String endpoint, String user, KeySpan keys) {
    var permission =
        Permission.newBuilder()
            .setPermType(Permission.Type.READ)
            .setKey(permissions.first(keys))
            .setRangeEnd(permissions.end(keys));
    var _ =
        auth(endpoint)
            .roleGrantPermission(
                AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(user)
                    .setPerm(permission)
                    .build());
  }

  private void revoke(String endpoint, String user, KeySpan keys) {
    var _ =
        auth(endpoint)
            .roleRevokePermission(
                AuthRoleRevokePermissionRequest.newBuilder()
                    .setRole(user)
                    .setKey(permissions.first(keys))
                    .setRangeEnd(permissions.end(keys))
                    .build());
  }

  private AuthGrpc.AuthBlockingStub auth(String endpoint) {
    return AuthGrpc.newBlockingStub(endpoints.channel(endpoint))
        .withDeadlineAfter(plan.deadline().toNanos(), TimeUnit.NANOSECONDS);
  }
}
