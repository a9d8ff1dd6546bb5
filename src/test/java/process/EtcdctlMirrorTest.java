package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;
import process.fixture.Etcdctl;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc.KVBlockingStub;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// `etcdctl make-mirror` between two Sampo clusters gives the same result as between two etcd
/// clusters. This class finds pages and watches that do not fit together for `make-mirror`.
/// `src/test/go/clients` runs the same library with one key.
@Tag("process")
@Tag("long")
final class EtcdctlMirrorTest {

  @RegisterExtension static final Cluster etcd = EtcdCluster.of(1);
  @RegisterExtension static final Cluster etcdMirror = EtcdCluster.of(1);
  @RegisterExtension static final Cluster sampo = Cluster.of(1);
  @RegisterExtension static final Cluster sampoMirror = Cluster.of(1);

  /// More keys than make-mirror reads with one request.
  private static final int KEYS = 1_100;

  private static final int KEYS_IN_ONE_WRITE = 100;

  /// One call of make-mirror.
  ///
  /// @param written the prefix of the keys in the source
  /// @param seen the prefix of the keys in the mirror
  /// @param flags the flags of make-mirror
  private record Mirroring(String written, String seen, List<String> flags) {

    /// Each key is one synced write to the mirror, so only one call has many.
    int keys() {
      return flags.isEmpty() ? KEYS : 2 * KEYS_IN_ONE_WRITE;
    }
  }

  @BeforeAll
  static void needsEtcdctl() {
    Etcdctl.assumeInstalled();
  }

  static Stream<Mirroring> mirrorings() {
    return Stream.of(
        new Mirroring("all/", "all/", List.of()),
        new Mirroring("part/", "part/", List.of("--prefix=part/")),
        new Mirroring("from/", "to/", List.of("--prefix=from/", "--dest-prefix=to/")),
        new Mirroring("off/on/", "on/", List.of("--prefix=off/", "--no-dest-prefix")));
  }

  @ParameterizedTest
  @MethodSource("mirrorings")
  void mirrorsAsFromEtcdToEtcd(Mirroring mirroring) {
    write(etcd, mirroring);
    write(sampo, mirroring);
    List<Process> processes =
        List.of(mirror(etcd, etcdMirror, mirroring), mirror(sampo, sampoMirror, mirroring));
    try {
      awaitKey(etcdMirror, mirroring.seen + "last");
      awaitKey(sampoMirror, mirroring.seen + "last");
      change(etcd, mirroring);
      change(sampo, mirroring);
      awaitKey(etcdMirror, mirroring.seen + "end");
      awaitKey(sampoMirror, mirroring.seen + "end");
    } finally {
      processes.forEach(Process::destroyForcibly);
    }
    List<String> expected = pairs(etcdMirror, mirroring.seen);
    assertThat(expected).hasSizeGreaterThan(mirroring.keys() / 2);
    assertThat(pairs(sampoMirror, mirroring.seen)).isEqualTo(expected);
  }

  /// Mirrors from etcd to Sampo and back, as for a migration.
  @Test
  void mirrorsFromEtcdToSampoAndBack() {
    Mirroring there =
        new Mirroring("etcd/", "here/", List.of("--prefix=etcd/", "--dest-prefix=here/"));
    Mirroring back =
        new Mirroring("here/", "back/", List.of("--prefix=here/", "--dest-prefix=back/"));
    write(etcd, there);
    List<Process> processes = List.of(mirror(etcd, sampo, there), mirror(sampo, etcdMirror, back));
    try {
      awaitKey(etcdMirror, "back/last");
      change(etcd, there);
      awaitKey(etcdMirror, "back/end");
    } finally {
      processes.forEach(Process::destroyForcibly);
    }
    assertThat(pairs(sampo, "here/").size()).isEqualTo(pairs(etcd, "etcd/").size());
    assertThat(pairs(etcdMirror, "back/"))
        .isEqualTo(
            pairs(sampo, "here/").stream().map(pair -> pair.replace("here/", "back/")).toList());
  }

  /// make-mirror prints the number of mirrored keys every 30 seconds.
  @Test
  void printsTheNumberOfMirroredKeys() {
    Mirroring mirroring =
        new Mirroring("count/", "counted/", List.of("--prefix=count/", "--dest-prefix=counted/"));
    write(etcd, mirroring);
    write(sampo, mirroring);
    assertThat(firstCount(sampo, sampoMirror, mirroring))
        .isEqualTo(firstCount(etcd, etcdMirror, mirroring));
  }

  private static String firstCount(Cluster source, Cluster mirror, Mirroring mirroring) {
    return new Etcdctl(source.endpoints()).runUntil(1, "", words(mirror, mirroring)).out();
  }

  private static Process mirror(Cluster source, Cluster mirror, Mirroring mirroring) {
    return new Etcdctl(source.endpoints()).start(words(mirror, mirroring));
  }

  private static String[] words(Cluster mirror, Mirroring mirroring) {
    List<String> words = new ArrayList<>(List.of("make-mirror", mirror.endpoints()));
    words.addAll(mirroring.flags);
    return words.toArray(String[]::new);
  }

  private static KVBlockingStub kv(Cluster cluster) {
    return cluster.member(0).kv(Member.TIMEOUT);
  }

  /// Writes the keys that exist before make-mirror starts.
  private static void write(Cluster cluster, Mirroring mirroring) {
    for (int from = 0; from < mirroring.keys(); from += KEYS_IN_ONE_WRITE) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = from; i < from + KEYS_IN_ONE_WRITE; i++) {
        txn.addSuccess(put(mirroring.written + "%04d".formatted(i), "first " + i));
      }
      kv(cluster).txn(txn.build());
    }
    kv(cluster).put(put(mirroring.written + "last", "").getRequestPut());
  }

  /// Changes keys while make-mirror runs: overwrites, adds and deletes them, also several in one
  /// transaction.
  private static void change(Cluster cluster, Mirroring mirroring) {
    for (int i = 0; i < 20; i++) {
      kv(cluster).put(put(mirroring.written + "again" + i % 3, "value " + i).getRequestPut());
    }
    kv(cluster)
        .deleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(Bytes.of(mirroring.written + "0100"))
                .setRangeEnd(Bytes.of(mirroring.written + "0200"))
                .build());
    kv(cluster)
        .txn(
            TxnRequest.newBuilder()
                .addSuccess(put(mirroring.written + "0001", "other"))
                .addSuccess(delete(mirroring.written + "0002"))
                .addSuccess(put(mirroring.written + "new", "value"))
                .build());
    kv(cluster).put(put(mirroring.written + "0002", "recreated").getRequestPut());
    kv(cluster).put(put(mirroring.written + "end", "").getRequestPut());
  }

  private static RequestOp put(String key, String value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(Bytes.of(key)).setValue(Bytes.of(value)))
        .build();
  }

  private static RequestOp delete(String key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(Bytes.of(key)))
        .build();
  }

  private static void awaitKey(Cluster cluster, String key) {
    await(key).until(() -> !new Etcdctl(cluster.endpoints()).lines("get", key).isEmpty());
  }

  /// Key, value and version of all keys with a prefix, which ends in a slash.
  private static List<String> pairs(Cluster cluster, String prefix) {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(Bytes.of(prefix))
            .setRangeEnd(Bytes.of(prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1)))
            .build();
    return kv(cluster).range(all).getKvsList().stream()
        .map(kv ->
            "%s = %s (%d)"
                .formatted(
                    kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8(), kv.getVersion()))
        .toList();
  }
}
