package sampo.service;

import com.google.protobuf.Message;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.authpb.Permission;
import sampo.etcd.authpb.Role;
import sampo.etcd.authpb.User;
import sampo.etcd.etcdserverpb.AuthDisableRequest;
import sampo.etcd.etcdserverpb.AuthDisableResponse;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthEnableResponse;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleAddResponse;
import sampo.etcd.etcdserverpb.AuthRoleDeleteRequest;
import sampo.etcd.etcdserverpb.AuthRoleDeleteResponse;
import sampo.etcd.etcdserverpb.AuthRoleGetRequest;
import sampo.etcd.etcdserverpb.AuthRoleGetResponse;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionResponse;
import sampo.etcd.etcdserverpb.AuthRoleListRequest;
import sampo.etcd.etcdserverpb.AuthRoleListResponse;
import sampo.etcd.etcdserverpb.AuthRoleRevokePermissionRequest;
import sampo.etcd.etcdserverpb.AuthRoleRevokePermissionResponse;
import sampo.etcd.etcdserverpb.AuthStatusRequest;
import sampo.etcd.etcdserverpb.AuthStatusResponse;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserAddResponse;
import sampo.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import sampo.etcd.etcdserverpb.AuthUserChangePasswordResponse;
import sampo.etcd.etcdserverpb.AuthUserDeleteRequest;
import sampo.etcd.etcdserverpb.AuthUserDeleteResponse;
import sampo.etcd.etcdserverpb.AuthUserGetRequest;
import sampo.etcd.etcdserverpb.AuthUserGetResponse;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleResponse;
import sampo.etcd.etcdserverpb.AuthUserListRequest;
import sampo.etcd.etcdserverpb.AuthUserListResponse;
import sampo.etcd.etcdserverpb.AuthUserRevokeRoleRequest;
import sampo.etcd.etcdserverpb.AuthUserRevokeRoleResponse;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.AuthenticateResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.raft.proposal.DeferredRead;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.SimpleToken;
import sampo.service.request.Caller;
import sampo.service.request.Headers;
import sampo.service.request.MemberContext;
import sampo.service.request.RaftRequests;
import sampo.state.auth.AccessCheck;
import sampo.state.auth.AuthState;
import sampo.state.auth.JwtTokens;
import sampo.state.auth.Passwords;
import sampo.state.auth.SimpleTokens;
import sampo.util.threads.Failures;

/// etcd's Auth service (https://etcd.io/docs/latest/op-guide/authentication/rbac/) without a
/// transport: turns auth on and off, exchanges passwords for tokens, and administers users, roles
/// and permissions.
///
/// While auth is on, administration needs the role root. All users may read their own user and
/// their own roles. Futures fail as proposals and reads do, and with the errors of
/// [sampo.state.auth.AuthChanges].
///
/// Authenticate runs these steps:
///
/// 1. Read the users as of a linearizable read.
/// 2. Compare the password with the user's bcrypt hash, on the threads of [Passwords].
/// 3. With JWT, sign a token that contains the auth revision of step 1. With simple tokens, propose
///    a new token together with that revision; each member accepts the token once it has applied
///    the entry.
/// 4. If users or roles changed after step 1, the proposal fails with AUTH_OLD_REVISION, and
///    everything is repeated.
///
/// A request with `allow_stale` does not wait for a leader: see [StaleLogins].
public final class Auth {

  /// How often Authenticate runs its steps at most.
  private static final int MAX_ATTEMPTS = 10;

  /// The permission of the role root, which is not stored.
  private static final Permission ROOT_PERMISSION =
      Permission.newBuilder()
          .setPermType(Permission.Type.READWRITE)
          .setRangeEnd(KeyRange.ZERO_BYTE)
          .build();

  private final MemberContext member;
  private final RaftRequests raftRequests;
  private final Passwords passwords;
  private final Headers headers;
  private final StaleLogins staleLogins;

  public Auth(MemberContext member, RaftRequests raftRequests, Passwords passwords) {
    this.member = member;
    this.raftRequests = raftRequests;
    this.passwords = passwords;
    this.headers = new Headers(member);
    this.staleLogins =
        new StaleLogins(
            member.permissions(),
            member::hasLeader,
            member.limits().electionTimeout(),
            headers::now);
  }

  /// Notes whether this member has a leader. Must be called several times a second, by one thread.
  ///
  /// @param nowNanos in [System#nanoTime] units
  public void tick(long nowNanos) {
    staleLogins.tick(nowNanos);
  }

