package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import sampo.SampoNode;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.KeySelection;
import sampo.cli.kv.RangeChunks;
import sampo.cli.output.FieldsOutput;
import sampo.cli.output.JsonOutput;
import sampo.cli.output.Output;
import sampo.cli.output.OutputFormat;
import sampo.cli.output.ProtobufOutput;
import sampo.cli.output.RangeView;
import sampo.cli.output.SimpleOutput;
import sampo.cli.text.RawText;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.LongTimeouts;
import sampo.junit.Sampo;
import sampo.tools.client.Connection;

/// `get` prints a range of any size in chunks, which together are the response to one request.
@ExtendWith(LongTimeouts.class)
@Sampo
final class LargeOutputTest {

  private final SampoNode node;
  private final String endpoint;

  LargeOutputTest(SampoNode node, URI member) {
    this.node = node;
    endpoint = member.getHost() + ":" + member.getPort();
  }

  private CompletableFuture<?> put(String key, int bytes) {
    var value = ByteString.copyFromUtf8("x".repeat(bytes));
    return node.kv()
        .put(PutRequest.newBuilder().setKey(RawText.bytes(key)).setValue(value).build());
  }

  private void putAll(List<String> keys) {
    keys.stream().map(key -> put(key, 3)).toList().forEach(CompletableFuture::join);
  }

  private Connection connect() {
    var options = new ClientOptions();
    var _ =
        new CommandLine(options)
            .parseArgs("--endpoints", endpoint, "--dial-timeout=1m", "--command-timeout=1m");
    return options.connect();
  }

  private static RangeRequest.Builder prefix(String prefix) {
    var key = RawText.bytes(prefix);
    return RangeRequest.newBuilder().setKey(key).setRangeEnd(KeySelection.afterPrefix(key));
  }

  @Test
  void theChunksAreTheWholeResponseInEachFormat() {
    var random = new Random(1);
    var parts = List.of("\0", "\1", "a", "b", "/", "\uDCFF", "\uDCFF\uDCFF", "long/".repeat(30));
    var keys = new ArrayList<String>();
    for (int i = 0; i < 1500; i++) {
      var key = new StringBuilder("r");
      random.ints(random.nextInt(7), 0, parts.size()).forEach(it -> key.append(parts.get(it)));
      keys.add(key.toString());
    }
    putAll(keys);
    long revision = node.kv().range(prefix("r").build()).join().getHeader().getRevision();
    List<Function<PrintStream, Output>> formats =
        List.of(
            out -> new SimpleOutput(out, false),
            JsonOutput::new,
            ProtobufOutput::new,
            out -> new FieldsOutput(out, OutputFormat.fields, false));
    try (var cluster = connect()) {
      for (int run = 0; run < 60; run++) {
        var request = prefix("r");
        if (random.nextBoolean()) {
          request.setKey(RawText.bytes(keys.get(random.nextInt(keys.size()))));
          request.setRangeEnd(
              RawText.bytes(run % 3 == 0 ? "\0" : keys.get(random.nextInt(keys.size()))));
        }
        request.setRevision(random.nextInt(4) == 0 ? revision - random.nextInt(1000) : 0);
        request.setMinModRevision(random.nextInt(4) == 0 ? revision - random.nextInt(1000) : 0);
        int all = node.kv().range(request.build()).join().getKvsCount();
        request.setLimit(
            List.of(0, 0, 32, 33, all - 1, all, random.nextInt(400)).get(random.nextInt(7)));
        var whole = node.kv().range(request.build()).join();
        var format = formats.get(run % formats.size());
        var chunks = new RangeChunks(cluster, request.build());
        assertThat(printed(format, out -> out.get(chunks, RangeView.PAIRS)))
            .as("%s", request)
            .isEqualTo(printed(format, out -> out.get(whole, RangeView.PAIRS)));
      }
    }
  }

  private static byte[] printed(Function<PrintStream, Output> format, Consumer<Output> print) {
    var bytes = new ByteArrayOutputStream();
    print.accept(format.apply(new PrintStream(bytes)));
    return bytes.toByteArray();
  }

  @Test
  void allChunksHaveTheRevisionOfTheFirst() {
    putAll(new Random(2).ints(100).mapToObj(it -> "c" + it).toList());
    var whole = node.kv().range(prefix("c").build()).join();
    try (var cluster = connect()) {
      var chunks = new RangeChunks(cluster, prefix("c").build());
      var interrupted = new RangeChunks(cluster, prefix("c").build());
      var merged = chunks.next().toBuilder();
      var _ = interrupted.next();
      put("cz", 1).join();
      chunks.forEachRemaining(merged::mergeFrom);
      assertThat(merged.build()).isEqualTo(whole);

      var compaction =
          CompactionRequest.newBuilder().setRevision(whole.getHeader().getRevision() + 1);
      node.kv().compact(compaction.build()).join();
      assertThatThrownBy(interrupted::next).hasMessageContainingAll("incomplete", "compacted");
    }
  }

  /// This test finds a command that keeps the chunks that it has printed.
  @Test
  @Tag("process")
  @Tag("slow")
  void aCommandPrintsMoreThanItsHeapHolds(@TempDir Path directory) throws Exception {
    // Small values first, so that the limit of a chunk has grown when the large ones come.
    putAll(new Random(3).ints(300).mapToObj(it -> "big/a" + it).toList());
    for (int i = 0; i < 60; i++) {
      put("big/b" + i, 1_000_000).join();
    }
    try (var shell = new Shell(directory)) {
      var variables =
          Map.of(
              "SAMPO_JAVA_OPTS",
              "-Xmx40m",
              "ETCDCTL_ENDPOINTS",
              endpoint,
              "ETCDCTL_COMMAND_TIMEOUT",
              "1m",
              "ETCDCTL_DIAL_TIMEOUT",
              "1m");
      String get =
          "set -o pipefail; "
              + new Call(List.of("get", "big/", "--prefix"), variables, "")
                  .inBash(shell.installLauncher());
      for (var format : List.of("json", "fields")) {
        var dump = shell.run(get + " -w " + format + " | wc -c", "");
        assertThat(dump.exit()).as(dump.err()).isZero();
        assertThat(dump.err()).isEmpty();
        assertThat(Long.parseLong(dump.out().strip())).isGreaterThan(60_000_000);
      }
      assertThat(shell.run(get + " | head -c 4", "")).isEqualTo(new Call.Result(141, "big/", ""));

      var full = shell.run(get + " >/dev/full", "");
      assertThat(full.exit()).isEqualTo(1);
      assertThat(full.err()).contains("cannot write to standard output");

      var sorted = shell.run(get + " --order=DESCEND --limit=20", "");
      assertThat(sorted.exit()).isEqualTo(1);
      assertThat(sorted.err().lines())
          .singleElement()
          .asString()
          .contains("MiB", "--limit", "-Xmx");
    }
  }
}
