package sampo.tools.copy;

import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import sampo.etcd.EtcdError;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleGetRequest;
import sampo.etcd.etcdserverpb.AuthRoleListRequest;
import sampo.etcd.etcdserverpb.AuthUserGetRequest;
import sampo.etcd.etcdserverpb.AuthUserListRequest;
import sampo.tools.copy.AccountItem.Role;
import sampo.tools.copy.AccountItem.RolePermission;
import sampo.tools.copy.AccountItem.User;
import sampo.tools.copy.AccountItem.UserRole;
import sampo.tools.copy.Ledger.State;

/// Copies users, roles and permissions, as sets of [AccountItem]s.
///
/// The target may have the user and role `root` of its own, because authentication needs them.
/// Passwords cannot be read, so they are neither copied nor compared.
final class Accounts {

  private final ClusterClient source;
  private final ClusterClient target;
  private final Ledger ledger;
  private final TargetWriter writer;
  private final boolean merges;

  /// The items of the source, as they were last read.
  private Set<AccountItem> wanted = Set.of();

  /// With `--merge`, the items that the target had at the start.
  private Set<AccountItem> preexisting = Set.of();

  Accounts(
      ClusterClient source,
      ClusterClient target,
      Ledger ledger,
      TargetWriter writer,
      boolean merges) {
    this.source = source;
    this.target = target;
    this.ledger = ledger;
    this.writer = writer;
    this.merges = merges;
  }

  /// Checks the accounts of the target before anything is written.
  ///
  /// @param continues whether an earlier import has written to the target
  void start(boolean continues) {
    wanted = read(source);
    var present = read(target);
    if (merges) {
      preexisting = present;
      missing(present).forEach(id -> ledger.setAccount(id, null));
    } else if (!continues) {
      requireNone(present);
    } else if (!ledger.isComplete()) {
      adopt(present);
    }
    check(present);
  }

  private static void requireNone(Set<AccountItem> present) {
    for (var item : present) {
      if (!item.isRoot()) {
        String name =
            switch (item) {
              case Role(var role) -> role;
              case User(var user) -> user;
              case RolePermission(var role, _) -> role;
              case UserRole(var user, _) -> user;
            };
        throw new CopyFailed(
            "the target has users or roles, such as %s: remove them, or give --merge to make those"
                    .formatted(Names.quoted(name))
                + " that the source has too equal to them");
      }
    }
  }

  /// Records the items that both clusters have as copied.
  private void adopt(Set<AccountItem> present) {
    for (var item : Sets.intersection(present, wanted)) {
      if (!item.isRoot() || isRecorded(item)) {
        ledger.setAccount(item.id(), State.COPIED);
      }
    }
  }

  /// @throws CopyFailed if another client has changed the accounts of the target
  void check() {
    check(read(target));
  }

  private void check(Set<AccountItem> present) {
    for (var item : present) {
      if (isRecorded(item) || item.isRoot() || preexisting.contains(item)) {
        continue;
      }
      if (!merges) {
        throw CopyFailed.foreign(item.description());
      }
      if (wanted.contains(item.owner()) || isRecorded(item.owner())) {
        throw CopyFailed.conflict("added " + item.description());
      }
    }
    var missing = missing(present);
    missing.removeIf(id -> ledger.accounts().get(id) == State.PENDING);
    if (!missing.isEmpty()) {
      throw CopyFailed.conflict(
          wanted.stream()
              .filter(item -> missing.contains(item.id()))
              .findFirst()
              .map(item -> "removed " + item.description())
              .orElse("removed a user, role or permission"));
    }
  }

  /// The ids of the entries whose items the target lacks.
  private Set<String> missing(Set<AccountItem> present) {
    Set<String> ids = new LinkedHashSet<>(ledger.accounts().keySet());
    present.forEach(item -> ids.remove(item.id()));
    return ids;
  }

  private boolean isRecorded(AccountItem item) {
    return ledger.accounts().containsKey(item.id());
  }

