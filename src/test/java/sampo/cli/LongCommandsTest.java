package sampo.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import sampo.SampoNode;
import sampo.cli.RunInJvm.Ran;
import sampo.cli.connect.KeySelection;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.fixture.LongTimeouts;
import sampo.fixture.SystemText;
import sampo.junit.Sampo;

/// The commands that run for long, or run other programs.
@ExtendWith(LongTimeouts.class)
@Sampo
@Timeout(120)
final class LongCommandsTest {

  private final SampoNode node;
  private final String endpoint;

  LongCommandsTest(SampoNode node, URI member) {
    this.node = node;
    endpoint = member.getHost() + ":" + member.getPort();
  }

  private Ran sampo(String... words) throws Exception {
    return RunInJvm.run(endpoint, 0, List.of(words));
  }

  private RangeResponse below(String prefix) {
    var start = ByteString.copyFromUtf8(prefix);
    return node.kv()
        .range(
            RangeRequest.newBuilder()
                .setKey(start)
                .setRangeEnd(KeySelection.afterPrefix(start))
                .build())
        .join();
  }

  @Test
  void aWatchRunsAProgramForEachEvent() throws Exception {
    Path file = Files.createTempFile("events", "");
    try {
      sampo("put", "key", "a\"b");
      long revision = below("key").getHeader().getRevision();
      sampo("put", "key", "end");
      var ran =
          sampo(
              "watch",
              "key",
              "--rev=" + revision,
              "--",
              "sh",
              "-c",
              "echo $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY $ETCD_WATCH_VALUE >>\"$0\";"
                  + " test $(wc -l <\"$0\") = 1",
              file.toString());
      assertThat(ran.exit()).isOne();
      assertThat(ran.err()).contains("exit status 1");
      assertThat(file).content().isEqualTo("\"PUT\" \"key\" \"a\\\"b\"\n\"PUT\" \"key\" \"end\"\n");
    } finally {
      Files.delete(file);
    }
  }

  @Test
  void aLockIsHeldUntilTheCommandEnds() throws Exception {
    var ran =
        RunInJvm.run(
            endpoint,
            2,
            () -> assertThat(below("job/").getCount()).isOne(),
            List.of("lock", "--ttl=60", "job"));
    assertThat(ran.exit()).isZero();
    assertThat(ran.out()).matches("job/[0-9a-f]+\n\n");
    assertThat(below("job/").getCount()).isZero();
  }

  @Test
  void aLockIsHeldWhileAProgramRuns() throws Exception {
    var ran =
        sampo("lock", "--ttl=60", "job", "--", "sh", "-c", "test $ETCD_LOCK_REV -gt 0 && exit 7");
    assertThat(ran.exit()).as(ran.err()).isEqualTo(7);
    assertThat(below("job/").getCount()).isZero();
    assertThat(sampo("lock", "--ttl=60", "job", "no-such-program").err())
        .contains("no-such-program");
  }

  @Test
  void aLeaderIsSeenByObservers() throws Exception {
    var ran =
        RunInJvm.run(
            endpoint,
            2,
            () -> assertThat(below("role/").getKvs(0).getValue().toStringUtf8()).isEqualTo("me"),
            List.of("elect", "role", "me"));
    assertThat(ran.exit()).isZero();
    assertThat(ran.out()).matches("role/[0-9a-f]+\nme\n");
    assertThat(below("role/").getCount()).isZero();
    sampo("put", "role/1", "other");
    assertThat(RunInJvm.run(endpoint, 2, List.of("elect", "-l", "role")).out())
        .isEqualTo("role/1\nother\n");
  }

