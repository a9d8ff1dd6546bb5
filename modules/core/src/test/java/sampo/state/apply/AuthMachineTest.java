package sampo.state.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.authpb.Permission;
import sampo.etcd.authpb.Role;
import sampo.etcd.authpb.User;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Allocations;
import sampo.fixture.Defaults;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.auth.AuthState;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// Proposals are checked by the users and roles of the entries before them, and not only by those
/// that the member of the client knew.
final class AuthMachineTest {

  private static final long REVISION = 5;

  private final LeaseTable leases = new LeaseTable(LeaseListener.NONE);
  private final Store store = Store.open(new MemoryBackend(), Defaults.storeLimits(), leases);
  private final AuthStore auth = AuthStore.fresh();
  private final StateMachine machine =
      new StateMachine(
          leases,
          new AlarmMachine(),
          new MemberTable(),
          AuthMachine.restore(store, auth),
          WriterTable.of(store));

  /// The user `ann` may write the key `a`.
  @BeforeEach
  void turnAuthOn() {
    var user = User.newBuilder().setName("ann").addRoles("writer").build();
    var permission =
        Permission.newBuilder()
            .setPermType(Permission.Type.WRITE)
            .setKey(ByteString.copyFromUtf8("a"));
    var role = Role.newBuilder().setName("writer").addKeyPermission(permission).build();
    auth.replace(AuthState.of(true, REVISION, List.of(user), List.of(role)));
  }

  private Message apply(Proposal.Builder proposal) {
    var batch = store.begin();
    try {
      return machine.apply(batch, proposal.build());
    } finally {
      batch.commit(store.appliedIndex() + 1, 1);
    }
  }

  private void refuses(EtcdError error, Proposal.Builder proposal) {
    long before = store.view().revision();
    assertThatThrownBy(() -> apply(proposal))
        .isInstanceOfSatisfying(EtcdException.class, e -> assertThat(e.error()).isEqualTo(error));
    assertThat(store.view().revision()).isEqualTo(before);
  }

  /// A put for which the member of the client has checked the permission at an auth revision.
  private static Proposal.Builder put(String key, long authRevision) {
    return Proposal.newBuilder()
        .setUser("ann")
        .setAuthRevision(authRevision)
        .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)));
  }

  @Test
  void aWriteIsRefusedIfUsersOrRolesHaveChangedSinceItsCheck() {
    assertThat(apply(put("a", REVISION))).isNotNull();
    var change = Proposal.newBuilder().setRoleAdd(AuthRoleAddRequest.newBuilder().setName("other"));
    assertThat(apply(change)).isNotNull();
    refuses(EtcdError.AUTH_OLD_REVISION, put("a", REVISION));
    assertThat(apply(put("a", REVISION + 1))).isNotNull();
  }

  @Test
  void aWriteIsRefusedWithoutPermission() {
    refuses(EtcdError.PERMISSION_DENIED, put("b", REVISION));
    refuses(EtcdError.USER_EMPTY, put("a", REVISION).clearUser());
  }

  // Names may be as large as a request, and all members keep them in memory.
  @Test
  void usersAndRolesHaveBoundedMemory() {
    int bytes = 1 << 20;
    for (int i = 0; i < 15; i++) {
      assertThat(apply(user(i, bytes))).isNotNull();
    }
    refuses(EtcdError.TOO_MUCH_AUTH_OR_ALARMS, user(15, bytes));
    assertThat(apply(user(15, 10))).isNotNull();
  }

  private static Proposal.Builder user(int number, int bytes) {
    var name = number + "u".repeat(bytes);
    return Proposal.newBuilder().setUserAdd(AuthUserAddRequest.newBuilder().setName(name));
  }

  @Test
  void aChangeDoesNotCopyTheOtherUsers() {
    var users =
        IntStream.range(0, 20_000).mapToObj(i -> User.newBuilder().setName("n" + i).build());
    auth.replace(AuthState.of(true, REVISION, users.toList(), List.of()));
    apply(user(1, 1));
    assertThat(Allocations.of(() -> apply(user(2, 1)))).isLessThan(100_000);
  }

  /// A member that has restarted must reject the same changes as one that has not.
  @Test
  void afterEachChangeTheRowsRestoreTheSameStateAndMemory() {
    auth.replace(AuthState.FRESH);
    var random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      String user = "u" + random.nextInt(6);
      String role = "r" + random.nextInt(3);
      var change = Proposal.newBuilder();
      switch (random.nextInt(8)) {
        case 0, 1 -> change.getUserAddBuilder().setName(user);
        case 2 -> change.getUserDeleteBuilder().setName(user);
        case 3 -> change.getRoleAddBuilder().setName(role);
        case 4 -> change.getRoleDeleteBuilder().setRole(role);
        default -> change.getUserGrantRoleBuilder().setUser(user).setRole(role);
      }
      var _ = catchThrowableOfType(EtcdException.class, () -> apply(change));
      var restored = AuthStore.fresh();
      AuthMachine.restore(store, restored);
      assertThat(restored.state().users()).containsExactlyEntriesOf(auth.state().users());
      assertThat(restored.state().roles()).containsExactlyEntriesOf(auth.state().roles());
      assertThat(restored.state().memory()).isEqualTo(auth.state().memory());
    }
  }

  @Test
  void aPutDoesNotCheckEachKeyOfItsLease() {
    allow("k", "l");
    apply(Proposal.newBuilder().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(1).setTTL(9)));
    for (int i = 0; i < 5000; i++) {
      apply(leased("k" + i).clearUser().clearAuthRevision());
    }
    apply(leased("k"));
    assertThat(Allocations.of(() -> apply(leased("k")))).isLessThan(50_000);
  }

  @Test
  void aPutNeedsThePermissionForEachKeyOfItsLease() {
    allow("c", "e");
    allow("x", "\0");
    var permitted = List.of("a", "c", "dz", "x", "z");
    apply(Proposal.newBuilder().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(1).setTTL(9)));
    for (String other : List.of("\0", "a\0", "b", "e", "wz")) {
      permitted.forEach(key -> apply(leased(key)));
      apply(leased(other).clearUser().clearAuthRevision());
      refuses(EtcdError.PERMISSION_DENIED, leased("a"));
      apply(put(other, 0).clearUser());
    }
  }

  private void allow(String from, String to) {
    var grant = Proposal.newBuilder();
    grant
        .getRoleGrantPermissionBuilder()
        .setName("writer")
        .getPermBuilder()
        .setPermType(Permission.Type.WRITE)
        .setKey(ByteString.copyFromUtf8(from))
        .setRangeEnd(ByteString.copyFromUtf8(to));
    apply(grant);
  }

  private Proposal.Builder leased(String key) {
    var proposal = put(key, auth.state().revision());
    proposal.getPutBuilder().setLease(1);
    return proposal;
  }
}
