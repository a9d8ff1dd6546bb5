package process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;
import process.fixture.MalformedRequest;
import process.fixture.Member;
import process.fixture.MetricsDocument;
import process.fixture.Scrape;
import process.fixture.WatchStream;
import sampo.etcd.etcdserverpb.DefragmentRequest;
import sampo.etcd.etcdserverpb.HashKVRequest;
import sampo.etcd.etcdserverpb.HashRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.SnapshotRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;

/// Compares the HTTP side of Sampo with that of a real etcd 3.4: the JSON of the gateway, and the
/// names, types, labels and bucket bounds of metrics. This class finds JSON or a metric that
/// differs from etcd's.
///
/// The names of metrics that later releases of etcd have added are not compared with a real etcd.
@Tag("process")
@Tag("slow")
final class HttpBesideEtcdTest {

  @RegisterExtension static final Cluster etcd = EtcdCluster.of(1);
  @RegisterExtension static final Cluster sampo = Cluster.of(1);

  /// Both servers get these calls in the same order, so that the revisions are equal too.
  private static final String[][] CALLS = {
    {"kv/range", "{\"key\":\"YQ==\"}"},
    {"kv/put", "{\"key\":\"YQ==\",\"value\":\"YmI=\"}"},
    {"kv/put", "{\"key\":\"YQ==\",\"value\":\"Yg==\",\"prev_kv\":true}"},
    {"kv/put", "{\"key\":\"Yg==\",\"lease\":0}"},
    {"kv/put", "{\"key\":\"Yw==\",\"lease\":\"99\"}"},
    {"kv/put", "{\"key\":\"\"}"},
    {"kv/put", "{\"key\":\"ZA==\",\"ignore_value\":true}"},
    {"kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}"},
    {
      "kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"limit\":1,\"sort_order\":\"DESCEND\"}"
    },
    {
      "kv/range",
      "{\"key\":\"AA==\",\"rangeEnd\":\"AA==\",\"sort_order\":2,\"sort_target\":\"KEY\"}"
    },
    {"kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"count_only\":true}"},
    {"kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"keys_only\":true}"},
    {"kv/range", "{\"key\":\"YQ==\",\"revision\":\"2\"}"},
    {"kv/range", "{\"key\":\"YQ==\",\"revision\":\"999\"}"},
    {"kv/range", "{\"key\":\"YQ==\",\"bogus\":[1,{\"a\":null}]}"},
    {"kv/range", "{\"key\":\"YQ==\"} and more"},
    {"kv/range", ""},
    {
      "kv/txn",
      "{\"compare\":[{\"key\":\"YQ==\",\"target\":\"VERSION\",\"version\":\"2\"}],"
          + "\"success\":[{\"request_put\":{\"key\":\"YQ==\",\"value\":\"YQ==\"}},"
          + "{\"requestRange\":{\"key\":\"YQ==\"}},{\"request_delete_range\":{\"key\":\"eA==\"}}]}"
    },
    {
      "kv/txn",
      "{\"compare\":[{\"key\":\"YQ==\",\"target\":1,\"result\":\"GREATER\","
          + "\"create_revision\":\"99\"}],\"failure\":[{\"request_range\":{\"key\":\"YQ==\"}}]}"
    },
    {"kv/deleterange", "{\"key\":\"Yg==\",\"prev_kv\":true}"},
    {"kv/deleterange", "{\"key\":\"Yg==\"}"},
    {"kv/compaction", "{\"revision\":\"2\"}"},
    {"kv/compaction", "{\"revision\":\"2\"}"},
    {"kv/range", "{\"key\":\"YQ==\",\"revision\":\"1\"}"},
  };

  /// Bodies that the gateway refuses by itself. The error texts differ.
  private static final String[] MALFORMED = {
    "{\"key\":", "[]", "{\"key\":\"!!\"}", "{\"key\":\"AA==\",\"limit\":\"x\"}", "{\"key\":7}"
  };

  /// Fields of the header that differ between clusters.
  private static final Set<String> CLUSTER_FIELDS = Set.of("cluster_id", "member_id", "raft_term");

