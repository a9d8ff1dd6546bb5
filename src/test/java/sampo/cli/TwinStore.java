package sampo.cli;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.cli.text.RawText;
import sampo.etcd.KeyRange;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthDisableRequest;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleDeleteRequest;
import sampo.etcd.etcdserverpb.AuthRoleGetRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthRoleListRequest;
import sampo.etcd.etcdserverpb.AuthStatusRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserDeleteRequest;
import sampo.etcd.etcdserverpb.AuthUserGetRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthUserListRequest;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseStatus;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.Nodes;
import sampo.tools.client.Login;

/// One of two [Nodes] that have the same IDs. While they get the same requests, their responses are
/// equal to the byte.
final class TwinStore implements AutoCloseable {

  /// Of the users `root` and `alice`.
  static final String PASSWORD = "pa$$ä:${w}";

  /// The password that examples and generated commands give to users.
  static final List<String> NEW_PASSWORDS = List.of("pw", "two words", "a:b", "@$$ö", "-x");

  static final List<Long> LEASES = List.of(0x10L, 0x694d81417acd4754L, -2L);
  static final int LEASE_SECONDS = 100_000;

  private static final ByteString ALL = KeyRange.ZERO_BYTE;

  private final int port = Ports.free();
  private final SampoNode node;
  private final ManagedChannel channel;
  private final KVGrpc.KVBlockingStub kv;
  private final LeaseGrpc.LeaseBlockingStub leases;
  private final AuthGrpc.AuthBlockingStub auth;

  /// @param peerUrl the URL that both advertise, and from which their IDs are derived
  TwinStore(Path directory, String peerUrl) throws InterruptedException {
    var flags =
        new MemberFlags("m", directory, port, Ports.free(), "m=" + peerUrl, List.of())
            .with("--initial-advertise-peer-urls=" + peerUrl, "--bcrypt-cost=4");
    node = Nodes.start(flags);
    node.whenReady().toCompletableFuture().join();
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .directExecutor()
            .intercept(new Login("root", PASSWORD))
            .build();
    kv = KVGrpc.newBlockingStub(channel);
    leases = LeaseGrpc.newBlockingStub(channel);
    auth = AuthGrpc.newBlockingStub(channel);
  }

  /// Fills in the port and the token of this member.
  Call addressed(Call call) {
    return call.map(word ->
        word.contains("{token}")
            ? word.replace("{token}", token("root", PASSWORD))
            : word.replace("{port}", Integer.toString(port)));
  }

  /// Replaces all content by a few keys, leases, users and roles.
  void reset(boolean withAuthentication) {
    var _ = auth.authDisable(AuthDisableRequest.getDefaultInstance());
    users().forEach(it -> auth.userDelete(AuthUserDeleteRequest.newBuilder().setName(it).build()));
    roles().forEach(it -> auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(it).build()));
    var _ = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build());
    leaseIds().forEach(this::revoke);
    for (long id : LEASES) {
      var _ =
          leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(LEASE_SECONDS).build());
    }
    int value = 9;
    for (String key : List.of("a", "a/1", "a/\uDCFF", "b", "--prefix", "ä", "a/1")) {
      var put = PutRequest.newBuilder().setKey(RawText.bytes(key));
      put.setValue(RawText.bytes("v" + value--)).setLease(value % 3 == 0 ? LEASES.getFirst() : 0);
      var _ = kv.put(put.build());
    }
    var _ = kv.compact(CompactionRequest.newBuilder().setRevision(revision() - 5).build());
    addUser("root", "root");
    addUser("alice", "reader");
    var read = Permission.newBuilder().setKey(RawText.bytes("a")).setRangeEnd(RawText.bytes("b"));
    var _ =
        auth.roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder().setName("reader").setPerm(read).build());
    if (withAuthentication) {
      var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }
  }

  private void addUser(String name, String role) {
    var _ =
        auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(PASSWORD).build());
    var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
    var _ =
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role).build());
  }

  /// The content of a store.
  ///
  /// @param rest the keys with their revisions, the leases, and the revision of users and roles
  record Content(long revision, boolean hasAuthentication, List<Object> rest) {}

  /// Reads the content. Leases that a command has granted have random IDs, so they count by their
  /// TTL, and are revoked.
  Content content() {
    var keys = kv.range(RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build());
    var status = auth.authStatus(AuthStatusRequest.getDefaultInstance());
    var rest = new ArrayList<Object>(List.of(keys, status));
    var granted = new ArrayList<String>();
    for (long id : leaseIds()) {
      if (LEASES.contains(id)) {
        rest.add(id);
      } else {
        var request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
        granted.add("TTL " + leases.leaseTimeToLive(request).getGrantedTTL());
        revoke(id);
      }
    }
    rest.addAll(granted);
    return new Content(keys.getHeader().getRevision(), status.getEnabled(), rest);
  }

  /// The users and the roles, and while authentication is enabled the passwords that work.
  List<Object> accounts(boolean withPasswords) {
    var all = new ArrayList<Object>();
    for (String user : users()) {
      all.add(user);
      all.add(auth.userGet(AuthUserGetRequest.newBuilder().setName(user).build()));
      if (withPasswords && !user.equals("root")) {
        all.add(NEW_PASSWORDS.stream().filter(it -> !token(user, it).isEmpty()).findFirst());
      }
    }
    for (String role : roles()) {
      all.add(role);
      all.add(auth.roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build()));
    }
    return all;
  }

  /// @return empty if the password is rejected
  private String token(String user, String password) {
    try {
      var request = AuthenticateRequest.newBuilder().setName(user).setPassword(password);
      return auth.authenticate(request.build()).getToken();
    } catch (StatusRuntimeException rejected) {
      return "";
    }
  }

  private long revision() {
    return kv.range(RangeRequest.newBuilder().setKey(ALL).build()).getHeader().getRevision();
  }

  private List<String> users() {
    return auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList();
  }

  private List<String> roles() {
    return auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList();
  }

  private List<Long> leaseIds() {
    var all = leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList();
    return all.stream().map(LeaseStatus::getID).sorted().toList();
  }

  private void revoke(long id) {
    var _ = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
  }

  @Override
  public void close() {
    channel.shutdownNow();
    node.close();
  }
}
