package sampo.state.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import sampo.etcd.EtcdError;
import sampo.etcd.authpb.Role;
import sampo.etcd.authpb.User;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.SimpleToken;
import sampo.state.auth.AccessCheck;
import sampo.state.auth.AuthChanges;
import sampo.state.auth.AuthState;
import sampo.state.auth.AuthStore;
import sampo.state.auth.LeaseKeys;
import sampo.state.auth.Principal;
import sampo.state.auth.RequestRules;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.Store;

/// Applies the proposals that change users and roles, and checks whether the user of any proposal
/// has the permission for it. Only the thread that applies proposals may use it.
///
/// The tables, their keys and their values are those of etcd's buckets.
public final class AuthMachine {

  private static final String TABLE = "auth";
  private static final String USERS = "authUsers";
  private static final String ROLES = "authRoles";
  private static final ByteString ENABLED = ByteString.copyFromUtf8("authEnabled");
  private static final ByteString REVISION = ByteString.copyFromUtf8("authRevision");

  /// The most memory of users and roles. They are always in memory, on all members.
  /// [EtcdError#TOO_MUCH_AUTH_OR_ALARMS] names it.
  private static final long MAX_BYTES = 16L << 20;

  private final AuthStore authStore;

  private AuthMachine(AuthStore authStore) {
    this.authStore = authStore;
  }

  /// Restores users and roles from the store.
  ///
  /// @param authStore receives the restored state, and every later change
  public static AuthMachine restore(Store store, AuthStore authStore) {
    boolean enabled = false;
    long revision = AuthState.FRESH.revision();
    for (Store.Row row : store.rows(TABLE)) {
      if (row.key().equals(ENABLED)) {
        enabled = row.value().byteAt(0) == 1;
      } else if (row.key().equals(REVISION)) {
        revision = row.value().asReadOnlyByteBuffer().getLong();
      }
    }
    authStore.replace(
        AuthState.of(
            enabled,
            revision,
            values(store, USERS, User.parser()),
            values(store, ROLES, Role.parser())));
    return new AuthMachine(authStore);
  }

  private static <T> List<T> values(Store store, String table, Parser<T> parser) {
    List<T> values = new ArrayList<>();
    for (Store.Row row : store.rows(table)) {
      try {
        values.add(parser.parseFrom(row.value()));
      } catch (InvalidProtocolBufferException damaged) {
        throw new IllegalStateException(
            "row %s of table %s is damaged".formatted(row.key().toStringUtf8(), table), damaged);
      }
    }
    return values;
  }

  /// Fails, as [sampo.state.auth.AccessCheck] does, if the user of a proposal does not have the
  /// permission for it, or has lost it since the proposal was made.
  ///
  /// @param leases the keys of leases, after the proposals applied so far
  void checkPermission(Proposal proposal, LeaseKeys leases) {
    AuthState state = authStore.state();
    if (state.enabled()) {
      RequestRules.check(new AccessCheck(state, principal(proposal)), proposal, leases);
    }
  }

  private static Principal principal(Proposal proposal) {
    long revision = proposal.getAuthRevision();
    if (!proposal.getUser().isEmpty()) {
      return new Principal.Named(proposal.getUser(), revision);
    }
    return revision == 0 ? Principal.Inside.INSIDE : Principal.Anonymous.ANONYMOUS;
  }

  /// Notifies listeners. To be called after the batch has been committed to the store.
  void committed() {
    authStore.committed();
  }

  /// Applies a proposal that concerns auth. Fails with the errors of [AuthChanges], and with
  /// TOO_MUCH_AUTH_OR_ALARMS.
  ///
  /// @return the header of the response, with the store revision
  ResponseHeader apply(Batch batch, Proposal proposal) {
    AuthState before = authStore.state();
    AuthState after = change(before, proposal);
    if (after != before) {
      long bytes = after.memory();
      if (bytes > MAX_BYTES && bytes > before.memory()) {
        throw EtcdError.TOO_MUCH_AUTH_OR_ALARMS.exception();
      }
      write(batch, before, after);
      batch.onAbandon(() -> authStore.replace(before));
      authStore.replace(after);
    }
    return ResponseHeader.newBuilder().setRevision(batch.revision()).build();
  }

  private AuthState change(AuthState before, Proposal proposal) {
    return switch (proposal.getRequestCase()) {
      case SIMPLE_TOKEN -> addToken(before, proposal.getSimpleToken());
      case AUTH_ENABLE -> AuthChanges.enable(before);
      case AUTH_DISABLE -> AuthChanges.disable(before);
      case USER_ADD -> AuthChanges.add(before, proposal.getUserAdd());
      case USER_DELETE -> AuthChanges.delete(before, proposal.getUserDelete());
      case USER_CHANGE_PASSWORD ->
          AuthChanges.changePassword(before, proposal.getUserChangePassword());
      case USER_GRANT_ROLE -> AuthChanges.grant(before, proposal.getUserGrantRole());
      case USER_REVOKE_ROLE -> AuthChanges.revoke(before, proposal.getUserRevokeRole());
      case ROLE_ADD -> AuthChanges.add(before, proposal.getRoleAdd());
      case ROLE_DELETE -> AuthChanges.delete(before, proposal.getRoleDelete());
      case ROLE_GRANT_PERMISSION -> AuthChanges.grant(before, proposal.getRoleGrantPermission());
      case ROLE_REVOKE_PERMISSION -> AuthChanges.revoke(before, proposal.getRoleRevokePermission());
      default -> throw new IllegalArgumentException("not of auth: " + proposal.getRequestCase());
    };
  }

  /// Stores a token for a user whose password a member has checked. Fails if users or roles have
  /// changed since; the member then checks the password again.
  private AuthState addToken(AuthState state, SimpleToken token) {
    if (!state.enabled()) {
      throw EtcdError.AUTH_NOT_ENABLED.exception();
    }
    if (token.getCheckedRevision() != state.revision()) {
      throw EtcdError.AUTH_OLD_REVISION.exception();
    }
    authStore.tokens().add(token.getDigest(), token.getUser());
    return state;
  }

  private static void write(Batch batch, AuthState before, AuthState after) {
    byte on = (byte) (after.enabled() ? 1 : 0);
    batch.putRow(TABLE, ENABLED, ByteString.copyFrom(new byte[] {on}));
    var revision = ByteBuffer.allocate(Long.BYTES).putLong(after.revision()).flip();
    batch.putRow(TABLE, REVISION, ByteString.copyFrom(revision));
    write(batch, USERS, after.usersChangedSince(before), after.users());
    write(batch, ROLES, after.rolesChangedSince(before), after.roles());
  }

  private static void write(
      Batch batch, String table, List<String> changed, Map<String, ? extends MessageLite> rows) {
    for (String name : changed) {
      MessageLite row = rows.get(name);
      if (row == null) {
        batch.deleteRow(table, ByteString.copyFromUtf8(name));
      } else {
        batch.putRow(table, ByteString.copyFromUtf8(name), row.toByteString());
      }
    }
  }
}