  // -- auth as a whole

  /// Turns auth on: from now on every request needs the permissions of a user.
  public CompletableFuture<AuthEnableResponse> enable(AuthEnableRequest request, Caller caller) {
    return change(
        Proposal.newBuilder().setAuthEnable(request),
        caller,
        header -> AuthEnableResponse.newBuilder().setHeader(header).build());
  }

  /// Turns auth off: from now on every request is allowed. Needs the role root.
  public CompletableFuture<AuthDisableResponse> disable(AuthDisableRequest request, Caller caller) {
    return change(
        Proposal.newBuilder().setAuthDisable(request),
        caller,
        header -> AuthDisableResponse.newBuilder().setHeader(header).build());
  }

  /// Returns whether auth is on. Needs no user.
  public CompletableFuture<AuthStatusResponse> status(AuthStatusRequest request, Caller caller) {
    return raftRequests.read(
        new DeferredRead<>(
            () -> {
              var state = member.permissions().state();
              return AuthStatusResponse.newBuilder()
                  .setHeader(headers.now())
                  .setEnabled(state.enabled())
                  .setAuthRevision(state.revision())
                  .build();
            },
            caller.thread()));
  }

  /// Exchanges a password for a token.
  ///
  /// Fails with AUTH_NOT_ENABLED, AUTH_FAILED, NO_PASSWORD_USER, AUTH_VERIFY_ONLY or
  /// TOO_MANY_REQUESTS, or as proposals do.
  public CompletableFuture<AuthenticateResponse> authenticate(
      AuthenticateRequest request, Caller caller) {
    var ended = new AtomicBoolean();
    var flow = caller.flow(member.permissions());
    Function<@Nullable User, CompletableFuture<Boolean>> isRight =
        user -> passwords.isRight(user, request.getPassword(), flow, ended::get);
    var response =
        request.getAllowStale()
            ? staleLogins.login(
                request.getName(), isRight, () -> authenticate(request, isRight, MAX_ATTEMPTS))
            : authenticate(request, isRight, MAX_ATTEMPTS);
    var _ = response.whenComplete((_, _) -> ended.set(true));
    return response;
  }

  private CompletableFuture<AuthenticateResponse> authenticate(
      AuthenticateRequest request,
      Function<@Nullable User, CompletableFuture<Boolean>> isRight,
      int attempts) {
    return raftRequests
        .read(new DeferredRead<>(() -> member.permissions().state(), Runnable::run))
        .thenCompose(state -> authenticate(request, isRight, state))
        .exceptionallyCompose(failure ->
            attempts > 1 && isOutdated(failure)
                ? authenticate(request, isRight, attempts - 1)
                : CompletableFuture.failedFuture(Failures.cause(failure)));
  }

  private static boolean isOutdated(Throwable failure) {
    return Failures.cause(failure) instanceof EtcdException refused
        && refused.error() == EtcdError.AUTH_OLD_REVISION;
  }

  private CompletableFuture<AuthenticateResponse> authenticate(
      AuthenticateRequest request,
      Function<@Nullable User, CompletableFuture<Boolean>> isRight,
      AuthState state) {
    if (!state.enabled()) {
      throw EtcdError.AUTH_NOT_ENABLED.exception();
    }
    User user = state.users().get(request.getName());
    if (user != null && user.getOptions().getNoPassword()) {
      throw EtcdError.NO_PASSWORD_USER.exception();
    }
    return isRight.apply(user).thenCompose(right -> token(right ? user : null, state));
  }

  private CompletableFuture<AuthenticateResponse> token(@Nullable User user, AuthState state) {
    if (user == null) {
      throw EtcdError.AUTH_FAILED.exception();
    }
    return switch (member.permissions().tokens()) {
      case JwtTokens jwt ->
          CompletableFuture.completedFuture(
              AuthenticateResponse.newBuilder()
                  .setHeader(headers.now())
                  .setToken(jwt.sign(user.getName(), state.revision()))
                  .build());
      case SimpleTokens _ -> simpleToken(user, state);
    };
  }

