package differential.script;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import differential.step.Ranges;
import differential.step.Step;
import differential.step.UnaryCall;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sampo.etcd.authpb.Permission;
import sampo.etcd.authpb.UserAddOptions;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleDeleteRequest;
import sampo.etcd.etcdserverpb.AuthRoleGetRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthRoleListRequest;
import sampo.etcd.etcdserverpb.AuthRoleRevokePermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import sampo.etcd.etcdserverpb.AuthUserDeleteRequest;
import sampo.etcd.etcdserverpb.AuthUserGetRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthUserListRequest;
import sampo.etcd.etcdserverpb.AuthUserRevokeRoleRequest;

/// Generates calls that administer users and roles.
final class AuthCalls {

  /// The names of both users and roles.
  static final List<String> NAMES = List.of("ann", "ben", "eva");

  /// The most permissions of a role. Go's sort is stable up to this length. With more permissions
  /// the order in which etcd stores several permissions of the same key is unspecified, and it
  /// finds only the first of them.
  private static final int MAX_PERMISSIONS = 11;

  private final Dice dice;

  /// The number of grants to each role since it was created.
  private final Map<String, Integer> grants = new HashMap<>();

  AuthCalls(Dice dice) {
    this.dice = dice;
  }

  /// Any administrative call.
  ///
  /// @param withInvalid whether to include calls that only an old etcd accepts
  Step administer(String caller, boolean withInvalid) {
    return new UnaryCall(withInvalid && dice.oneIn(25) ? invalidGrant() : call(), caller);
  }

  private Message call() {
    return switch (dice.between(0, 19)) {
      case 0, 1 -> addUser();
      case 2 -> AuthUserDeleteRequest.newBuilder().setName(name()).build();
      case 3 -> AuthUserGetRequest.newBuilder().setName(name()).build();
      case 4 -> AuthUserListRequest.getDefaultInstance();
      case 5 ->
          AuthUserChangePasswordRequest.newBuilder()
              .setName(name())
              .setPassword(dice.pick("first", "second"))
              .build();
      case 6, 7, 8 -> AuthUserGrantRoleRequest.newBuilder().setUser(name()).setRole(name()).build();
      case 9 -> AuthUserRevokeRoleRequest.newBuilder().setName(name()).setRole(name()).build();
      case 10, 11 -> AuthRoleAddRequest.newBuilder().setName(name()).build();
      case 12 -> AuthRoleDeleteRequest.newBuilder().setRole(name()).build();
      case 13 -> AuthRoleGetRequest.newBuilder().setRole(name()).build();
      case 14 -> AuthRoleListRequest.getDefaultInstance();
      case 15, 16, 17, 18 -> grant(name());
      default -> {
        Permission permission = permission();
        yield AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(name())
            .setKey(permission.getKey())
            .setRangeEnd(permission.getRangeEnd())
            .build();
      }
    };
  }

  /// Grants a permission to a role, or deletes the role if it has many.
  Message grant(String role) {
    return grants.getOrDefault(role, 0) < MAX_PERMISSIONS
        ? AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission()).build()
        : AuthRoleDeleteRequest.newBuilder().setRole(role).build();
  }

  /// Receives a request that succeeded.
  void onSuccess(Message done) {
    switch (done) {
      case AuthRoleGrantPermissionRequest grant -> grants.merge(grant.getName(), 1, Integer::sum);
      case AuthRoleDeleteRequest deleted -> grants.remove(deleted.getRole());
      default -> {}
    }
  }

  private Message addUser() {
    AuthUserAddRequest.Builder user =
        AuthUserAddRequest.newBuilder().setName(name()).setPassword(password());
    if (dice.oneIn(6)) {
      user.setOptions(UserAddOptions.newBuilder().setNoPassword(true)).clearPassword();
    }
    return user.build();
  }

  /// A grant without a permission, or with a range that contains no key.
  private Message invalidGrant() {
    AuthRoleGrantPermissionRequest.Builder grant =
        AuthRoleGrantPermissionRequest.newBuilder().setName(dice.pick(NAMES));
    return switch (dice.between(0, 3)) {
      case 0 -> grant.build();
      case 1 -> grant.setPerm(range("f", "f")).build();
      case 2 -> grant.setPerm(range("f", "b")).build();
      default -> grant.setPerm(range("", "b")).build();
    };
  }

  private static Permission range(String key, String end) {
    return Permission.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setRangeEnd(ByteString.copyFromUtf8(end))
        .build();
  }

  private Permission permission() {
    int from = dice.between(0, 9);
    Permission.Builder permission =
        Permission.newBuilder()
            .setPermType(
                dice.pick(
                    Permission.Type.READ,
                    Permission.Type.WRITE,
                    Permission.Type.READWRITE,
                    Permission.Type.READWRITE))
            .setKey(GuardedCalls.key(from));
    switch (dice.between(0, 4)) {
      case 0 -> {}
      case 1 -> permission.setRangeEnd(Ranges.ZERO);
      default -> permission.setRangeEnd(GuardedCalls.key(dice.between(from + 1, from + 5)));
    }
    return permission.build();
  }

  private String password() {
    return dice.pick("first", "second", "");
  }

  /// A name, sometimes a special, unknown or empty one.
  private String name() {
    return dice.chance(85) ? dice.pick(NAMES) : dice.pick("root", "nobody", "");
  }

  /// Requests for all users and roles.
  List<Step> overview(String caller) {
    List<Step> all = new ArrayList<>();
    all.add(new UnaryCall(AuthUserListRequest.getDefaultInstance(), caller));
    all.add(new UnaryCall(AuthRoleListRequest.getDefaultInstance(), caller));
    for (String name : NAMES) {
      all.add(new UnaryCall(AuthUserGetRequest.newBuilder().setName(name).build(), caller));
      all.add(new UnaryCall(AuthRoleGetRequest.newBuilder().setRole(name).build(), caller));
    }
    return all;
  }
}
