package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.SampoNode;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Writes a random history with compactions, restarts and changes of the leader, and compares
/// `undo` to random times and of single revisions with a model. Compacted states come from the
/// archive, which the command has to find. `-Dundo.seeds=N` runs more seeds.
///
/// This class finds a wrong choice between the store and the archive after an unusual order of
/// events.
@Tag("slow")
final class RandomUndoTest {

  /// The keys after a write, which took effect between two times.
  private record Written(
      Instant sent, Instant acknowledged, long revision, Map<String, String> keys) {}

  private final List<Written> history = new ArrayList<>();
  private final TreeMap<String, String> keys = new TreeMap<>();

  @Test
  void undoToAnyTimeIsThatOfTheModel() throws Exception {
    for (int seed = 1; seed <= Integer.getInteger("undo.seeds", 1); seed++) {
      history.clear();
      keys.clear();
      try (var cluster =
          UndoCluster.withElections(3, "--backup-dir=DIR/backups", "--backup-continuous")) {
        run(cluster, new Random(seed));
      }
    }
  }

  private void run(UndoCluster cluster, Random random) throws Exception {
    write(cluster, 0, random);
    awaitArchive(cluster);
    for (int round = 0; round < 3; round++) {
      int stopped = random.nextInt(3);
      if (round == 1) {
        stopped = eventually(() -> leader(cluster));
      }
      cluster.nodes.get(stopped).close();
      for (int i = 0; i < 20; i++) {
        write(cluster, (stopped + 1) % 3, random);
      }
      cluster.nodes.set(stopped, cluster.start(stopped));
      UndoCluster.awaitReady(cluster.nodes.get(stopped));
      // The commands ask the member that has applied these writes late.
      cluster.endpoints.remove(cluster.clientUrl(stopped));
      cluster.endpoints.addFirst(cluster.clientUrl(stopped));
      if (round > 0) {
        cluster.compact();
      }
      for (int i = 0; i < 4; i++) {
        undo(cluster, random);
      }
      takeBack(cluster, random);
    }
    awaitArchive(cluster);
    assertThat(cluster.ok("history k --since " + history.get(1).revision()))
        .contains(" " + history.get(1).revision());
  }

  private static int leader(UndoCluster cluster) {
    return cluster.nodes.indexOf(
        cluster.nodes.stream()
            .filter(node -> node.status().self().equals(node.status().leader()))
            .findAny()
            .orElseThrow());
  }

  private static <T> T eventually(Callable<T> attempt) {
    return await()
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .ignoreExceptions()
        .until(attempt, _ -> true);
  }

  private void awaitArchive(UndoCluster cluster) {
    String read =
        "get k --from %s/backups --at %d"
            .formatted(cluster.directory, history.getLast().revision());
    await()
        .pollInterval(Duration.ofMillis(500))
        .pollInSameThread()
        .until(() -> cluster.run(read).err().contains("the archive in"));
  }

  /// Puts a key or deletes a range. A counter outside of the range makes a retry harmless.
  private void write(UndoCluster cluster, int member, Random random) {
    String key = "k" + random.nextInt(40);
    var operation = RequestOp.newBuilder();
    if (random.nextInt(4) == 0) {
      keys.subMap(key, key + "~").clear();
      operation.setRequestDeleteRange(
          DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(key + "~")));
    } else {
      keys.put(key, "v" + history.size());
      operation.setRequestPut(
          PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("v" + history.size())));
    }
    var once = bytes("once" + history.size());
    var txn =
        TxnRequest.newBuilder()
            .addCompare(Compare.newBuilder().setKey(once).setVersion(0))
            .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(once)))
            .addSuccess(operation);
    SampoNode node = cluster.nodes.get(member);
    Instant sent = Instant.now();
    long revision = eventually(() -> node.kv().txn(txn.build()).get().getHeader().getRevision());
    history.add(new Written(sent, Instant.now(), revision, Map.copyOf(keys)));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private void undo(UndoCluster cluster, Random random) throws Exception {
    Instant time = history.get(1 + random.nextInt(history.size() - 1)).acknowledged();
    boolean revert = random.nextBoolean();
    boolean remove = random.nextBoolean();
    Instant sent = Instant.now();
    long chosen =
        cluster
            .json(
                "undo k --yes --to %s --revert-changed=%s --remove-newer=%s"
                    .formatted(time, revert, remove))
            .get("to_revision")
            .getAsLong();
    assertThat(history)
        .as("revision %d for %s", chosen, time)
        .allMatch(each ->
            each.revision() <= chosen
                ? each.sent().isBefore(time.plusMillis(1))
                : each.acknowledged().isAfter(time.minusSeconds(1)));
    // Times are exact to a second, so that of an early write can mean the empty store.
    Map<String, String> past =
        chosen == 1
            ? Map.of()
            : history.stream()
                .filter(each -> each.revision() == chosen)
                .findAny()
                .orElseThrow(() -> new AssertionError("the model lacks revision " + chosen))
                .keys();
    var before = Map.copyOf(keys);
    past.forEach(revert ? keys::put : keys::putIfAbsent);
    keys.keySet().removeIf(key -> remove && !past.containsKey(key));
    assertThat(cluster.get("--prefix k")).isEqualTo(keys);
    record(cluster, sent, before);
  }

  /// Takes back one revision. Each put has a new value, so the states show every write.
  private void takeBack(UndoCluster cluster, Random random) throws Exception {
    int chosen = 2 + random.nextInt(history.size() - 2);
    Instant sent = Instant.now();
    cluster.ok("undo k --yes --revision " + history.get(chosen).revision());
    var before = Map.copyOf(keys);
    var past = history.get(chosen - 1).keys();
    var since = history.subList(chosen, history.size());
    for (String key : Sets.union(past.keySet(), before.keySet())) {
      if (since.stream().allMatch(each -> Objects.equals(each.keys().get(key), before.get(key)))) {
        keys.compute(key, (_, _) -> past.get(key));
      }
    }
    assertThat(cluster.get("--prefix k")).isEqualTo(keys);
    record(cluster, sent, before);
  }

  private void record(UndoCluster cluster, Instant sent, Map<String, String> before)
      throws Exception {
    if (!keys.equals(before)) {
      history.add(new Written(sent, Instant.now(), cluster.revision(), Map.copyOf(keys)));
    }
  }
}
