package sampo.etcd;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// All errors that a client of the v3 API can receive, with the status codes and texts that etcd
/// 3.7 sends.
///
/// Clients distinguish errors by the text alone, byte for byte: the Go client has a table of them,
/// and jetcd and Kubernetes search for parts of it. The code determines whether clients retry. Each
/// comment begins with etcd's own name of the error. The names `ErrGRPC...` are constants of its
/// package `api/v3rpc/rpctypes`. The other errors have no status code in etcd, so that clients
/// receive them as [Code#UNKNOWN] with the bare text.
///
/// The Lock and Election services return [Code#UNKNOWN] for every error, regardless of the code
/// here: in etcd they are clients of the server, and forward only the text.
public enum EtcdError {
  // Keys and values

  /// ErrGRPCEmptyKey: an empty key in Range, Put, DeleteRange, or in an operation or compare of
  /// Txn.
  KEY_NOT_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
  /// ErrGRPCKeyNotFound: a Put with ignore_value or ignore_lease for a key that does not exist; an
  /// empty operation in Txn.
  KEY_NOT_FOUND(Code.INVALID_ARGUMENT, "etcdserver: key not found"),
  /// ErrGRPCValueProvided: a Put with ignore_value and a value.
  VALUE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: value is provided"),
  /// ErrGRPCLeaseProvided: a Put with ignore_lease and a lease.
  LEASE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: lease is provided"),
  /// ErrGRPCTooManyOps: a Txn with more operations than the limit for each level.
  TOO_MANY_OPS(Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
  /// ErrGRPCDuplicateKey: a Txn that puts a key twice, or puts a key that it deletes.
  DUPLICATE_KEY(Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
  /// ErrGRPCInvalidClientAPIVersion: the metadata client-api-version is not UTF-8.
  INVALID_CLIENT_API_VERSION(Code.INVALID_ARGUMENT, "etcdserver: invalid client api version"),
  /// ErrGRPCInvalidSortOption: the number of the sort order or sort target is unknown.
  INVALID_SORT_OPTION(Code.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
  /// ErrGRPCCompacted: a read of a revision before the compacted one; a Compact at or before it.
  COMPACTED(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
  /// ErrGRPCFutureRev: a read or a Compact of a revision after the current one.
  FUTURE_REVISION(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
  /// ErrGRPCNoSpace: a write that adds data while the quota is exceeded or the NOSPACE alarm is on.
  NO_SPACE(Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
  /// ErrGRPCRequestTooLarge: a write whose log entry is larger than the limit.
  REQUEST_TOO_LARGE(Code.INVALID_ARGUMENT, "etcdserver: request is too large"),
  /// ErrGRPCRequestTooManyRequests: too many committed entries are not applied yet. etcd's table
  /// says ResourceExhausted, but the server sends UNKNOWN.
  TOO_MANY_REQUESTS(Code.UNKNOWN, "etcdserver: too many requests"),
  /// A transaction or deletion that reads too much at once (no constant in etcd).
  READS_TOO_MUCH(
      Code.RESOURCE_EXHAUSTED,
      "etcdserver: a transaction or deletion may read at most 32 MiB and 10,000,000 keys: compare"
          + " and return fewer keys, or omit prev_kv"),
  /// A deletion of more keys than a member beyond its memory limit can apply (no constant in etcd).
  DELETES_TOO_MUCH(
      Code.RESOURCE_EXHAUSTED,
      "etcdserver: the member has too little memory to delete so many keys at once: delete smaller"
          + " ranges, and compact after each"),
  /// A new key in a prefix that has run away, or has reached its quota (no constant in etcd).
  PREFIX_FULL(
      Code.RESOURCE_EXHAUSTED,
      "etcdserver: mvcc: database space exceeded for new keys with this prefix: delete some of its"
          + " keys; sampo doctor names the prefix"),
  /// A request for one more user, role, permission or alarm (no constant in etcd).
  TOO_MUCH_AUTH_OR_ALARMS(
      Code.RESOURCE_EXHAUSTED,
      "etcdserver: users and roles may take at most 16 MiB, and there may be at most 1,000 alarms"),
  /// A write that took effect, but whose ranges and previous values could not be read (no constant
  /// in etcd).
  RESPONSE_LOST(
      Code.INTERNAL, "etcdserver: the write took effect, but its response could not be created"),
  /// A write with the number of a writer that the members have forgotten (no constant in etcd).
  WRITE_FORGOTTEN(
      Code.FAILED_PRECONDITION,
      "etcdserver: the write had no effect, because its writer or its number is forgotten"),
  /// A write that no member could apply because of a bug (no constant in etcd).
  ENTRY_REFUSED(
      Code.INTERNAL,
      "etcdserver: the request could not be applied because of a bug, and had no effect; the"
          + " status of the members names it"),
  /// A RangeStream with a sort order other than ascending by key (no constant in etcd).
  RANGE_STREAM_SORTED(Code.UNIMPLEMENTED, "RangeStream does not support custom sort orders"),
  /// A RangeStream that filters by revisions (no constant in etcd).
  RANGE_STREAM_FILTERED(Code.UNIMPLEMENTED, "RangeStream does not support revision filters"),

  // Watches and leases

  /// ErrGRPCWatchCanceled: the client cancelled its watch stream.
  WATCH_CANCELED(Code.CANCELED, "etcdserver: watch canceled"),
  /// ErrGRPCLeaseNotFound: a LeaseRevoke, Put or Txn with an unknown lease.
  LEASE_NOT_FOUND(Code.NOT_FOUND, "etcdserver: requested lease not found"),
  /// ErrGRPCLeaseExist: a LeaseGrant with an id that is already in use.
  LEASE_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: lease already exists"),
  /// ErrGRPCLeaseTTLTooLarge: a LeaseGrant for more than 9,000,000,000 seconds.
  LEASE_TTL_TOO_LARGE(Code.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
  /// lease.ErrNotPrimary: a LeaseKeepAlive that reached a leader while it stepped down.
  NOT_PRIMARY_LESSOR(Code.UNKNOWN, "not a primary lessor"),

  // Membership

  /// ErrGRPCMemberExist: a MemberAdd with an id that is already in use.
  MEMBER_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: member ID already exist"),
  /// ErrGRPCPeerURLExist: a MemberAdd or MemberUpdate with a peer URL of another member.
  PEER_URL_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists"),
  /// ErrGRPCMemberNotEnoughStarted: a membership change that would leave too few started voters.
  /// etcd's table says FailedPrecondition, but the server sends UNKNOWN.
  MEMBER_NOT_ENOUGH_STARTED(
      Code.UNKNOWN, "etcdserver: re-configuration failed due to not enough started members"),
  /// ErrGRPCMemberBadURLs: a MemberAdd with invalid peer URLs.
  MEMBER_BAD_URLS(Code.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid"),
  /// ErrGRPCMemberNotFound: a change of a member that is unknown or has been removed.
  MEMBER_NOT_FOUND(Code.NOT_FOUND, "etcdserver: member not found"),
  /// ErrGRPCMemberNotLearner: a MemberPromote of a member that is a voter already.
  MEMBER_NOT_LEARNER(Code.FAILED_PRECONDITION, "etcdserver: can only promote a learner member"),
  /// ErrGRPCLearnerNotReady: a MemberPromote of a learner that has not caught up.
  LEARNER_NOT_READY(
      Code.FAILED_PRECONDITION,
      "etcdserver: can only promote a learner member which is in sync with leader"),
  /// ErrGRPCTooManyLearners: a MemberAdd of a learner when the limit of learners is reached.
  TOO_MANY_LEARNERS(Code.FAILED_PRECONDITION, "etcdserver: too many learner members in cluster"),
  /// ErrGRPCClusterIDMismatch: a member of another cluster requested a hash.
  CLUSTER_ID_MISMATCH(Code.FAILED_PRECONDITION, "etcdserver: cluster ID mismatch"),
  /// ErrGRPCUnhealthy: a membership change while this member is not connected to a quorum.
  UNHEALTHY(Code.UNAVAILABLE, "etcdserver: unhealthy cluster"),

  // Users and permissions

  /// ErrGRPCRootUserNotExist: an AuthEnable while the user root does not exist.
  ROOT_USER_NOT_EXIST(Code.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
  /// ErrGRPCRootRoleNotExist: an AuthEnable while the user root does not have the role root.
  ROOT_ROLE_NOT_EXIST(Code.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
  /// ErrGRPCUserAlreadyExist: a UserAdd with a name that is already in use.
  USER_ALREADY_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: user name already exists"),
  /// ErrGRPCUserEmpty: a UserAdd with an empty name; any request without credentials while auth is
  /// on.
  USER_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: user name is empty"),
  /// ErrGRPCUserNotFound: a request to administer a user that does not exist.
  USER_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: user name not found"),
  /// ErrGRPCRoleAlreadyExist: a RoleAdd with a name that is already in use.
  ROLE_ALREADY_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: role name already exists"),
  /// ErrGRPCRoleNotFound: a request to administer a role that does not exist.
  ROLE_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: role name not found"),
  /// ErrGRPCRoleEmpty: a RoleAdd with an empty name.
  ROLE_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: role name is empty"),
  /// ErrGRPCAuthFailed: an Authenticate with a wrong name or password.
  AUTH_FAILED(
      Code.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
  /// A stale login with a wrong name or password (no constant in etcd).
  STALE_AUTH_FAILED(
      Code.UNAVAILABLE,
      "etcdserver: authentication failed, invalid user ID or password; this member has no leader,"
          + " and may lack the latest passwords"),
  /// A stale login of a user who may not monitor (no constant in etcd).
  STALE_AUTH_DENIED(
      Code.UNAVAILABLE,
      "etcdserver: no leader: until this member has one, only users with the role root or the"
          + " permission sampo:monitor can log in"),
  /// ErrGRPCPermissionNotGiven: a RoleGrantPermission without a permission.
  PERMISSION_NOT_GIVEN(Code.INVALID_ARGUMENT, "etcdserver: permission not given"),
  /// ErrGRPCPermissionDenied: a request that the roles of the user do not allow.
  PERMISSION_DENIED(Code.PERMISSION_DENIED, "etcdserver: permission denied"),
  /// ErrGRPCRoleNotGranted: a UserRevokeRole of a role that the user does not have.
  ROLE_NOT_GRANTED(Code.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
  /// ErrGRPCPermissionNotGranted: a RoleRevokePermission of a permission that the role does not
  /// have.
  PERMISSION_NOT_GRANTED(
      Code.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
  /// ErrGRPCAuthNotEnabled: an Authenticate while auth is off. Clients then continue without a
  /// token.
  AUTH_NOT_ENABLED(Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
  /// ErrGRPCInvalidAuthToken: an unknown or expired token.
  INVALID_AUTH_TOKEN(Code.UNAUTHENTICATED, "etcdserver: invalid auth token"),
  /// ErrGRPCInvalidAuthMgmt: a change that would remove the user or role root while auth is on; an
  /// invalid key range in a permission.
  INVALID_AUTH_MANAGEMENT(Code.INVALID_ARGUMENT, "etcdserver: invalid auth management"),
  /// ErrGRPCAuthOldRevision: a token that is older than the last change of users or roles.
  AUTH_OLD_REVISION(Code.INVALID_ARGUMENT, "etcdserver: revision of auth store is old"),
  /// auth.ErrNoPasswordUser: an Authenticate with a password for a user that has none.
  NO_PASSWORD_USER(
      Code.UNKNOWN, "auth: authentication failed, password was given for no password user"),
  /// bcrypt.ErrPasswordTooLong of Go's x/crypto: a new password with more bytes than bcrypt reads.
  PASSWORD_TOO_LONG(Code.UNKNOWN, "bcrypt: password length exceeds 72 bytes"),
  /// auth.ErrVerifyOnly: an Authenticate on a member that has only the public key of tokens.
  AUTH_VERIFY_ONLY(Code.UNKNOWN, "auth: token signing attempted with verify-only key"),

  // The cluster's state

  /// ErrGRPCNoLeader: a request that requires a leader, while this member knows none.
  NO_LEADER(Code.UNAVAILABLE, "etcdserver: no leader"),
  /// ErrGRPCNotLeader: a MoveLeader that was sent to a member that is not the leader.
  NOT_LEADER(Code.FAILED_PRECONDITION, "etcdserver: not leader"),
  /// ErrGRPCLeaderChanged: a linearizable read, or a request about a lease, during which the leader
  /// changed.
  LEADER_CHANGED(Code.UNAVAILABLE, "etcdserver: leader changed"),
  /// ErrGRPCNotCapable: a request before the cluster has determined its version.
  NOT_CAPABLE(Code.FAILED_PRECONDITION, "etcdserver: not capable"),
  /// ErrGRPCStopped: a request while the server shuts down.
  STOPPED(Code.UNAVAILABLE, "etcdserver: server stopped"),
  /// ErrGRPCTimeout: a write or read that did not finish within the request timeout. The write may
  /// still be applied later.
  TIMEOUT(Code.UNAVAILABLE, "etcdserver: request timed out"),
  /// ErrGRPCTimeoutDueToLeaderFail: the same as TIMEOUT, for a request that began shortly before a
  /// new leader was elected.
  TIMEOUT_DUE_TO_LEADER_FAIL(
      Code.UNAVAILABLE, "etcdserver: request timed out, possibly due to previous leader failure"),
  /// ErrGRPCTimeoutDueToConnectionLost: the same as TIMEOUT, while this member was not connected to
  /// the leader or, as the leader, to a quorum.
  TIMEOUT_DUE_TO_CONNECTION_LOST(
      Code.UNAVAILABLE, "etcdserver: request timed out, possibly due to connection lost"),
  /// ErrGRPCTimeoutWaitAppliedIndex: a request about a lease, or a promotion, that waited too long
  /// until this member had applied the log.
  TIMEOUT_WAIT_APPLIED_INDEX(
      Code.UNAVAILABLE,
      "etcdserver: request timed out, waiting for the applied index took too long"),
  /// errors.ErrTimeoutLeaderTransfer: a MoveLeader that did not finish in time.
  TIMEOUT_LEADER_TRANSFER(
      Code.UNKNOWN, "etcdserver: request timed out, leader transfer took too long"),
  /// raft.ErrProposalDropped: a write that reached a leader while it transferred its leadership.
  PROPOSAL_DROPPED(Code.UNKNOWN, "raft proposal dropped"),
  /// ErrGRPCCorrupt: a write or a Compact while the CORRUPT alarm is on.
  CORRUPT(Code.DATA_LOSS, "etcdserver: corrupt cluster"),
  /// ErrGRPCNotSupportedForLearner: a request that learners do not serve.
  NOT_SUPPORTED_FOR_LEARNER(Code.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner"),
  /// ErrGRPCBadLeaderTransferee: a MoveLeader to a member that is not a voter.
  BAD_LEADER_TRANSFEREE(Code.FAILED_PRECONDITION, "etcdserver: bad leader transferee"),

  // Downgrades

  /// ErrGRPCWrongDowngradeVersionFormat: a Downgrade with an invalid version.
  WRONG_DOWNGRADE_VERSION_FORMAT(
      Code.INVALID_ARGUMENT, "etcdserver: wrong downgrade target version format"),
  /// ErrGRPCInvalidDowngradeTargetVersion: a Downgrade to a version other than the previous minor
  /// version.
  INVALID_DOWNGRADE_TARGET_VERSION(
      Code.INVALID_ARGUMENT, "etcdserver: invalid downgrade target version"),
  /// ErrGRPCClusterVersionUnavailable: a Downgrade before the cluster has determined its version.
  CLUSTER_VERSION_UNAVAILABLE(
      Code.FAILED_PRECONDITION, "etcdserver: cluster version not found during downgrade"),
  /// ErrGRPCDowngradeInProcess: a Downgrade while another one is in progress.
  DOWNGRADE_IN_PROCESS(
      Code.FAILED_PRECONDITION, "etcdserver: cluster has a downgrade job in progress"),
  /// ErrGRPCNoInflightDowngrade: a request to cancel a Downgrade while none is in progress.
  NO_INFLIGHT_DOWNGRADE(Code.FAILED_PRECONDITION, "etcdserver: no inflight downgrade job"),
  /// errors.ErrUnknownMethod: a Downgrade with an unknown action.
  UNKNOWN_METHOD(Code.UNKNOWN, "etcdserver: unknown method"),

  // The end of a call

  /// ErrGRPCCanceled: the server cancelled the request.
  CANCELED(Code.CANCELED, "etcdserver: request canceled"),
  /// ErrGRPCDeadlineExceeded: in etcd's table, but clients receive CONTEXT_DEADLINE_EXCEEDED
  /// instead.
  DEADLINE_EXCEEDED(Code.DEADLINE_EXCEEDED, "etcdserver: context deadline exceeded"),
  /// Go's context.Canceled: the client cancelled the request or disconnected.
  CONTEXT_CANCELED(Code.CANCELED, "context canceled"),
  /// Go's context.DeadlineExceeded: the request timed out before it was proposed.
  CONTEXT_DEADLINE_EXCEEDED(Code.DEADLINE_EXCEEDED, "context deadline exceeded"),

  // Lock and Election services

  /// concurrency.ErrSessionExpired: a Lock whose lease expired while it waited.
  SESSION_EXPIRED(Code.UNKNOWN, "mutex: session is expired"),
  /// concurrency.ErrElectionNotLeader: a Proclaim of a client that is no longer the leader.
  ELECTION_NOT_LEADER(Code.UNKNOWN, "election: not leader"),
  /// concurrency.ErrElectionNoLeader: a Leader request for an election without a leader.
  ELECTION_NO_LEADER(Code.UNKNOWN, "election: no leader"),
  /// v3election.ErrMissingLeaderKey: a Proclaim or Resign without a leader key.
  MISSING_LEADER_KEY(Code.UNKNOWN, "\"leader\" field must be provided");

  private static final Map<String, EtcdError> BY_TEXT =
      Stream.of(values())
          .collect(Collectors.toUnmodifiableMap(EtcdError::text, Function.identity()));

  private final Code code;
  private final String text;

  EtcdError(Code code, String text) {
    this.code = code;
    this.text = text;
  }

  /// The gRPC status code that the client receives.
  public Code code() {
    return code;
  }

  /// The complete text that the client receives, including its prefix.
  public String text() {
    return text;
  }

  /// Creates an exception with this error.
  public EtcdException exception() {
    return new EtcdException(this);
  }

  /// Returns the error that a received status description stands for; empty if etcd has no error
  /// with exactly this text.
  public static Optional<EtcdError> ofText(String text) {
    return Optional.ofNullable(BY_TEXT.get(text));
  }

  /// The text of the error in the `cancel_reason` of a watch, where etcd may put a whole status.
  public static String textOfCancelReason(String reason) {
    return reason.replaceFirst("(?s)^.*? desc = ", "");
  }
}
