package sampo.api.dashboard;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import process.fixture.TroubledMember;
import sampo.api.http.TestHttpClient;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleDeleteRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.TxnRequest;

/// The page tells a user all about the keys that the user may read, and nothing about others. Each
/// seed generates keys and permissions; `-Dpermissions.seeds=N` runs more of them.
///
/// Keys are strings in ISO 8859-1 here, which sort as their bytes do.
final class KeyPermissionsTest {

  private static final String BYTES = "\0//abÿ";
  private static final String NO_END = "\0";

  @RegisterExtension static final TroubledMember member = new TroubledMember();

  private static final NavigableSet<String> keys = new TreeSet<>();
  private static ManagedChannel channel;
  private static TestHttpClient http;
  private static AuthGrpc.AuthBlockingStub auth;
  private static KVGrpc.KVBlockingStub kv;
  private static String token;

  /// @param end empty for a single key
  private record Grant(String key, String end, Permission.Type type) {

    boolean reads(String other) {
      return type != Permission.Type.WRITE
          && (end.isEmpty()
              ? other.equals(key)
              : other.compareTo(key) >= 0 && (end.equals(NO_END) || other.compareTo(end) < 0));
    }
  }

  @BeforeAll
  static void enableAuthentication() {
    channel = ManagedChannelBuilder.forTarget(member.endpoint()).usePlaintext().build();
    http = new TestHttpClient(Integer.parseInt(member.endpoint().replaceFirst(".*:", "")));
    auth = AuthGrpc.newBlockingStub(channel);
    for (var name : List.of("root", "ann")) {
      var _ = auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
      addRole(name);
    }
    var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    token = login("ann");
    var headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), login("root"));
    var root = MetadataUtils.newAttachHeadersInterceptor(headers);
    auth = auth.withInterceptors(root);
    kv = KVGrpc.newBlockingStub(channel).withInterceptors(root);
  }

  @AfterAll
  static void close() {
    http.close();
    channel.shutdownNow();
  }

  private static void addRole(String name) {
    var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
    var _ =
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
  }

  private static String login(String name) {
    var request = AuthenticateRequest.newBuilder().setName(name).setPassword(name).build();
    return auth.authenticate(request).getToken();
  }

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("permissions.seeds", 12));
  }

  @Test
  void theReportsThatNameKeysAreForRoot() {
    for (var report :
        List.of("load", "history", "recent", "copies", "counts", "health", "watchers", "users")) {
      assertThat(get(report).statusCode()).as(report).isEqualTo(403);
    }
  }

  /// Any request, also one that the page would not send, has the same response after other keys
  /// were created, changed and deleted.
  @ParameterizedTest
  @MethodSource("seeds")
  void noResponseDependsOnAKeyThatTheUserMayNotRead(int seed) {
    var random = new Random(seed);
    var grants = generate(random);
    var requests = new ArrayList<String>();
    for (var grant : grants) {
      var range = "&after=" + query(grant.key) + "&end=" + query(grant.end);
      requests.add("tree?separator=Lw" + range);
      requests.add("tree?separator=%s&prefix=%s".formatted(any(random, 1), any(random, 2)) + range);
      requests.add("search?values=true&text=a" + range);
      requests.add("search?text=a&skip=" + query(grant.key) + range);
      requests.add("tree?separator=Lw&prefix=" + query(grant.key));
      requests.add("tree?separator=Lw&after=%s&end=%s".formatted(any(random, 3), any(random, 3)));
      requests.add("deleted?prefix=" + any(random, 1) + range);
      requests.add("deleted?prefix=" + range);
      requests.add("value?key=" + any(random, 3));
      requests.add("history-of?key=" + any(random, 3));
    }
    var before = requests.stream().map(KeyPermissionsTest::withoutStoreRevision).toList();
    write(random, key -> grants.stream().noneMatch(grant -> grant.reads(key)));
    for (int i = 0; i < requests.size(); i++) {
      assertThat(withoutStoreRevision(requests.get(i)))
          .as("%s with %s", requests.get(i), grants)
          .isEqualTo(before.get(i));
    }
  }

  /// Every response of etcd's API has the revision of the store too.
  private static String withoutStoreRevision(String request) {
    var response = get(request);
    assertThat(response.statusCode()).as(request + response.body()).isIn(200, 403);
    return response.body().replaceFirst("^\\{\"revision\":\\d+,", "{");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyBranchOfARangeOpensAndHasTheKeysOfThatRange(int seed) {
    for (var grant : generate(new Random(seed))) {
      if (grant.type != Permission.Type.WRITE && !grant.end.isEmpty()) {
        assertThat(open("", grant))
            .as("%s", grant)
            .isEqualTo(keys.stream().filter(grant::reads).toList());
      }
    }
  }

  /// Opens a branch and all below it as the page does, and returns their keys.
  private static List<String> open(String prefix, Grant grant) {
    var response =
        get(
            "tree?separator=Lw&prefix=%s&after=%s&end=%s"
                .formatted(query(prefix), query(grant.key), query(grant.end)));
    assertThat(response.statusCode()).as("%s of %s", prefix, grant).isEqualTo(200);
    var page = JsonParser.parseString(response.body()).getAsJsonObject();
    var found = new ArrayList<String>();
    for (var element : page.getAsJsonArray("entries")) {
      JsonObject entry = element.getAsJsonObject();
      var key = Bytes64.parse(entry.get("key").getAsString()).toString(ISO_8859_1);
      assertThat(key).startsWith(prefix);
      var below = entry.has("branch") ? open(key, grant) : List.of(key);
      assertThat(below).hasSize(entry.has("branch") ? entry.get("keys").getAsInt() : 1);
      found.addAll(below);
    }
    assertThat(found).hasSize(page.get("keys").getAsInt());
    return found;
  }

  /// Changes keys, and replaces the permissions of the user.
  private static List<Grant> generate(Random random) {
    write(random, _ -> true);
    var _ = auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole("ann").build());
    addRole("ann");
    var grants = Stream.generate(() -> grant(random)).limit(1 + random.nextInt(3)).toList();
    for (var one : grants) {
      var request = AuthRoleGrantPermissionRequest.newBuilder().setName("ann");
      request.getPermBuilder().setKey(bytes(one.key)).setRangeEnd(bytes(one.end));
      request.getPermBuilder().setPermType(one.type);
      var _ = auth.roleGrantPermission(request.build());
    }
    return grants;
  }

  private static Grant grant(Random random) {
    var type = random.nextInt(5) == 0 ? Permission.Type.WRITE : Permission.Type.READ;
    var both = new TreeSet<>(List.of(key(random, 3), key(random, 3)));
    return switch (both.size() == 1 ? 0 : random.nextInt(6)) {
      case 0 -> new Grant(both.first(), "", type);
      case 1 -> new Grant(both.last(), NO_END, type);
      default -> new Grant(both.first(), both.last(), type);
    };
  }

  private static void write(Random random, Predicate<String> chosen) {
    var isPut = new TreeMap<String, Boolean>();
    Stream.generate(() -> key(random, 4))
        .limit(100)
        .filter(chosen)
        .forEach(key -> isPut.put(key, random.nextInt(3) > 0));
    var txn = TxnRequest.newBuilder();
    isPut.forEach((key, put) -> {
      if (put) {
        keys.add(key);
        var value = bytes(key(random, 20));
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes(key)).setValue(value);
      } else {
        keys.remove(key);
        txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(bytes(key));
      }
    });
    var _ = kv.txn(txn.build());
  }

  private static String key(Random random, int maxLength) {
    var key = new StringBuilder();
    random
        .ints(1 + random.nextInt(maxLength), 0, BYTES.length())
        .forEach(i -> key.append(BYTES.charAt(i)));
    return key.toString();
  }

  private static String any(Random random, int maxLength) {
    return query(key(random, maxLength));
  }

  private static ByteString bytes(String key) {
    return ByteString.copyFrom(key, ISO_8859_1);
  }

  private static String query(String key) {
    return URLEncoder.encode(Bytes64.of(bytes(key)), ISO_8859_1);
  }

  private static HttpResponse<String> get(String request) {
    try {
      return http.send(http.request("/dashboard/api/" + request).header("Authorization", token));
    } catch (Exception failed) {
      throw new AssertionError(request, failed);
    }
  }
}
