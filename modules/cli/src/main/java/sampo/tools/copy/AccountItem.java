package sampo.tools.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.HexFormat;
import sampo.etcd.EtcdError;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleDeleteRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthRoleRevokePermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserDeleteRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthUserRevokeRoleRequest;

/// A part of the users and roles of a cluster that one request adds, and another one removes.
sealed interface AccountItem {

  String ROOT = "root";

  record Role(String name) implements AccountItem {}

  record User(String name) implements AccountItem {}

  record RolePermission(String role, Permission permission) implements AccountItem {}

  record UserRole(String user, String role) implements AccountItem {}

  /// The user or role that this item is, or belongs to.
  default AccountItem owner() {
    return switch (this) {
      case Role _, User _ -> this;
      case RolePermission(var role, _) -> new Role(role);
      case UserRole(var user, _) -> new User(user);
    };
  }

  /// Whether authentication cannot be enabled without this item.
  default boolean isRoot() {
    return equals(new Role(ROOT)) || equals(new User(ROOT)) || equals(new UserRole(ROOT, ROOT));
  }

  /// Identifies the item in the [Ledger], in few bytes whatever its names are.
  default String id() {
    String text =
        switch (this) {
          case Role(var name) -> "r" + name;
          case User(var name) -> "u" + name;
          case UserRole(var user, var role) -> "g" + user.length() + ":" + user + role;
          case RolePermission(var role, var p) ->
              "p%d:%s:%s:%s"
                  .formatted(p.getPermTypeValue(), hex(p.getKey()), hex(p.getRangeEnd()), role);
        };
    return Hashing.sha256().hashString(text, UTF_8).toString().substring(0, 20);
  }

  private static String hex(ByteString bytes) {
    return HexFormat.of().formatHex(bytes.toByteArray());
  }

  default String description() {
    return switch (this) {
      case Role(var name) -> "the role " + Names.quoted(name);
      case User(var name) -> "the user " + Names.quoted(name);
      case UserRole(_, var role) ->
          "the role %s of %s".formatted(Names.quoted(role), owner().description());
      case RolePermission(_, var permission) ->
          "the permission of %s for %s"
              .formatted(owner().description(), Names.key(permission.getKey()));
    };
  }

  /// No request returns a password. So a user gets a random one, which nobody knows.
  default void addTo(ClusterClient cluster) {
    var _ =
        switch (this) {
          case Role(var name) ->
              cluster.callUnless(
                  EtcdError.ROLE_ALREADY_EXISTS,
                  AuthGrpc.getRoleAddMethod(),
                  AuthRoleAddRequest.newBuilder().setName(name).build());
          case User(var name) ->
              cluster.callUnless(
                  EtcdError.USER_ALREADY_EXISTS,
                  AuthGrpc.getUserAddMethod(),
                  AuthUserAddRequest.newBuilder()
                      .setName(name)
                      .setPassword(new BigInteger(256, new SecureRandom()).toString(36))
                      .build());
          case UserRole(var user, var role) ->
              cluster.call(
                  AuthGrpc.getUserGrantRoleMethod(),
                  AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
          case RolePermission(var role, var permission) ->
              cluster.call(
                  AuthGrpc.getRoleGrantPermissionMethod(),
                  AuthRoleGrantPermissionRequest.newBuilder()
                      .setName(role)
                      .setPerm(permission)
                      .build());
        };
  }

  default void removeFrom(ClusterClient cluster) {
    var _ =
        switch (this) {
          case Role(var name) ->
              cluster.callUnless(
                  EtcdError.ROLE_NOT_FOUND,
                  AuthGrpc.getRoleDeleteMethod(),
                  AuthRoleDeleteRequest.newBuilder().setRole(name).build());
          case User(var name) ->
              cluster.callUnless(
                  EtcdError.USER_NOT_FOUND,
                  AuthGrpc.getUserDeleteMethod(),
                  AuthUserDeleteRequest.newBuilder().setName(name).build());
          case UserRole(var user, var role) ->
              cluster.callUnless(
                  EtcdError.ROLE_NOT_GRANTED,
                  AuthGrpc.getUserRevokeRoleMethod(),
                  AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build());
          case RolePermission(var role, var permission) ->
              cluster.callUnless(
                  EtcdError.PERMISSION_NOT_GRANTED,
                  AuthGrpc.getRoleRevokePermissionMethod(),
                  AuthRoleRevokePermissionRequest.newBuilder()
                      .setRole(role)
                      .setKey(permission.getKey())
                      .setRangeEnd(permission.getRangeEnd())
                      .build());
        };
  }
}
