package compatibility;

import static java.util.stream.Collectors.joining;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import sampo.config.ApplicationConf;
import sampo.datadir.StoreFiles;
import sampo.datadir.StoredAges;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleGetRequest;
import sampo.etcd.etcdserverpb.AuthRoleListRequest;
import sampo.etcd.etcdserverpb.AuthStatusRequest;
import sampo.etcd.etcdserverpb.AuthUserGetRequest;
import sampo.etcd.etcdserverpb.AuthUserListRequest;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.fixture.Defaults;
import sampo.service.space.Expiries;
import sampo.state.mvcc.Store;

/// Everything that a member holds, as lines of text, read through etcd's API: the keys at each
/// revision, and the leases, users, roles, members and alarms.
final class Contents {

  /// The password of each user that has one.
  static final String PASSWORD = "sësame";

  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final Channel member;
  private final List<String> lines = new ArrayList<>();

  private Contents(Channel member) {
    this.member = member;
  }

  /// Reads a member. If it wants tokens, it is read as root.
  static List<String> of(Channel member) {
    var contents = new Contents(authenticated(member));
    contents.addRevisions();
    contents.addLeases();
    contents.addUsers();
    contents.addMembers();
    return contents.lines;
  }

  /// The expiry of the revisions in the data directory of a stopped member: see [Expiries].
  static List<String> expiries(Path data) {
    try (var backend = new StoreFiles(data.resolve("member/store")).open(ApplicationConf.load())) {
      var view = Store.open(backend, Defaults.storeLimits()).view();
      return Expiries.of(new StoredAges(data.resolve("member")), view);
    }
  }

  private static Channel authenticated(Channel member) {
    if (!AuthGrpc.newBlockingStub(member)
        .authStatus(AuthStatusRequest.getDefaultInstance())
        .getEnabled()) {
      return member;
    }
    var headers = new Metadata();
    headers.put(TOKEN, token(member, "root"));
    return ClientInterceptors.intercept(member, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static String token(Channel member, String user) {
    var login = AuthenticateRequest.newBuilder().setName(user).setPassword(PASSWORD).build();
    return AuthGrpc.newBlockingStub(member).authenticate(login).getToken();
  }

  /// Each readable revision with the keys that differ from the revision before.
  private void addRevisions() {
    long last = keysAt(0).revision();
    var before = new TreeMap<String, String>();
    for (long revision = 1; revision <= last; revision++) {
      var now = new TreeMap<String, String>();
      try {
        keysAt(revision).keys().forEach(kv -> now.put(text(kv.getKey()), text(kv)));
      } catch (StatusRuntimeException refused) {
        if (refused.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
          throw refused;
        }
        lines.add("revision %d is compacted".formatted(revision));
        continue;
      }
      lines.add("revision " + revision);
      before.keySet().stream()
          .filter(key -> !now.containsKey(key))
          .forEach(key -> lines.add("  - " + key));
      now.forEach((key, value) -> {
        if (!value.equals(before.get(key))) {
          lines.add("  + %s = %s".formatted(key, value));
        }
      });
      before.clear();
      before.putAll(now);
    }
  }

  private record Keys(long revision, List<KeyValue> keys) {}

  private Keys keysAt(long revision) {
    var request = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setRevision(revision);
    var response = KVGrpc.newBlockingStub(member).range(request.build());
    return new Keys(response.getHeader().getRevision(), response.getKvsList());
  }

  private void addLeases() {
    var leases = LeaseGrpc.newBlockingStub(member);
    leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
        .map(lease -> LeaseTimeToLiveRequest.newBuilder().setID(lease.getID()).setKeys(true))
        .map(request -> leases.leaseTimeToLive(request.build()))
        .map(lease ->
            "lease %d of %d s: %s"
                .formatted(lease.getID(), lease.getGrantedTTL(), texts(lease.getKeysList())))
        .sorted()
        .forEach(lines::add);
  }

  private void addUsers() {
    var auth = AuthGrpc.newBlockingStub(member);
    var status = auth.authStatus(AuthStatusRequest.getDefaultInstance());
    lines.add(
        "authentication %s, revision %d"
            .formatted(status.getEnabled() ? "on" : "off", status.getAuthRevision()));
    for (var user : auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
      var roles = auth.userGet(AuthUserGetRequest.newBuilder().setName(user).build());
      lines.add(
          "user %s: roles %s, %s"
              .formatted(
                  user,
                  roles.getRolesList(),
                  canLogIn(user) ? "has the password" : "cannot log in"));
    }
    for (var role : auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
      var rights = auth.roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build());
      lines.add(
          "role %s: %s"
              .formatted(
                  role, rights.getPermList().stream().map(Contents::text).collect(joining(", "))));
    }
  }

  private boolean canLogIn(String user) {
    try {
      return !token(member, user).isEmpty();
    } catch (StatusRuntimeException refused) {
      return false;
    }
  }

  private void addMembers() {
    var members = ClusterGrpc.newBlockingStub(member);
    members.memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
        .map(each ->
            "member %s %s at %s%s"
                .formatted(
                    Long.toHexString(each.getID()),
                    each.getName(),
                    each.getPeerURLsList(),
                    each.getIsLearner() ? ", a learner" : ""))
        .sorted()
        .forEach(lines::add);
    MaintenanceGrpc.newBlockingStub(member)
        .alarm(AlarmRequest.getDefaultInstance())
        .getAlarmsList()
        .forEach(
            alarm -> lines.add("alarm %s of %x".formatted(alarm.getAlarm(), alarm.getMemberID())));
  }

  private static String text(ByteString bytes) {
    return '"' + TextFormat.escapeBytes(bytes) + '"';
  }

  private static String texts(List<ByteString> keys) {
    return keys.stream().map(Contents::text).sorted().toList().toString();
  }

  private static String text(KeyValue kv) {
    return "%s (created %d, modified %d, version %d, lease %d)"
        .formatted(
            kv.getValue().size() <= 40 ? text(kv.getValue()) : digest(kv.getValue()),
            kv.getCreateRevision(),
            kv.getModRevision(),
            kv.getVersion(),
            kv.getLease());
  }

  private static String digest(ByteString value) {
    var crc = new CRC32();
    crc.update(value.asReadOnlyByteBuffer());
    return "%d bytes with CRC-32 %x".formatted(value.size(), crc.getValue());
  }

  private static String text(Permission right) {
    return Stream.of(right.getKey(), right.getRangeEnd())
        .map(Contents::text)
        .collect(joining(" to ", right.getPermType() + " ", ""));
  }
}