  /// Makes the accounts of the target those that the source has now.
  ///
  /// @return the users that were added
  List<String> copy() {
    wanted = read(source);
    var present = read(target);
    check(present);
    missing(present).forEach(id -> ledger.setAccount(id, null));
    adopt(present);
    var additions = List.copyOf(Sets.difference(wanted, present));
    var removals = surplus(present).reversed();
    if (!additions.isEmpty() || !removals.isEmpty()) {
      removals.forEach(item -> ledger.setAccount(item.id(), State.PENDING));
      additions.forEach(item -> ledger.setAccount(item.id(), State.PENDING));
      writer.saveLedger();
      // These requests have no conditions, so the last check is directly before them.
      check();
      removals.forEach(item -> change(item, this::remove));
      additions.forEach(item -> change(item, this::add));
    }
    writer.saveLedger();
    List<String> users = new ArrayList<>();
    for (var item : additions) {
      if (item instanceof User(var name)) {
        users.add(name);
      }
    }
    return users;
  }

  private void change(AccountItem item, Consumer<AccountItem> request) {
    try {
      request.accept(item);
    } catch (CopyFailed failed) {
      if (failed.is(EtcdError.USER_NOT_FOUND) || failed.is(EtcdError.ROLE_NOT_FOUND)) {
        writer.saveLedger();
        check();
      }
      throw new CopyFailed("cannot copy %s: %s".formatted(item.description(), failed.getMessage()));
    }
  }

  private void add(AccountItem item) {
    item.addTo(target);
    ledger.setAccount(item.id(), State.COPIED);
  }

  private void remove(AccountItem item) {
    try {
      item.removeFrom(target);
    } catch (CopyFailed rejected) {
      if (!item.isRoot() || !rejected.is(EtcdError.INVALID_AUTH_MANAGEMENT)) {
        throw rejected;
      }
      // Authentication is enabled at the target.
    }
    ledger.setAccount(item.id(), null);
  }

  /// The items to remove. A role stays while a user that only the target has needs it.
  private List<AccountItem> surplus(Set<AccountItem> present) {
    List<AccountItem> surplus = new ArrayList<>();
    Set<AccountItem> needed = new LinkedHashSet<>();
    for (var item : Sets.difference(present, wanted)) {
      if (isRecorded(item) || (wanted.contains(item.owner()) && !item.owner().isRoot())) {
        surplus.add(item);
      } else {
        needed.add(item.owner());
        if (item instanceof UserRole(_, var role)) {
          needed.add(new Role(role));
        }
      }
    }
    surplus.removeAll(needed);
    return surplus;
  }

  /// Reads the accounts of the target, and compares them with those that were last copied.
  boolean isEqual() {
    var present = read(target);
    check(present);
    return present.containsAll(wanted) && surplus(present).isEmpty();
  }

  boolean hasSourceChanged() {
    return !read(source).equals(wanted);
  }

  /// The items of a cluster, each after those that it depends on. A user or role that is deleted
  /// meanwhile is left out, and so is the use of a role that is added meanwhile.
  private static Set<AccountItem> read(ClusterClient cluster) {
    Set<AccountItem> items = new LinkedHashSet<>();
    var roles =
        cluster.call(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance());
    for (String name : roles.getRolesList()) {
      var request = AuthRoleGetRequest.newBuilder().setRole(name).build();
      var role = cluster.callUnless(EtcdError.ROLE_NOT_FOUND, AuthGrpc.getRoleGetMethod(), request);
      if (role != null) {
        items.add(new Role(name));
        if (!name.equals(AccountItem.ROOT)) {
          distinct(role.getPermList()).forEach(each -> items.add(new RolePermission(name, each)));
        }
      }
    }
    var users =
        cluster.call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance());
    for (String name : users.getUsersList()) {
      var request = AuthUserGetRequest.newBuilder().setName(name).build();
      var user = cluster.callUnless(EtcdError.USER_NOT_FOUND, AuthGrpc.getUserGetMethod(), request);
      if (user != null) {
        items.add(new User(name));
        user.getRolesList().stream()
            .filter(role -> role.equals(AccountItem.ROOT) || items.contains(new Role(role)))
            .forEach(role -> items.add(new UserRole(name, role)));
      }
    }
    return items;
  }

  /// etcd can list a range twice, and then allows what either permission allows.
  private static List<Permission> distinct(List<Permission> permissions) {
    Map<Permission, Permission.Type> types = new LinkedHashMap<>();
    for (var each : permissions) {
      types.merge(
          each.toBuilder().clearPermType().build(),
          each.getPermType(),
          (one, other) -> one == other ? one : Permission.Type.READWRITE);
    }
    return types.entrySet().stream()
        .map(range -> range.getKey().toBuilder().setPermType(range.getValue()).build())
        .toList();
  }
}
