package sampo.state.auth;

import com.google.protobuf.MessageLite;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import sampo.etcd.authpb.Role;
import sampo.etcd.authpb.User;

/// The replicated state of auth: users, roles, and whether auth is on. Immutable.
public final class AuthState {

  /// The name of the user that must exist while auth is on, and of the role that allows everything.
  public static final String ROOT = "root";

  /// The state of a new cluster: auth is off, and there are no users or roles.
  public static final AuthState FRESH = of(false, 1, List.of(), List.of());

  /// The approximate memory of a user, a role, a permission, or the role of a user, beside its
  /// bytes.
  private static final int OBJECT_BYTES = 150;

  private final boolean enabled;
  private final long revision;
  private final NamedRows<User> users;
  private final NamedRows<Role> roles;

  /// The permissions of users, computed when they are needed first.
  private final Map<String, UserPermissions> permissions = new ConcurrentHashMap<>();

  private AuthState(boolean enabled, long revision, NamedRows<User> users, NamedRows<Role> roles) {
    this.enabled = enabled;
    this.revision = revision;
    this.users = users;
    this.roles = roles;
  }

  /// Restores a state from the store.
  ///
  /// @param revision the auth revision, at least 1
  public static AuthState of(
      boolean enabled, long revision, Iterable<User> users, Iterable<Role> roles) {
    return new AuthState(
        enabled,
        revision,
        NamedRows.<User>empty(User::getName, user -> memory(user, user.getRolesCount()))
            .with(users),
        NamedRows.<Role>empty(Role::getName, role -> memory(role, role.getKeyPermissionCount()))
            .with(roles));
  }

  /// Whether auth is on.
  public boolean enabled() {
    return enabled;
  }

  /// The auth revision. It increases with each change of users, roles and permissions, and when
  /// auth is turned off.
  public long revision() {
    return revision;
  }

  /// The users, in the order of their names.
  public Map<String, User> users() {
    return users.asMap();
  }

  /// The roles, in the order of their names.
  public Map<String, Role> roles() {
    return roles.asMap();
  }

  /// The names of the users that another state does not share with this one.
  public List<String> usersChangedSince(AuthState other) {
    return users.changedSince(other.users);
  }

  /// The same for roles.
  public List<String> rolesChangedSince(AuthState other) {
    return roles.changedSince(other.roles);
  }

  /// The approximate memory of all users and roles, in bytes. It decides whether a change is
  /// applied, so all releases must compute the same number.
  public long memory() {
    return users.memory() + roles.memory();
  }

  private static long memory(MessageLite row, int items) {
    return row.getSerializedSize() + OBJECT_BYTES * (1L + items);
  }

  /// Whether the user exists and has the role.
  public boolean hasRole(String user, String role) {
    User found = users().get(user);
    return found != null && found.getRolesList().contains(role);
  }

  /// Returns the permissions of all roles of a user, or null if the user does not exist.
  @Nullable UserPermissions permissions(String user) {
    UserPermissions known = permissions.get(user);
    if (known != null) {
      return known;
    }
    User found = users().get(user);
    if (found == null) {
      return null;
    }
    UserPermissions gathered =
        found.getRolesList().contains(ROOT)
            ? UserPermissions.ALL
            : UserPermissions.of(
                found.getRolesList().stream().map(roles()::get).filter(Objects::nonNull).toList());
    permissions.put(user, gathered);
    return gathered;
  }

  AuthState turnedOn() {
    return new AuthState(true, revision, users, roles);
  }

  AuthState turnedOff() {
    return new AuthState(false, revision + 1, users, roles);
  }

  AuthState with(User user) {
    return new AuthState(enabled, revision + 1, users.with(List.of(user)), roles);
  }

  AuthState with(Role role) {
    return new AuthState(enabled, revision + 1, users, roles.with(List.of(role)));
  }

  AuthState withoutUser(String name) {
    return new AuthState(enabled, revision + 1, users.without(name), roles);
  }

  /// Deletes a role, and revokes it from all users.
  AuthState withoutRole(String name) {
    List<User> revoked =
        users().values().stream()
            .filter(user -> user.getRolesList().contains(name))
            .map(user -> AuthChanges.without(user, name))
            .toList();
    return new AuthState(enabled, revision + 1, users.with(revoked), roles.without(name));
  }
}