  /// Proposes a new simple token. The token contains the index up to which this member has applied
  /// the log, which includes the proposal: a member that has applied less does not know it yet.
  private CompletableFuture<AuthenticateResponse> simpleToken(User user, AuthState state) {
    var letters = SimpleTokens.letters();
    var token =
        SimpleToken.newBuilder()
            .setUser(user.getName())
            .setDigest(SimpleTokens.digest(letters))
            .setCheckedRevision(state.revision());
    return raftRequests.propose(
        Proposal.newBuilder().setSimpleToken(token),
        applied ->
            AuthenticateResponse.newBuilder()
                .setHeader(headers.like(applied))
                .setToken(SimpleTokens.token(letters, member.views().get().appliedIndex()))
                .build());
  }

  // -- users

  /// Adds a user. The log gets only the hash of the password.
  public CompletableFuture<AuthUserAddResponse> addUser(AuthUserAddRequest request, Caller caller) {
    return withHash(
        !request.getOptions().getNoPassword(),
        request.getPassword(),
        caller,
        hash ->
            change(
                Proposal.newBuilder()
                    .setUserAdd(request.toBuilder().clearPassword().setHashedPassword(hash)),
                caller,
                header -> AuthUserAddResponse.newBuilder().setHeader(header).build()));
  }

  /// Changes the password of a user. The log gets only the hash of the password. As in etcd, a user
  /// cannot log in after a change to an empty password.
  public CompletableFuture<AuthUserChangePasswordResponse> changePassword(
      AuthUserChangePasswordRequest request, Caller caller) {
    return withHash(
        !request.getPassword().isEmpty(),
        request.getPassword(),
        caller,
        hash ->
            change(
                Proposal.newBuilder()
                    .setUserChangePassword(
                        request.toBuilder().clearPassword().setHashedPassword(hash)),
                caller,
                header -> AuthUserChangePasswordResponse.newBuilder().setHeader(header).build()));
  }

  /// Hashes a password if `needed`, and passes the hash, else an empty string, to `propose`. Since
  /// hashing is expensive, the permission is checked first.
  private <R> CompletableFuture<R> withHash(
      boolean needed,
      String password,
      Caller caller,
      Function<String, CompletableFuture<R>> propose) {
    return needed
        ? raftRequests.admit(
            caller,
            AccessCheck::requireRoot,
            _ -> passwords.hash(password, caller.flow(member.permissions())).thenCompose(propose))
        : propose.apply("");
  }

  public CompletableFuture<AuthUserDeleteResponse> deleteUser(
      AuthUserDeleteRequest request, Caller caller) {
    return change(
        Proposal.newBuilder().setUserDelete(request),
        caller,
        header -> AuthUserDeleteResponse.newBuilder().setHeader(header).build());
  }

  public CompletableFuture<AuthUserGrantRoleResponse> grantRole(
      AuthUserGrantRoleRequest request, Caller caller) {
    return change(
        Proposal.newBuilder().setUserGrantRole(request),
        caller,
        header -> AuthUserGrantRoleResponse.newBuilder().setHeader(header).build());
  }

  public CompletableFuture<AuthUserRevokeRoleResponse> revokeRole(
      AuthUserRevokeRoleRequest request, Caller caller) {
    return change(
        Proposal.newBuilder().setUserRevokeRole(request),
        caller,
        header -> AuthUserRevokeRoleResponse.newBuilder().setHeader(header).build());
  }

  /// Returns the roles of a user. Fails with USER_NOT_FOUND.
  public CompletableFuture<AuthUserGetResponse> getUser(AuthUserGetRequest request, Caller caller) {
    String name = request.getName();
    return read(
        caller,
        check -> check.requireSelf(name),
        state -> {
          User user = state.users().get(name);
          if (user == null) {
            throw EtcdError.USER_NOT_FOUND.exception();
          }
          return AuthUserGetResponse.newBuilder()
              .setHeader(headers.now())
              .addAllRoles(user.getRolesList())
              .build();
        });
  }

  /// Returns the names of all users.
  public CompletableFuture<AuthUserListResponse> listUsers(
      AuthUserListRequest request, Caller caller) {
    return read(
        caller,
        AccessCheck::requireRoot,
        state ->
            AuthUserListResponse.newBuilder()
                .setHeader(headers.now())
                .addAllUsers(state.users().keySet())
                .build());
  }

  // -- roles

  public CompletableFuture<AuthRoleAddResponse> addRole(AuthRoleAddRequest request, Caller caller) {
    return change(
        Proposal.newBuilder().setRoleAdd(request),
        caller,
        header -> AuthRoleAddResponse.newBuilder().setHeader(header).build());
  }