  /// Prefixes of metrics that etcd 3.4 exports and etcd 3.7, which docs/reference/metrics.md
  /// describes, does not.
  private static final Map<String, String> REMOVED_FROM_ETCD =
      Map.of(
          "etcd_grpc_proxy_", "no proxy, as in etcd since 3.5",
          "etcd_debugging_store_", "the v2 store, gone from etcd 3.6",
          "etcd_debugging_mvcc_db_total_size_in_bytes", "gone from etcd 3.6",
          "etcd_debugging_mvcc_delete_total", "gone from etcd 3.6",
          "etcd_debugging_mvcc_put_total", "gone from etcd 3.6",
          "etcd_debugging_mvcc_range_total", "gone from etcd 3.6",
          "etcd_debugging_mvcc_txn_total", "gone from etcd 3.6");

  /// Prefixes of metrics that Sampo exports and etcd 3.4 does not.
  private static final Map<String, String> NOT_IN_3_4 =
      Map.of(
          "sampo_", "our own",
          "etcd_server_apply_duration_seconds", "since 3.5",
          "etcd_server_range_duration_seconds", "since 3.6",
          "etcd_server_healthcheck", "since 3.5.11 and 3.4.29",
          "etcd_network_peer_", "of clusters of more than one",
          "etcd_server_feature_enabled", "since 3.6",
          "etcd_debugging_server_alarms", "since 3.6",
          "etcd_disk_defrag_inflight", "since 3.5");

  private static final String[] MAINTENANCE_AND_FAILED_STREAMS = {
    "etcd_disk_backend_defrag_duration_seconds_count",
    "etcd_disk_backend_snapshot_duration_seconds_count",
    "etcd_mvcc_hash_duration_seconds_count",
    "etcd_mvcc_hash_rev_duration_seconds_count",
    "etcd_network_server_stream_failures_"
  };

  private static final String[] LEASES_AND_WATCHERS = {
    "etcd_debugging_lease_",
    "etcd_debugging_server_lease_",
    "etcd_debugging_mvcc_events_",
    "etcd_debugging_mvcc_pending_events_",
    "etcd_debugging_mvcc_slow_watcher_",
    "etcd_debugging_mvcc_watch"
  };

  /// Some metrics are exported only after their first event.
  @BeforeAll
  static void causeEvents() {
    for (var cluster : List.of(etcd, sampo)) {
      var channel = cluster.member(0).channel();
      var maintenance = MaintenanceGrpc.newBlockingStub(channel);
      maintenance.snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(_ -> {});
      maintenance.hash(HashRequest.getDefaultInstance());
      maintenance.hashKV(HashKVRequest.getDefaultInstance());
      maintenance.defragment(DefragmentRequest.getDefaultInstance());
    }
    failStreams(sampo.member(0));
    // etcd counts a failure only if it sees that before the end of the stream, which is a race.
    Awaitility.await("etcd has counted a failure of each stream")
        .until(() -> {
          failStreams(etcd.member(0));
          return Scrape.of(etcd.member(0)).values(MAINTENANCE_AND_FAILED_STREAMS).size() == 6;
        });
  }

  private static void failStreams(Member member) {
    MalformedRequest.send(member.channel(), WatchGrpc.getWatchMethod());
    MalformedRequest.send(member.channel(), LeaseGrpc.getLeaseKeepAliveMethod());
  }

  @Test
  void theGatewayGivesTheSameResponses() throws Exception {
    try (var client = client()) {
      for (var call : CALLS) {
        var theirs = post(client, etcd, call[0], call[1]);
        var ours = post(client, sampo, call[0], call[1]);
        assertThat(comparable(ours)).as("%s %s", call[0], call[1]).isEqualTo(comparable(theirs));
        assertThat(ours.statusCode()).isEqualTo(status(theirs));
      }
    }
  }

  @Test
  void malformedJsonGetsTheSameStatus() throws Exception {
    try (var client = client()) {
      for (var body : MALFORMED) {
        var theirs = post(client, etcd, "kv/range", body);
        var ours = post(client, sampo, "kv/range", body);
        assertThat(ours.statusCode()).as(body).isEqualTo(theirs.statusCode());
        assertThat(object(ours).get("code")).isEqualTo(object(theirs).get("code"));
      }
    }
  }

  @Test
  void theMemberListHasTheSameFields() throws Exception {
    try (var client = client()) {
      var theirs = object(post(client, etcd, "cluster/member/list", "{}"));
      var ours = object(post(client, sampo, "cluster/member/list", "{}"));
      assertThat(ours.getAsJsonArray("members").get(0).getAsJsonObject().keySet())
          .isEqualTo(theirs.getAsJsonArray("members").get(0).getAsJsonObject().keySet());
    }
  }

