package sampo.state.auth;

import com.google.protobuf.ByteString;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;

/// Decides what a principal is allowed to do, according to one state of users and roles. All
/// permission checks end here.
///
/// The methods return normally if the action is allowed. Otherwise they fail with an
/// [sampo.etcd.EtcdException]: USER_EMPTY if the principal has not been authenticated,
/// AUTH_OLD_REVISION if users or roles have changed since it was authenticated, USER_NOT_FOUND if
/// an administrator is required and its certificate names no user, NO_LEADER if its login is stale,
/// and PERMISSION_DENIED in all other cases. While auth is off, everything is allowed.
///
/// @param state the users and roles
/// @param principal the principal that sent the request
public record AccessCheck(AuthState state, Principal principal) {

  /// The key whose read permission allows monitoring. A range that contains it does not count.
  public static final String MONITOR = "sampo:monitor";

  /// The same check, in which a stale login counts as its user. Only for diagnostics and backups.
  public AccessCheck allowingStale() {
    return principal instanceof Principal.Stale(var name)
        ? new AccessCheck(state, new Principal.Named(name, state.revision()))
        : this;
  }

  /// Whether the principal has the role root, or the permission [#MONITOR].
  public boolean mayMonitor() {
    return permissions(false).mayMonitor();
  }

  /// Requires the role root, or the permission [#MONITOR].
  public void requireMonitor() {
    refuseUnless(mayMonitor());
  }

  /// Whether the principal may read and write all keys.
  public boolean isUnlimited() {
    return permissions(true).isRoot();
  }

  /// Requires an existing user.
  public void requireUser() {
    permissions(false);
  }

  /// Requires the role root. As in etcd, a token that is older than the last change of users or
  /// roles is accepted here, so that several administrators can work at the same time.
  public void requireRoot() {
    refuseUnless(isRoot());
  }

  /// Requires a request of the members themselves, even if auth is off.
  public void requireInside() {
    refuseUnless(principal == Principal.Inside.INSIDE);
  }

  /// Requires the user with this name, or the role root.
  public void requireSelf(String user) {
    boolean self = principal instanceof Principal.Named(var name, var _) && name.equals(user);
    refuseUnless(isRoot() || self);
  }

  /// Requires this role, or the role root.
  public void requireRole(String role) {
    boolean has =
        principal instanceof Principal.Named(var name, var _) && state.hasRole(name, role);
    refuseUnless(isRoot() || has);
  }

  /// Requires permission to read a key, or all keys of a range (`key` and `range_end` of a
  /// request).
  public void requireRead(ByteString key, ByteString rangeEnd) {
    requireRead(KeyRange.of(key, rangeEnd));
  }

  /// Requires permission to read all keys of a range.
  public void requireRead(KeyRange keys) {
    refuseUnless(permissions(true).mayRead(keys));
  }

  /// Requires permission to write a key, or all keys of a range (`key` and `range_end` of a
  /// request).
  public void requireWrite(ByteString key, ByteString rangeEnd) {
    refuseUnless(permissions(true).mayWrite(key, rangeEnd));
  }

  /// Requires permission to write some keys. The cost depends on the permissions that they need,
  /// not on their number.
  void requireWriteAll(SortedKeys keys) {
    refuseUnless(permissions(true).mayWriteAll(keys));
  }

  /// Whether the principal has the role root.
  public boolean isRoot() {
    return permissions(false, EtcdError.USER_NOT_FOUND).isRoot();
  }

  private UserPermissions permissions(boolean fresh) {
    return permissions(fresh, EtcdError.PERMISSION_DENIED);
  }

  /// @param fresh whether to refuse a principal that was authenticated before the last change of
  ///   users or roles
  /// @param unknown the error for a principal that is no user
  private UserPermissions permissions(boolean fresh, EtcdError unknown) {
    if (!state.enabled()) {
      return UserPermissions.ALL;
    }
    return switch (principal) {
      case Principal.Inside _ -> UserPermissions.ALL;
      case Principal.Anonymous _ -> throw EtcdError.USER_EMPTY.exception();
      case Principal.Stale _ -> throw EtcdError.NO_LEADER.exception();
      case Principal.Named(var name, var revision) -> {
        if (fresh && revision < state.revision()) {
          throw EtcdError.AUTH_OLD_REVISION.exception();
        }
        var granted = state.permissions(name);
        if (granted == null) {
          throw unknown.exception();
        }
        yield granted;
      }
    };
  }

  private static void refuseUnless(boolean allowed) {
    if (!allowed) {
      throw EtcdError.PERMISSION_DENIED.exception();
    }
  }
}
