package process;

import static java.time.temporal.ChronoUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Cluster;
import process.fixture.ControlPlane;
import process.fixture.Processes;
import process.fixture.Program;

/// `sampo undo` under a real Kubernetes that keeps running.
@Tag("process")
@Tag("long")
final class KubernetesUndoTest {

  private static final String NAMESPACE = "/api/v1/namespaces/shop";
  private static final String MAPS = NAMESPACE + "/configmaps";
  private static final String OTHER_MAPS = "/api/v1/namespaces/default/configmaps";
  private static final int COUNT = 20;

  @RegisterExtension static final Cluster cluster = Cluster.of(1);

  @Test
  void theObjectsOfADeletedNamespaceReturnThroughAnOpenWatch(@TempDir Path files) throws Exception {
    try (var kubernetes = new ControlPlane(files)) {
      kubernetes.start(cluster.member(0));
      kubernetes.send("POST", "/api/v1/namespaces", "{'metadata': {'name': 'shop'}}");
      var created = new ArrayList<JsonObject>();
      for (int i = 0; i < COUNT; i++) {
        created.add(kubernetes.send("POST", MAPS, map("map-" + i, "value " + i)));
      }
      kubernetes.send("POST", NAMESPACE + "/secrets", "{'metadata': {'name': 'token'}}");
      kubernetes.send("POST", OTHER_MAPS, map("other", "before"));
      var events = kubernetes.watch(MAPS);
      Instant before = Instant.now().plusSeconds(1).truncatedTo(SECONDS);
      await().until(() -> Instant.now().isAfter(before.plusSeconds(1)));

      kubernetes.send("DELETE", NAMESPACE, "{}");
      await().until(() -> !kubernetes.has(NAMESPACE));
      await().until(() -> events.size() == 2 * COUNT);
      assertThat(objects(events.subList(COUNT, 2 * COUNT), "DELETED")).hasSize(COUNT);
      kubernetes.send("PUT", OTHER_MAPS + "/other", map("other", "after"));

      undo(before);

      await().until(() -> events.size() == 3 * COUNT);
      var returned = objects(events.subList(2 * COUNT, 3 * COUNT), "ADDED");
      assertThat(returned.stream().map(KubernetesUndoTest::withoutVersion))
          .containsExactlyInAnyOrderElementsOf(
              created.stream().map(KubernetesUndoTest::withoutVersion).toList());
      assertThat(kubernetes.send("GET", NAMESPACE, "").get("status")).asString().contains("Active");
      assertThat(kubernetes.has(NAMESPACE + "/secrets/token")).isTrue();
      assertThat(kubernetes.send("GET", OTHER_MAPS + "/other", "").get("data"))
          .asString()
          .contains("after");
      // The update succeeds only if the event had the object's current resource version.
      var first = returned.getFirst();
      String name = first.getAsJsonObject("metadata").get("name").getAsString();
      kubernetes.send("PUT", MAPS + "/" + name, first.toString().replace("value ", "updated "));
    }
  }

  private static void undo(Instant to) {
    var words = new ArrayList<>(Program.client());
    words.addAll(List.of("undo", "/registry/", "--to=" + to, "--yes"));
    words.add("--endpoints=" + cluster.endpoints());
    words.addAll(List.of("--dial-timeout=60s", "--command-timeout=60s"));
    var result = Processes.run(Map.of(), "", words);
    assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
  }

  private static String map(String name, String value) {
    return "{'metadata': {'name': '%s'}, 'data': {'key': '%s'}}".formatted(name, value);
  }

  private static List<JsonObject> objects(List<JsonObject> events, String type) {
    assertThat(events).allMatch(event -> event.get("type").getAsString().equals(type));
    return events.stream().map(event -> event.getAsJsonObject("object")).toList();
  }

  private static JsonObject withoutVersion(JsonObject object) {
    var copy = object.deepCopy();
    copy.getAsJsonObject("metadata").remove("resourceVersion");
    return copy;
  }
}
