package sampo.state.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.etcd.authpb.Permission;
import sampo.etcd.authpb.Role;
import sampo.etcd.authpb.User;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.raft.proposal.wire.Proposal;

final class RequestRulesTest {

  private static final ByteString KEY = ByteString.copyFromUtf8("a");

  private static AccessCheck ann() {
    var user = User.newBuilder().setName("ann").addRoles("writer").build();
    var permission = Permission.newBuilder().setPermType(Permission.Type.WRITE).setKey(KEY);
    var role = Role.newBuilder().setName("writer").addKeyPermission(permission).build();
    return new AccessCheck(
        AuthState.of(true, 5, List.of(user), List.of(role)), new Principal.Named("ann", 5));
  }

  // A lease may have very many keys, and a transaction very many puts.
  @Test
  void aTransactionChecksTheKeysOfALeaseOnce() {
    var txn = TxnRequest.newBuilder();
    for (int lease : new int[] {1, 1, 2, 1, 2}) {
      txn.addSuccess(
          RequestOp.newBuilder()
              .setRequestPut(PutRequest.newBuilder().setKey(KEY).setLease(lease)));
    }
    var asked = new ArrayList<Long>();
    RequestRules.check(
        ann(),
        Proposal.newBuilder().setTxn(txn).build(),
        lease -> {
          asked.add(lease);
          return from -> from.isEmpty() ? KEY : null;
        });
    assertThat(asked).containsExactly(1L, 2L);
  }

  /// A certificate can name somebody who is no user.
  @Test
  void anUnknownUserIsNamedToAdministratorsOnly() {
    var unknown = new AccessCheck(ann().state(), new Principal.Named("bob", 5));
    assertThatThrownBy(unknown::requireRoot)
        .hasMessageContaining("etcdserver: user name not found");
    assertThatThrownBy(() -> unknown.requireRead(KEY, ByteString.EMPTY))
        .hasMessageContaining("etcdserver: permission denied");
    assertThatThrownBy(ann()::requireRoot).hasMessageContaining("etcdserver: permission denied");
  }
}