  public CompletableFuture<AuthRoleDeleteResponse> deleteRole(
      AuthRoleDeleteRequest request, Caller caller) {
    return change(
        Proposal.newBuilder().setRoleDelete(request),
        caller,
        header -> AuthRoleDeleteResponse.newBuilder().setHeader(header).build());
  }

  /// Grants a permission, in place of all that the role has for the same range ([#copies]).
  public CompletableFuture<AuthRoleGrantPermissionResponse> grantPermission(
      AuthRoleGrantPermissionRequest request, Caller caller) {
    var revoke =
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(request.getName())
            .setKey(request.getPerm().getKey())
            .setRangeEnd(request.getPerm().getRangeEnd())
            .build();
    var inside = Caller.inside(caller.thread());
    return change(
            Proposal.newBuilder().setRoleGrantPermission(request),
            caller,
            header -> AuthRoleGrantPermissionResponse.newBuilder().setHeader(header).build())
        .thenCompose(response ->
            copies(revoke) > 1
                ? revokeFirst(revoke, inside).thenCompose(_ -> grantPermission(request, inside))
                : CompletableFuture.completedFuture(response));
  }

  /// Revokes all permissions that the role has for exactly this range ([#copies]).
  public CompletableFuture<AuthRoleRevokePermissionResponse> revokePermission(
      AuthRoleRevokePermissionRequest request, Caller caller) {
    boolean hadDuplicates = copies(request) > 1;
    return revokeFirst(request, caller)
        .thenCompose(response ->
            hadDuplicates && copies(request) > 0
                ? revokePermission(request, Caller.inside(caller.thread()))
                : CompletableFuture.completedFuture(response));
  }

  /// How often a role lists a range. Only a role from a backup of etcd can list it more than once.
  /// A log entry changes just the first copy, and must do so in all releases; therefore the member
  /// of the caller proposes further entries for the others, once the first has been permitted.
  private long copies(AuthRoleRevokePermissionRequest range) {
    Role role = member.permissions().state().roles().get(range.getRole());
    return role == null
        ? 0
        : role.getKeyPermissionList().stream()
            .filter(one -> one.getKey().equals(range.getKey()))
            .filter(one -> one.getRangeEnd().equals(range.getRangeEnd()))
            .count();
  }

  private CompletableFuture<AuthRoleRevokePermissionResponse> revokeFirst(
      AuthRoleRevokePermissionRequest request, Caller caller) {
    return change(
        Proposal.newBuilder().setRoleRevokePermission(request),
        caller,
        header -> AuthRoleRevokePermissionResponse.newBuilder().setHeader(header).build());
  }

  /// Returns the permissions of a role. Fails with ROLE_NOT_FOUND.
  public CompletableFuture<AuthRoleGetResponse> getRole(AuthRoleGetRequest request, Caller caller) {
    String name = request.getRole();
    return read(
        caller,
        check -> check.requireRole(name),
        state -> {
          Role role = state.roles().get(name);
          if (role == null) {
            throw EtcdError.ROLE_NOT_FOUND.exception();
          }
          var response = AuthRoleGetResponse.newBuilder().setHeader(headers.now());
          return name.equals(AuthState.ROOT)
              ? response.addPerm(ROOT_PERMISSION).build()
              : response.addAllPerm(role.getKeyPermissionList()).build();
        });
  }

  /// Returns the names of all roles.
  public CompletableFuture<AuthRoleListResponse> listRoles(
      AuthRoleListRequest request, Caller caller) {
    return read(
        caller,
        AccessCheck::requireRoot,
        state ->
            AuthRoleListResponse.newBuilder()
                .setHeader(headers.now())
                .addAllRoles(state.roles().keySet())
                .build());
  }

  /// Proposes a change, whose response has nothing but a header.
  private <R extends Message> CompletableFuture<R> change(
      Proposal.Builder request, Caller caller, Function<ResponseHeader, R> response) {
    return raftRequests.propose(request, caller, applied -> response.apply(headers.like(applied)));
  }

  /// Makes a response from the users and roles as of a linearizable read, if `rule` allows it.
  private <R> CompletableFuture<R> read(
      Caller caller, Consumer<AccessCheck> rule, Function<AuthState, R> response) {
    var permissions = member.permissions();
    return raftRequests.read(
        new DeferredRead<>(
            () -> permissions.read(caller, rule, () -> response.apply(permissions.state())),
            caller.thread()));
  }
}
