package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.cli.RunInJvm.Ran;
import sampo.config.flags.Flags;

/// A cluster for the tests of `history`, `undo` and `get --at`, and commands for it.
final class UndoCluster implements AutoCloseable {

  final Path directory = Folders.createInMemory("Undo-");
  final List<SampoNode> nodes = new ArrayList<>();
  final List<String> endpoints = new ArrayList<>();
  private final List<MemberFlags> flags = new ArrayList<>();

  /// A cluster that runs elsewhere.
  UndoCluster(String endpoint) throws IOException {
    endpoints.add(endpoint);
  }

  /// Starts members in this JVM. `DIR` in a flag stands for [#directory], and `MEMBER` for the
  /// name.
  UndoCluster(int size, String... more) throws IOException, InterruptedException {
    var own =
        List.of(more).stream().map(flag -> flag.replace("DIR", directory.toString())).toList();
    var members =
        IntStream.rangeClosed(1, size)
            .mapToObj(
                i ->
                    new MemberFlags(
                        "m" + i,
                        directory.resolve("m" + i),
                        Ports.free(),
                        Ports.free(),
                        "",
                        own.stream().map(flag -> flag.replace("MEMBER", "m" + i)).toList()))
            .toList();
    var peers =
        members.stream()
            .map(each -> each.name() + "=" + each.peerUrl())
            .collect(Collectors.joining(","));
    for (var member : members) {
      flags.add(member.inCluster(peers).with("--bcrypt-cost=4"));
      endpoints.add(member.clientUrl());
      nodes.add(start(nodes.size()));
    }
    nodes.forEach(UndoCluster::awaitReady);
  }

  SampoNode start(int member) throws InterruptedException {
    return SampoNode.start(Flags.parse(flags.get(member).words().toArray(String[]::new)));
  }

  String clientUrl(int member) {
    return flags.get(member).clientUrl();
  }

  static void awaitReady(SampoNode node) {
    await().atMost(Member.TIMEOUT).until(node.whenReady().toCompletableFuture()::isDone);
  }

  /// Runs a command whose words are separated by spaces.
  Ran run(String line) throws Exception {
    return RunInJvm.run(
        String.join(",", endpoints), 0, List.of((line + " --command-timeout=60s").split(" ")));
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

  @Override
  public void close() {
    nodes.parallelStream().forEach(SampoNode::close);
    Folders.delete(directory);
  }
}
