package process;

import com.google.common.util.concurrent.Futures;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthDisableRequest;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthUserListRequest;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;

/// The keys and users that the tests of the web page prepare, and the reports that they wait for.
final class PageData {

  private PageData() {}

  static ByteString bytes(int... all) {
    var text = new StringBuilder();
    for (int one : all) {
      text.append((char) one);
    }
    return ByteString.copyFrom(text.toString(), StandardCharsets.ISO_8859_1);
  }

  static long put(Member member, ByteString key, String value) {
    return put(member, key, Bytes.of(value));
  }

  /// Returns the revision of the write.
  static long put(Member member, ByteString key, ByteString value) {
    var put = PutRequest.newBuilder().setKey(key).setValue(value).build();
    return member.kv(Member.TIMEOUT).put(put).getHeader().getRevision();
  }

  static ByteString value(Member member, ByteString key) {
    var range = RangeRequest.newBuilder().setKey(key).build();
    return member.kv(Member.TIMEOUT).range(range).getKvs(0).getValue();
  }

  /// Puts the keys `prefix0000`, `prefix0001` and so on, without values.
  static void fill(Member member, String prefix, int keys) {
    for (int from = 0; from < keys; from += 100) {
      var txn = TxnRequest.newBuilder();
      for (int i = from; i < Math.min(keys, from + 100); i++) {
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(Bytes.of(prefix + "%04d".formatted(i)));
      }
      var _ = member.kv(Member.TIMEOUT).txn(txn.build());
    }
  }

  /// Waits for a report of a member, which is faster than the polling of the page.
  ///
  /// @param token empty while authentication is off
  static void awaitReport(Member member, String name, String token, Predicate<JsonObject> isReady) {
    var request =
        HttpRequest.newBuilder(
            URI.create("http://" + member.endpoint() + "/dashboard/api/" + name));
    if (!token.isEmpty()) {
      request.header("Authorization", token);
    }
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      Awaitility.await(name)
          .atMost(Member.TIMEOUT.multipliedBy(4))
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(200))
          .until(
              () ->
                  JsonParser.parseString(http.send(request.build(), BodyHandlers.ofString()).body())
                      .getAsJsonObject(),
              isReady);
    }
  }

  /// Waits until a member of three has points of the history of both others.
  static void awaitCopies(Member member) {
    awaitReport(
        member,
        "copies",
        "",
        all ->
            all.asMap().values().stream().filter(runs -> !runs.getAsJsonArray().isEmpty()).count()
                == 2);
  }

  /// Returns when the watcher exists.
  static Object watch(Channel channel, String key) throws Exception {
    var call = WatchGrpc.newBlockingV2Stub(channel).watch();
    var create = WatchCreateRequest.newBuilder().setKey(Bytes.of(key));
    call.write(WatchRequest.newBuilder().setCreateRequest(create).build());
    return call.read();
  }

  /// Authentication, from its creation until it is closed. The password of each user is its name.
  ///
  /// - `root`
  /// - `ann` reads `ann/` and a part of `shelf/row/`
  /// - `bob` reads `ann/`, and reads and writes `bob/`
  /// - `<i>mon` is a monitor
  static final class Users implements AutoCloseable {

    private final Cluster cluster;

    Users(Cluster cluster) {
      this.cluster = cluster;
      var auth = AuthGrpc.newBlockingStub(cluster.awaitLeader().channel());
      if (auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersCount() == 0) {
        add(auth, "root");
        add(auth, "ann", read("ann/", "ann0"), read("shelf/row/m", "shelf/row/p"));
        add(
            auth,
            "bob",
            read("ann/", "ann0"),
            read("bob/", "bob0").setPermType(Permission.Type.READWRITE));
        add(auth, "<i>mon", read("sampo:monitor", ""));
      }
      var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
      awaitEverywhere(true);
    }

    private static Permission.Builder read(String key, String end) {
      return Permission.newBuilder().setKey(Bytes.of(key)).setRangeEnd(Bytes.of(end));
    }

    /// Adds a user and a role of the same name.
    private static void add(
        AuthGrpc.AuthBlockingStub auth, String name, Permission.Builder... grants) {
      var _ = auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
      var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
      for (var grant : grants) {
        var _ =
            auth.roleGrantPermission(
                AuthRoleGrantPermissionRequest.newBuilder().setName(name).setPerm(grant).build());
      }
      var _ =
          auth.userGrantRole(
              AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }

    String token(Member member, String name) {
      var login = AuthenticateRequest.newBuilder().setName(name).setPassword(name).build();
      return AuthGrpc.newBlockingStub(member.channel()).authenticate(login).getToken();
    }

    /// A channel whose calls have the token of a user.
    Channel as(Member member, String name) {
      var headers = new Metadata();
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token(member, name));
      return ClientInterceptors.intercept(
          member.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /// Lets root wait for the thread that hashes passwords, of which the member must have one. All
    /// passwords but one wait for as long as there are any, and more are sent until the member has
    /// sampled its queue.
    void delayRoot(Member member) {
      var root = AuthGrpc.newFutureStub(as(member, "root"));
      var again = AuthUserAddRequest.newBuilder().setName("root").setPassword("any").build();
      Runnable saturate =
          () ->
              Futures.getUnchecked(
                  Futures.successfulAsList(
                      Stream.generate(() -> root.userAdd(again)).limit(40).toList()));
      awaitReport(
          member,
          "load",
          token(member, "root"),
          load -> {
            boolean isListed =
                load.toString().contains("\"user\":\"root\",\"queue\":\"passwords\"");
            if (!isListed) {
              saturate.run();
            }
            return isListed;
          });
    }

    private void awaitEverywhere(boolean isOn) {
      cluster
          .members()
          .forEach(member ->
              awaitReport(member, "session", "", session -> session.has("error") == isOn));
    }

    /// Retries, because an election may follow an outage, and a response may be lost in it.
    @Override
    public void close() {
      Awaitility.await().pollDelay(Duration.ZERO).until(this::disable);
      awaitEverywhere(false);
    }

    private boolean disable() {
      try {
        return AuthGrpc.newBlockingStub(as(cluster.member(0), "root"))
            .authDisable(AuthDisableRequest.getDefaultInstance())
            .hasHeader();
      } catch (StatusRuntimeException failure) {
        return String.valueOf(failure.getMessage()).contains("authentication is not enabled");
      }
    }
  }
}
