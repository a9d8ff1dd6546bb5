package torture;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import picocli.CommandLine;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;
import sampo.cli.diagnose.Verify;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Guarantee;

/// `sampo verify` finds no fault in a real etcd, except for a known bug of versions before 3.6:
/// under load they send progress notifications before the events (guarantee "bookmarkable"). This
/// class finds a checker that demands more than etcd promises.
@Tag("process")
@Tag("slow")
final class VerifyEtcdTest {

  private static final ByteString OTHER_KEY = ByteString.copyFromUtf8("other");
  private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);

  @RegisterExtension static final Cluster cluster = EtcdCluster.of(1);

  @Test
  void acceptsEtcdWhileAnotherClientWrites() {
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(cluster.member(0).channel());
    AtomicBoolean isStopped = new AtomicBoolean();
    try (ExecutorService otherClient = Executors.newSingleThreadExecutor()) {
      otherClient.execute(() -> {
        do {
          var _ = kv.put(PutRequest.newBuilder().setKey(OTHER_KEY).setValue(OTHER_KEY).build());
        } while (!isStopped.get());
      });
      try {
        Attempts.of("VerifyEtcdTest").requirePass(VerifyEtcdTest::attempt);
      } finally {
        isStopped.set(true);
      }
    }
    RangeRequest everything =
        RangeRequest.newBuilder().setKey(EVERYTHING).setRangeEnd(EVERYTHING).build();
    assertThat(kv.range(everything).getKvsList())
        .extracting(KeyValue::getKey)
        .containsExactly(OTHER_KEY);
  }

  private static RunVerdict attempt() {
    var command = new Verify();
    String report = run(command, "--endpoints=" + cluster.endpoints(), "--seconds=3", "--rate=50");
    assertThat(report).contains("cleaned up    yes");
    var verdict = RunVerdict.of(command.findings().orElseThrow(), Set.of(Guarantee.BOOKMARKABLE));
    if (verdict.kind() == RunVerdict.Kind.PASS) {
      assertThat(report)
          .contains("durable       yes", "linearizable  yes")
          .containsPattern("promises      (yes|NO)");
    }
    return verdict;
  }

  /// Runs the command and returns its output, which is printed too.
  private static String run(Verify command, String... arguments) {
    PrintStream console = System.out;
    var output = new ByteArrayOutputStream();
    System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
    try {
      new CommandLine(command).execute(arguments);
    } finally {
      System.setOut(console);
    }
    String report = output.toString(StandardCharsets.UTF_8);
    console.print(report);
    return report;
  }
}