  @Test
  void metricsHaveTheSameNamesTypesLabelsAndBounds() throws Exception {
    var document = MetricsDocument.read();
    var theirs = Scrape.of(etcd.member(0)).signatures();
    var ours = Scrape.of(sampo.member(0)).signatures();
    theirs.forEach((name, signature) -> {
      if (!explains(REMOVED_FROM_ETCD, name) && !document.leavesOut(name)) {
        assertThat(ours.get(name)).as(name).isEqualTo(signature);
      }
    });
    var more = new TreeMap<>(ours);
    more.keySet().removeAll(theirs.keySet());
    more.keySet().removeIf(name -> explains(NOT_IN_3_4, name));
    assertThat(more).isEmpty();
  }

  @Test
  void leasesAndWatchersAreCountedTheSame() {
    try (var theirs = leaseAndWatch(etcd.member(0));
        var ours = leaseAndWatch(sampo.member(0))) {
      assertThat(ours.events(3)).hasSameSizeAs(theirs.events(3));
      Awaitility.await()
          .untilAsserted(() ->
              assertThat(Scrape.of(sampo.member(0)).values(LEASES_AND_WATCHERS))
                  .isEqualTo(Scrape.of(etcd.member(0)).values(LEASES_AND_WATCHERS)));
    }
  }

  @Test
  void maintenanceAndFailedStreamsAreCountedTheSame() {
    Awaitility.await()
        .untilAsserted(() ->
            assertThat(Scrape.of(sampo.member(0)).values(MAINTENANCE_AND_FAILED_STREAMS))
                .containsOnlyKeys(
                    Scrape.of(etcd.member(0)).values(MAINTENANCE_AND_FAILED_STREAMS).keySet())
                .hasSize(6)
                .allSatisfy((_, count) -> assertThat(count).isEqualTo(1)));
  }

  /// Grants two leases and revokes one of them, and puts three keys that the returned stream
  /// watches.
  private static WatchStream leaseAndWatch(Member member) {
    var leases = LeaseGrpc.newBlockingStub(member.channel());
    for (long seconds : new long[] {100, 4096}) {
      var id = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build()).getID();
      if (seconds == 100) {
        leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
      }
    }
    var watch = new WatchStream(member);
    watch.create(WatchCreateRequest.newBuilder().setKey(Bytes.of("watched")).build());
    for (int i = 0; i < 3; i++) {
      member.kv(Member.TIMEOUT).put(PutRequest.newBuilder().setKey(Bytes.of("watched")).build());
    }
    return watch;
  }

  @Test
  void everyMethodIsCountedFromTheStart() throws Exception {
    try (var client = client()) {
      var started = "grpc_server_started_total{";
      var theirs = get(client, etcd, "/metrics").lines().filter(line -> line.startsWith(started));
      var ours = get(client, sampo, "/metrics");
      assertThat(theirs.map(line -> line.substring(0, line.indexOf('}'))))
          .filteredOn(line -> !line.contains("grpc.health"))
          .allSatisfy(line -> assertThat(ours).contains(line));
    }
  }

  private static boolean explains(Map<String, String> differences, String name) {
    return differences.keySet().stream().anyMatch(name::startsWith);
  }

  /// grpc-gateway v2, which etcd uses since 3.6, maps FailedPrecondition to 400 instead of 412.
  private static int status(HttpResponse<String> theirs) {
    return theirs.statusCode() == 412 ? 400 : theirs.statusCode();
  }

  private static JsonElement comparable(HttpResponse<String> response) {
    var object = object(response);
    object.remove("details");
    var header = object.getAsJsonObject("header");
    if (header != null) {
      assertThat(header.keySet()).containsAll(CLUSTER_FIELDS);
      header.keySet().removeAll(CLUSTER_FIELDS);
    }
    return object;
  }

  private static JsonObject object(HttpResponse<String> response) {
    return JsonParser.parseString(response.body()).getAsJsonObject();
  }

  private static HttpClient client() {
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  }

  private static HttpResponse<String> post(
      HttpClient client, Cluster cluster, String path, String body)
      throws IOException, InterruptedException {
    var uri = URI.create(cluster.member(0).flags().clientUrl() + "/v3/" + path);
    var request = HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body));
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static String get(HttpClient client, Cluster cluster, String path)
      throws IOException, InterruptedException {
    var uri = URI.create(cluster.member(0).flags().clientUrl() + path);
    return client
        .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }
}
