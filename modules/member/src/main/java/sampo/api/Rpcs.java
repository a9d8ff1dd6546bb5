package sampo.api;

import static sampo.api.Rpc.Kind.CHUNKED;
import static sampo.api.Rpc.Kind.ENDLESS;
import static sampo.api.Rpc.Kind.FINITE;
import static sampo.monitoring.audit.AuditedRequest.about;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import sampo.etcd.etcdserverpb.AlarmRequest.AlarmAction;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.v3electionpb.ElectionGrpc;
import sampo.etcd.v3lockpb.LockGrpc;
import sampo.history.wire.HistoryGrpc;
import sampo.monitoring.audit.AuditedRequest;
import sampo.monitoring.insight.wire.ReportRequest;
import sampo.monitoring.insight.wire.ReportResponse;
import sampo.monitoring.insight.wire.ReportsGrpc;
import sampo.service.request.TxnKind;

/// The table of the API: one [Rpc] for each method of the proto files. gRPC, the JSON gateway, the
/// ask protocol and the web page serve a method as its row says.
///
/// Unless a row says otherwise, a method has no path in the gateway, learners reject it, a
/// withdrawn member sends its clients away, and the audit log does not record it. The paths are
/// those in the `google.api.http` options of etcd's proto files.
public final class Rpcs {

  private static final Map<String, Rpc<?, ?>> BY_NAME = new LinkedHashMap<>();

  static {
    kv();
    watchAndLease();
    locks();
    cluster();
    maintenance();
    history();
    users();
    roles();
  }

  private Rpcs() {}

  /// All rows but that of [#report].
  public static List<Rpc<?, ?>> all() {
    return List.copyOf(BY_NAME.values());
  }

  /// The row of a method.
  @SuppressWarnings("unchecked") // a row has the types of its method
  public static <Q extends Message, R extends Message> Rpc<Q, R> of(MethodDescriptor<Q, R> method) {
    return (Rpc<Q, R>) Objects.requireNonNull(BY_NAME.get(method.getFullMethodName()));
  }

  private static void kv() {
    chunked(KVGrpc.getRangeMethod(), s -> s.kv()::range)
        .at("kv/range")
        .servedByLearners(r -> r.getSerializable())
        .servedWhenWithdrawn(r -> r.getSerializable())
        .audited(AuditedRequest::of);
    stream(KVGrpc.getRangeStreamMethod(), FINITE, s -> s.kv()::rangeStream)
        .servedWhenWithdrawn(r -> r.getSerializable())
        .audited(AuditedRequest::of);
    unary(KVGrpc.getPutMethod(), s -> s.kv()::put)
        .at("kv/put")
        .audited(r -> AuditedRequest.put(r.getKey()));
    chunked(KVGrpc.getDeleteRangeMethod(), s -> s.kv()::deleteRange)
        .at("kv/deleterange")
        .audited(AuditedRequest::of);
    chunked(KVGrpc.getTxnMethod(), s -> s.kv()::txn)
        .at("kv/txn")
        .servedWhenWithdrawn(r -> TxnKind.of(r) == TxnKind.LOCAL_READ)
        .audited(AuditedRequest::of);
    unary(KVGrpc.getCompactMethod(), s -> s.kv()::compact)
        .at("kv/compaction")
        .audited(r -> about("revision " + r.getRevision()));
  }

  /// etcd 3.2 had the paths of leases below `kv`.
  private static void watchAndLease() {
    stream(WatchGrpc.getWatchMethod(), ENDLESS, s -> s.watches()::open)
        .at("watch")
        .audited(r -> r.hasCreateRequest() ? AuditedRequest.of(r.getCreateRequest()) : null);
    unary(LeaseGrpc.getLeaseGrantMethod(), s -> s.leases()::grant)
        .at("lease/grant")
        .audited(r -> about(hex(r.getID()), r.getTTL() + " s"));
    unary(LeaseGrpc.getLeaseRevokeMethod(), s -> s.leases()::revoke)
        .at("lease/revoke", "kv/lease/revoke")
        .audited(r -> about(hex(r.getID())));
    stream(LeaseGrpc.getLeaseKeepAliveMethod(), ENDLESS, s -> s.leases()::keepAlive)
        .at("lease/keepalive")
        .essential()
        .asRenewal();
    unary(LeaseGrpc.getLeaseTimeToLiveMethod(), s -> s.leases()::timeToLive)
        .at("lease/timetolive", "kv/lease/timetolive");
    unary(LeaseGrpc.getLeaseLeasesMethod(), s -> s.leases()::leases)
        .at("lease/leases", "kv/lease/leases");
  }