  @Test
  void aCheckLeavesNoKeys() throws Exception {
    var ran = sampo("check", "perf", "--seconds=1");
    assertThat(ran.out())
        .containsPattern("(?m)^(PASS: Throughput is|FAIL: Throughput too low:) \\d+");
    assertThat(below("/etcdctl-check-perf/").getCount()).isZero();
    sampo("put", "/etcdctl-check-perf/1", "mine");
    assertThat(sampo("check", "perf").exit()).isEqualTo(3);
    assertThat(sampo("check", "perf", "--load=huge").exit()).isEqualTo(4);
    assertThat(sampo("check", "datascale", "--total=100").out())
        .contains("[100 key-value pairs, 1024 bytes")
        .containsPattern("PASS: Approximate system memory used : -?\\d+\\.\\d\\d MB");
    assertThat(below("/etcdctl-check-datascale/").getCount()).isZero();
  }

  @Test
  void aMirrorHasTheKeysAndTheirChanges() throws Exception {
    for (int i = 0; i < 3; i++) {
      sampo("put", "from/" + i, "old");
    }
    RunInJvm.run(
        endpoint,
        1,
        () -> {
          assertThat(below("to/").getCount()).isEqualTo(3);
          sampoDirectly("from/1", "new");
          Awaitility.await()
              .until(() -> below("to/1").getKvs(0).getValue().toStringUtf8().equals("new"));
        },
        List.of("make-mirror", endpoint, "--prefix=from/", "--dest-prefix=to/", "--max-txn-ops=2"));
    assertThat(sampo("make-mirror", endpoint, "--dest-prefix=a", "--no-dest-prefix").exit())
        .isEqualTo(128);
  }

  /// Writes while a command runs.
  private void sampoDirectly(String key, String value) {
    var pair =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value));
    var _ = node.kv().put(pair.build()).join();
  }

  @Test
  void anInteractiveWatchTakesLines() throws Exception {
    sampo("put", "line", "1");
    long revision = below("line").getHeader().getRevision();
    var console = System.in;
    try (var lines = new PipedOutputStream()) {
      System.setIn(new PipedInputStream(lines));
      lines.write("watch\nwatch line --rev=%d\n".formatted(revision).getBytes(UTF_8));
      var ran = RunInJvm.run(endpoint, 3, lines::close, List.of("watch", "-i"));
      assertThat(ran.out()).isEqualTo("PUT\nline\n1\n");
      assertThat(ran.err()).contains("Invalid command watch (which KEY?)");
    } finally {
      System.setIn(console);
    }
  }

  @Test
  void anInteractiveWatchShowsProgressAndEndsIfItsProgramFails() throws Exception {
    sampo("put", "line", "1");
    long revision = below("line").getHeader().getRevision();
    var console = System.in;
    try (var lines = new PipedOutputStream()) {
      System.setIn(new PipedInputStream(lines));
      lines.write("watch line\nprogress\n".getBytes(UTF_8));
      assertThat(RunInJvm.run(endpoint, 1, List.of("watch", "-i")).out())
          .isEqualTo("progress notify: " + revision + "\n");
    }
    try (var lines = new PipedOutputStream()) {
      System.setIn(new PipedInputStream(lines));
      lines.write("watch line --rev %d -- false\n".formatted(revision).getBytes(UTF_8));
      assertThat(sampo("watch", "-i").err()).contains("exit status 1");
    } finally {
      System.setIn(console);
    }
    assertThat(sampo("watch", "line", "--").exit()).isEqualTo(128);
  }

  @Test
  void aMissingQuoteIsNamed() throws Exception {
    var console = System.in;
    System.setIn(new ByteArrayInputStream("mod(\"k) = \"0\"\n\n".getBytes(UTF_8)));
    try {
      assertThat(sampo("txn").err()).contains("malformed comparison", "a quote without its end");
    } finally {
      System.setIn(console);
    }
  }

  @Test
  void aWatchSaysWhyNoMemberAnswers() throws Exception {
    var ran = RunInJvm.run("127.0.0.1:1", 0, List.of("watch", "key"));
    assertThat(ran.exit()).isEqualTo(2);
    assertThat(ran.err())
        .contains("no member answers at 127.0.0.1:1: " + SystemText.connectionRefused());
  }
}
