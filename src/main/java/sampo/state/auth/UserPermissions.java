package sampo.state.auth;

import com.google.protobuf.ByteString;
import java.util.Collection;
import sampo.etcd.KeyRange;
import sampo.etcd.KeyRanges;
import sampo.etcd.authpb.Permission;
import sampo.etcd.authpb.Role;

/// The union of the permissions of all roles of a user. Immutable.
final class UserPermissions {

  /// The permissions of the role root.
  static final UserPermissions ALL =
      new UserPermissions(true, true, new KeyRanges(), new KeyRanges());

  private static final ByteString MONITOR = ByteString.copyFromUtf8(AccessCheck.MONITOR);

  private final boolean all;
  private final boolean monitors;
  private final KeyRanges reads;
  private final KeyRanges writes;

  private UserPermissions(boolean all, boolean monitors, KeyRanges reads, KeyRanges writes) {
    this.all = all;
    this.monitors = monitors;
    this.reads = reads;
    this.writes = writes;
  }

  /// Combines the permissions of roles, none of which is root.
  static UserPermissions of(Collection<Role> roles) {
    var reads = new KeyRanges();
    var writes = new KeyRanges();
    for (Role role : roles) {
      for (Permission permission : role.getKeyPermissionList()) {
        var keys = KeyRange.of(permission.getKey(), permission.getRangeEnd());
        switch (permission.getPermType()) {
          case READ -> reads.add(keys);
          case WRITE -> writes.add(keys);
          case READWRITE -> {
            reads.add(keys);
            writes.add(keys);
          }
          case UNRECOGNIZED -> {}
        }
      }
    }
    boolean monitors =
        roles.stream()
            .flatMap(role -> role.getKeyPermissionList().stream())
            .anyMatch(UserPermissions::allowsMonitoring);
    return new UserPermissions(false, monitors, reads, writes);
  }

  private static boolean allowsMonitoring(Permission permission) {
    var type = permission.getPermType();
    return (type == Permission.Type.READ || type == Permission.Type.READWRITE)
        && permission.getKey().equals(MONITOR)
        && permission.getRangeEnd().isEmpty();
  }

  boolean mayMonitor() {
    return monitors;
  }

  /// Whether the user has the role root, which allows everything and not only access to keys.
  boolean isRoot() {
    return all;
  }

  boolean mayRead(KeyRange keys) {
    return all || reads.containsAll(keys);
  }

  boolean mayWrite(ByteString key, ByteString rangeEnd) {
    return all || writes.containsAll(KeyRange.of(key, rangeEnd));
  }

  boolean mayWriteAll(SortedKeys keys) {
    ByteString key = all ? null : keys.ceiling(ByteString.EMPTY);
    while (key != null) {
      KeyRange.Span permitted = writes.intervalOf(key);
      if (permitted == null) {
        return false;
      }
      ByteString end = permitted.to();
      key = end == null ? null : keys.ceiling(end);
    }
    return true;
  }
}