  private static void locks() {
    endless(LockGrpc.getLockMethod(), s -> s.locks()::lock)
        .at("lock/lock")
        .audited(r -> AuditedRequest.entering(r.getName(), r.getLease()));
    unary(LockGrpc.getUnlockMethod(), s -> s.locks()::unlock)
        .at("lock/unlock")
        .audited(r -> AuditedRequest.delete(r.getKey()));
    endless(ElectionGrpc.getCampaignMethod(), s -> s.elections()::campaign)
        .at("election/campaign")
        .audited(r -> AuditedRequest.entering(r.getName(), r.getLease()));
    unary(ElectionGrpc.getProclaimMethod(), s -> s.elections()::proclaim)
        .at("election/proclaim")
        .audited(r -> AuditedRequest.put(r.getLeader().getKey()));
    unary(ElectionGrpc.getLeaderMethod(), s -> s.elections()::leader)
        .at("election/leader")
        .audited(r -> AuditedRequest.readingQueue(r.getName()));
    stream(ElectionGrpc.getObserveMethod(), ENDLESS, s -> s.elections()::observe)
        .at("election/observe")
        .audited(r -> AuditedRequest.readingQueue(r.getName()));
    unary(ElectionGrpc.getResignMethod(), s -> s.elections()::resign)
        .at("election/resign")
        .audited(r -> AuditedRequest.delete(r.getLeader().getKey()));
  }

  private static void cluster() {
    unary(ClusterGrpc.getMemberListMethod(), s -> s.members()::list)
        .at("cluster/member/list")
        .essential()
        .servedWhenWithdrawn(r -> !r.getLinearizable());
    unary(ClusterGrpc.getMemberAddMethod(), s -> s.members()::add)
        .at("cluster/member/add")
        .audited(r -> about(String.join(",", r.getPeerURLsList())));
    unary(ClusterGrpc.getMemberRemoveMethod(), s -> s.members()::remove)
        .at("cluster/member/remove")
        .audited(r -> about(hex(r.getID())));
    unary(ClusterGrpc.getMemberUpdateMethod(), s -> s.members()::update)
        .at("cluster/member/update")
        .audited(r -> about(hex(r.getID()), String.join(",", r.getPeerURLsList())));
    unary(ClusterGrpc.getMemberPromoteMethod(), s -> s.members()::promote)
        .at("cluster/member/promote")
        .audited(r -> about(hex(r.getID())));
  }

  /// These methods are about the member that is called, so no other could serve them.
  private static void maintenance() {
    unary(MaintenanceGrpc.getStatusMethod(), s -> (_, caller) -> s.maintenance().status(caller))
        .at("maintenance/status")
        .essential()
        .servedByLearners(_ -> true)
        .servedWhenWithdrawn(_ -> true);
    unary(MaintenanceGrpc.getAlarmMethod(), s -> s.maintenance()::alarm)
        .at("maintenance/alarm")
        .servedWhenWithdrawn(_ -> true)
        .audited(r ->
            r.getAction() == AlarmAction.GET
                ? null
                : about(r.getAlarm().name(), r.getAction().name()));
    unary(MaintenanceGrpc.getDefragmentMethod(), s -> s.maintenance()::defragment)
        .at("maintenance/defragment")
        .servedWhenWithdrawn(_ -> true)
        .audited(_ -> about(""));
    unary(MaintenanceGrpc.getHashMethod(), s -> s.maintenance()::hash)
        .at("maintenance/hash")
        .servedWhenWithdrawn(_ -> true);
    unary(MaintenanceGrpc.getHashKVMethod(), s -> s.maintenance()::hashKv)
        .at("maintenance/hashkv")
        .servedWhenWithdrawn(_ -> true);
    stream(MaintenanceGrpc.getSnapshotMethod(), FINITE, s -> s.maintenance()::snapshot)
        .at("maintenance/snapshot")
        .servedByLearners(_ -> true)
        .servedWhenWithdrawn(_ -> true)
        .audited(_ -> AuditedRequest.readingAll());
    unary(MaintenanceGrpc.getMoveLeaderMethod(), s -> s.maintenance()::moveLeader)
        .at("maintenance/transfer-leadership")
        .servedWhenWithdrawn(_ -> true)
        .audited(r -> about(hex(r.getTargetID())));
    unary(MaintenanceGrpc.getDowngradeMethod(), s -> s.maintenance()::downgrade)
        .at("maintenance/downgrade")
        .servedWhenWithdrawn(_ -> true)
        .audited(r -> about(r.getVersion(), r.getAction().name()));
  }

  /// etcd does not have these methods.
  private static void history() {
    unary(HistoryGrpc.getFindRevisionMethod(), s -> s.history()::findRevision)
        .servedWhenWithdrawn(_ -> true);
    unary(HistoryGrpc.getTimeMarksMethod(), s -> s.history()::timeMarks)
        .servedWhenWithdrawn(_ -> true);
    unary(HistoryGrpc.getSaveBackupMethod(), s -> s.history()::saveBackup)
        .servedWhenWithdrawn(_ -> true)
        .audited(r -> r.getTicket() == 0 ? about("") : null);
  }

