package sampo.tools.copy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import process.fixture.Bytes;
import sampo.etcd.KeyRange;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleDeleteRequest;
import sampo.etcd.etcdserverpb.AuthRoleGetRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthRoleListRequest;
import sampo.etcd.etcdserverpb.AuthRoleRevokePermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserDeleteRequest;
import sampo.etcd.etcdserverpb.AuthUserGetRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthUserListRequest;
import sampo.etcd.etcdserverpb.AuthUserRevokeRoleRequest;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseStatus;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fixture.Nodes;

/// A client of [Nodes] or of etcd that fills and compares stores in the tests of the import. It
/// shares no code with the import.
final class TestCluster implements AutoCloseable {

  /// Everything that "equal" is about, without the import's marker.
  ///
  /// @param keys the value and lease of each key
  /// @param leases the granted TTL and the keys of each lease
  record State(Map<String, String> keys, Map<Long, String> leases, Set<String> accounts) {}

  private static final ByteString ALL = KeyRange.ZERO_BYTE;

  final String endpoint;
  final KVGrpc.KVBlockingStub kv;
  final AuthGrpc.AuthBlockingStub auth;
  private final LeaseGrpc.LeaseBlockingStub lease;
  private final ManagedChannel channel;
  private final Runnable stop;

  TestCluster(String endpoint) {
    this(endpoint, () -> {});
  }

  private TestCluster(String endpoint, Runnable stop) {
    this.endpoint = endpoint;
    this.stop = stop;
    channel =
        NettyChannelBuilder.forTarget(endpoint)
            .usePlaintext()
            .maxInboundMessageSize(64 << 20)
            .build();
    kv = KVGrpc.newBlockingStub(channel);
    auth = AuthGrpc.newBlockingStub(channel);
    lease = LeaseGrpc.newBlockingStub(channel);
  }

  /// Starts a member of Sampo in this JVM.
  static TestCluster start(String... more) throws IOException, InterruptedException {
    var member = new Nodes();
    member.startCluster(1, more);
    return new TestCluster("127.0.0.1:" + member.flags(0).clientPort(), member::close);
  }

  void clear() {
    var _ = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build());
    leaseIds().forEach(this::revoke);
    users().forEach(this::deleteUser);
    roles().forEach(this::deleteRole);
  }

  void put(String key, String value) {
    put(key, value, 0);
  }

  void put(String key, String value, long id) {
    var _ = kv.put(putRequest(key, value).setLease(id).build());
  }

  void putAll(Stream<String> keys, String value) {
    keys.map(key -> RequestOp.newBuilder().setRequestPut(putRequest(key, value)).build())
        .gather(Gatherers.windowFixed(128))
        .forEach(puts -> {
          var _ = kv.txn(TxnRequest.newBuilder().addAllSuccess(puts).build());
        });
  }

  private static PutRequest.Builder putRequest(String key, String value) {
    return PutRequest.newBuilder().setKey(Bytes.of(key)).setValue(Bytes.of(value));
  }

  /// @return whether there was such a key
  boolean delete(String key) {
    return deleteRange(key, "") > 0;
  }

  long deleteRange(String from, String end) {
    var request = DeleteRangeRequest.newBuilder().setKey(Bytes.of(from)).setRangeEnd(Bytes.of(end));
    return kv.deleteRange(request.build()).getDeleted();
  }

  long revision() {
    return kv.range(RangeRequest.newBuilder().setKey(ALL).build()).getHeader().getRevision();
  }

  void compact() {
    var _ = kv.compact(CompactionRequest.newBuilder().setRevision(revision()).build());
  }

  void grant(long id, long ttl) {
    var _ = lease.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
  }

  void revoke(long id) {
    var _ = lease.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
  }

  LeaseTimeToLiveResponse timeToLive(long id) {
    return lease.leaseTimeToLive(
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
  }

  List<Long> leaseIds() {
    return lease.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
        .map(LeaseStatus::getID)
        .toList();
  }

  void addUser(String name) {
    var _ = auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword("pw").build());
  }

  void deleteUser(String name) {
    var _ = auth.userDelete(AuthUserDeleteRequest.newBuilder().setName(name).build());
  }

  void addRole(String name) {
    var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
  }

  void deleteRole(String name) {
    var _ = auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(name).build());
  }

  void grantRole(String user, String role) {
    var _ =
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
  }

  void revokeRole(String user, String role) {
    var _ =
        auth.userRevokeRole(
            AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build());
  }

  void grantPermission(String role, String key, Permission.Type type) {
    var permission = Permission.newBuilder().setKey(Bytes.of(key)).setPermType(type);
    var _ =
        auth.roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission).build());
  }

  void revokePermission(String role, String key) {
    var request = AuthRoleRevokePermissionRequest.newBuilder().setRole(role).setKey(Bytes.of(key));
    var _ = auth.roleRevokePermission(request.build());
  }

  List<String> users() {
    return auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList();
  }

  List<String> roles() {
    return auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList();
  }

  State state() {
    return new State(keys(), leases(), accounts());
  }

  /// The value of each key, followed by `@` and its lease if it has one.
  Map<String, String> keys() {
    Map<String, String> keys = new TreeMap<>();
    var all = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
    for (var each : kv.range(all).getKvsList()) {
      String suffix = each.getLease() == 0 ? "" : "@" + each.getLease();
      keys.put(each.getKey().toStringUtf8(), each.getValue().toStringUtf8() + suffix);
    }
    keys.keySet().removeIf(key -> key.startsWith("sampo-import"));
    return keys;
  }

  /// The keys with leases, oldest first. Those that one revision has created are one element.
  List<String> queue() {
    Map<Long, String> keys = new TreeMap<>();
    var all = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
    for (var each : kv.range(all).getKvsList()) {
      if (each.getLease() != 0 && !ImportMarker.isReserved(each.getKey())) {
        keys.merge(each.getCreateRevision(), each.getKey().toStringUtf8(), (a, b) -> a + " " + b);
      }
    }
    return List.copyOf(keys.values());
  }

  Map<Long, String> leases() {
    Map<Long, String> leases = new TreeMap<>();
    for (long id : leaseIds()) {
      var found = timeToLive(id);
      var keys = found.getKeysList().stream().map(ByteString::toStringUtf8).sorted().toList();
      if (!keys.contains("sampo-import")) {
        leases.put(id, found.getGrantedTTL() + " " + keys);
      }
    }
    return leases;
  }

  Set<String> accounts() {
    Set<String> accounts = new TreeSet<>();
    for (String user : users()) {
      accounts.add("user " + user);
      auth.userGet(AuthUserGetRequest.newBuilder().setName(user).build())
          .getRolesList()
          .forEach(role -> accounts.add(user + " has " + role));
    }
    for (String role : roles()) {
      accounts.add("role " + role);
      auth.roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build())
          .getPermList()
          .forEach(p ->
              accounts.add(
                  "%s may %s %s%s"
                      .formatted(
                          role,
                          p.getPermType(),
                          p.getKey().toStringUtf8(),
                          p.getRangeEnd().toStringUtf8())));
    }
    return accounts;
  }

  @Override
  public void close() {
    channel.shutdownNow();
    stop.run();
  }
}
