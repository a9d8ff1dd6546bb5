package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import sampo.cli.RunInJvm.Ran;
import sampo.fixture.Nodes;

/// Commands for the tests of `history`, `undo` and `get --at`, which run against [Nodes] or etcd.
final class UndoCluster extends Nodes {

  final List<String> endpoints = new ArrayList<>();

  /// A cluster that runs elsewhere.
  UndoCluster(String endpoint) throws IOException {
    endpoints.add(endpoint);
  }

  /// See [#startCluster].
  UndoCluster(int size, String... more) throws IOException, InterruptedException {
    this(false, size, more);
  }

  private UndoCluster(boolean hasElections, int size, String... more)
      throws IOException, InterruptedException {
    if (hasElections) {
      allowElections();
    }
    startCluster(size, more);
    IntStream.range(0, size).mapToObj(this::clientUrl).forEach(endpoints::add);
  }

  /// A cluster for a test that stops members. See [#allowElections].
  static UndoCluster withElections(int size, String... more)
      throws IOException, InterruptedException {
    return new UndoCluster(true, size, more);
  }

  /// Runs a command whose words are separated by spaces.
  Ran run(String line) throws Exception {
    return RunInJvm.run(String.join(",", endpoints), 0, List.of(line.split(" ")));
  }

  /// Runs commands that must succeed, and returns the output of the last one.
  String ok(String... lines) throws Exception {
    String out = "";
    for (String line : lines) {
      var ran = run(line);
      assertThat(ran.exit()).as("%s: %s", line, ran).isZero();
      out = ran.out();
    }
    return out;
  }

  JsonObject json(String line) throws Exception {
    return JsonParser.parseString(ok(line + " -w json")).getAsJsonObject();
  }

  long revision() throws Exception {
    return json("get any").getAsJsonObject("header").get("revision").getAsLong();
  }

  void compact() throws Exception {
    var _ = ok("compaction " + revision());
  }

  /// The value of each key that a `get` finds, followed by `@` and its lease if it has one.
  Map<String, String> get(String arguments) throws Exception {
    var found = json("get " + arguments);
    var keys = new TreeMap<String, String>();
    if (found.has("kvs")) {
      for (var element : found.getAsJsonArray("kvs")) {
        var each = element.getAsJsonObject();
        keys.put(
            text(each.get("key")),
            text(each.get("value")) + (each.has("lease") ? "@" + each.get("lease") : ""));
      }
    }
    return keys;
  }

  private static String text(JsonElement base64) {
    return new String(Base64.getDecoder().decode(base64.getAsString()), StandardCharsets.UTF_8);
  }
}