  /// The row of the reports, which a member serves only together with its web page. A call may wait
  /// for another member. Being endless, it is no load: `sampo top` would show its own polling.
  public static Rpc<?, ?> report(Interceptor.Method<ReportRequest, ReportResponse> reports) {
    return new Rpc.Unary<>(ReportsGrpc.getReportMethod(), ENDLESS, _ -> reports)
        .essential()
        .servedByLearners(_ -> true)
        .servedWhenWithdrawn(_ -> true);
  }

  private static void users() {
    unary(AuthGrpc.getAuthEnableMethod(), s -> s.auth()::enable)
        .at("auth/enable")
        .audited(_ -> about(""));
    unary(AuthGrpc.getAuthDisableMethod(), s -> s.auth()::disable)
        .at("auth/disable")
        .audited(_ -> about(""));
    unary(AuthGrpc.getAuthStatusMethod(), s -> s.auth()::status).at("auth/status");
    unary(AuthGrpc.getAuthenticateMethod(), s -> s.auth()::authenticate)
        .at("auth/authenticate")
        .essential()
        .servedByLearners(r -> r.getAllowStale())
        .servedWhenWithdrawn(r -> r.getAllowStale())
        .audited(r -> about(r.getName()));
    unary(AuthGrpc.getUserAddMethod(), s -> s.auth()::addUser)
        .at("auth/user/add")
        .audited(r -> about(r.getName()));
    unary(AuthGrpc.getUserGetMethod(), s -> s.auth()::getUser).at("auth/user/get");
    unary(AuthGrpc.getUserListMethod(), s -> s.auth()::listUsers).at("auth/user/list");
    unary(AuthGrpc.getUserDeleteMethod(), s -> s.auth()::deleteUser)
        .at("auth/user/delete")
        .audited(r -> about(r.getName()));
    unary(AuthGrpc.getUserChangePasswordMethod(), s -> s.auth()::changePassword)
        .at("auth/user/changepw")
        .audited(r -> about(r.getName()));
    unary(AuthGrpc.getUserGrantRoleMethod(), s -> s.auth()::grantRole)
        .at("auth/user/grant")
        .audited(r -> about(r.getUser(), r.getRole()));
    unary(AuthGrpc.getUserRevokeRoleMethod(), s -> s.auth()::revokeRole)
        .at("auth/user/revoke")
        .audited(r -> about(r.getName(), r.getRole()));
  }

  private static void roles() {
    unary(AuthGrpc.getRoleAddMethod(), s -> s.auth()::addRole)
        .at("auth/role/add")
        .audited(r -> about(r.getName()));
    unary(AuthGrpc.getRoleGetMethod(), s -> s.auth()::getRole).at("auth/role/get");
    unary(AuthGrpc.getRoleListMethod(), s -> s.auth()::listRoles).at("auth/role/list");
    unary(AuthGrpc.getRoleDeleteMethod(), s -> s.auth()::deleteRole)
        .at("auth/role/delete")
        .audited(r -> about(r.getRole()));
    unary(AuthGrpc.getRoleGrantPermissionMethod(), s -> s.auth()::grantPermission)
        .at("auth/role/grant")
        .audited(r -> about(r.getName(), AuditedRequest.text(r.getPerm())));
    unary(AuthGrpc.getRoleRevokePermissionMethod(), s -> s.auth()::revokePermission)
        .at("auth/role/revoke")
        .audited(r -> about(r.getRole(), AuditedRequest.text(r.getKey(), r.getRangeEnd())));
  }

  private static String hex(long id) {
    return Long.toHexString(id);
  }

  private static <Q extends Message, R extends Message> Rpc<Q, R> unary(
      MethodDescriptor<Q, R> method, Function<MemberServices, Interceptor.Method<Q, R>> service) {
    return add(new Rpc.Unary<>(method, FINITE, service));
  }

  private static <Q extends Message, R extends Message> Rpc<Q, R> chunked(
      MethodDescriptor<Q, R> method, Function<MemberServices, Interceptor.Method<Q, R>> service) {
    return add(new Rpc.Unary<>(method, CHUNKED, service));
  }

  private static <Q extends Message, R extends Message> Rpc<Q, R> endless(
      MethodDescriptor<Q, R> method, Function<MemberServices, Interceptor.Method<Q, R>> service) {
    return add(new Rpc.Unary<>(method, ENDLESS, service));
  }

  private static <Q extends Message, R extends Message> Rpc<Q, R> stream(
      MethodDescriptor<Q, R> method,
      Rpc.Kind kind,
      Function<MemberServices, Rpc.Opener<Q, R>> service) {
    return add(new Rpc.Streaming<>(method, kind, service));
  }

  private static <Q extends Message, R extends Message> Rpc<Q, R> add(Rpc<Q, R> row) {
    BY_NAME.put(row.method().getFullMethodName(), row);
    return row;
  }
}
