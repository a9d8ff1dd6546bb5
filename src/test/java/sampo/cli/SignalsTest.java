package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.SampoNode;
import sampo.cli.connect.KeySelection;
import sampo.cli.text.RawText;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.junit.Sampo;
import sampo.service.request.Caller;

/// Commands as processes: signals, closed pipes, and what their programs inherit.
@Sampo
@Tag("process")
@Timeout(120)
final class SignalsTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final SampoNode node;
  private final String endpoint;
  private final List<Process> started = new ArrayList<>();

  @TempDir private Path directory;

  SignalsTest(SampoNode node, URI member) {
    this.node = node;
    endpoint = member.getAuthority();
  }

  @AfterEach
  void stop() {
    started.forEach(process -> process.descendants().forEach(ProcessHandle::destroyForcibly));
    started.forEach(Process::destroyForcibly);
  }

  /// Starts a line of bash in which `"$@"` is `sampo`.
  private Process start(String line) throws IOException {
    var words = new ArrayList<>(List.of("bash", "-c", line, "bash"));
    words.addAll(Program.client());
    words.addAll(List.of("--endpoints=" + endpoint, "--command-timeout=60s"));
    var process =
        new ProcessBuilder(words).directory(directory.toFile()).redirectErrorStream(true).start();
    started.add(process);
    return process;
  }

  private static void signal(String name, Process process) {
    var kill = List.of("bash", "-c", "kill -%s %d".formatted(name, process.pid()));
    assertThat(Processes.run(Map.of(), "", kill).exitCode()).isZero();
  }

  private static int exitCode(Process process) throws InterruptedException {
    assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).as("has exited").isTrue();
    return process.exitValue();
  }

  private static String output(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
  }

  private static void until(Callable<Boolean> condition) {
    await().until(condition);
  }

  private long put(ByteString key, String value) {
    var pair = PutRequest.newBuilder().setKey(key).setValue(RawText.bytes(value));
    return node.kv().put(pair.build()).join().getHeader().getRevision();
  }

  private long keys(String prefix) {
    var range = KeySelection.range(RawText.bytes(prefix), null, true, false);
    var request = RangeRequest.newBuilder().setKey(range.first()).setRangeEnd(range.end());
    return node.kv().range(request.build()).join().getCount();
  }

  /// A shell lets its background jobs ignore SIGINT.
  @ParameterizedTest
  @CsvSource({
    "TERM, exec \"$@\" lock job -- touch ran",
    "INT,  trap \"\" INT; exec \"$@\" lock job --ttl=600 -- touch ran",
    "INT,  trap \"\" INT; exec \"$@\" elect job me"
  })
  void aSignalEndsTheWaitAndLeavesNothingBehind(String signal, String line) throws Exception {
    var holder = RawText.bytes("job/holder");
    put(holder, "");
    var waiter = start(line);
    until(() -> keys("job/") == 2);
    signal(signal, waiter);
    assertThat(exitCode(waiter)).isOne();
    assertThat(output(waiter)).isEqualTo("Error: context canceled: stopped by a signal\n");
    var _ = node.kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(holder).build()).join();
    assertThat(keys("job/")).isZero();
    assertThat(directory.resolve("ran")).doesNotExist();
  }

  @Test
  void aJobKeepsItsLockAfterASignal() throws Exception {
    var holder = start("exec \"$@\" lock job -- sh -c 'touch runs; read line; exit 7'");
    until(() -> Files.exists(directory.resolve("runs")));
    signal("TERM", holder);
    // The JVM starts this thread when it has received the signal.
    until(() -> hasThread(holder, "orderly-end"));
    assertThat(keys("job/")).isOne();
    holder.getOutputStream().close();
    assertThat(exitCode(holder)).isEqualTo(7);
    assertThat(keys("job/")).isZero();
  }

  private static boolean hasThread(Process process, String name) {
    var search = "grep -qsx %s /proc/%d/task/*/comm".formatted(name, process.pid());
    return Processes.run(Map.of(), "", List.of("sh", "-c", search)).exitCode() == 0;
  }

  @Test
  void anObserverEndsWithSuccess() throws Exception {
    put(RawText.bytes("role/1"), "me");
    var observer = start("exec \"$@\" elect -l role");
    assertThat(observer.inputReader().readLine()).isEqualTo("role/1");
    signal("TERM", observer);
    assertThat(exitCode(observer)).isZero();
  }

  @Test
  void anInterruptedVerificationLeavesNoKeys() throws Exception {
    var verify = start("exec \"$@\" verify --seconds=600 --prefix=v/ --rate=1000 --leases=0");
    until(() -> keys("v/") > 0);
    signal("TERM", verify);
    assertThat(exitCode(verify)).isNotZero();
    assertThat(keys("v/")).isZero();
  }

  /// No further output comes that could fail.
  @ParameterizedTest
  @ValueSource(
      strings = {"watch role/1 --rev={revision}", "elect -l role", "lease keep-alive {id}"})
  void aClosedPipeEndsACommandThatWaits(String command) throws Exception {
    long revision = put(RawText.bytes("role/1"), "me");
    var grant = LeaseGrantRequest.newBuilder().setTTL(900).build();
    long lease = node.leases().grant(grant, Caller.inside(Runnable::run)).join().getID();
    var line =
        command.replace("{revision}", "" + revision).replace("{id}", Long.toHexString(lease));
    var process = start("exec \"$@\" " + line);
    assertThat(process.inputReader().readLine()).isNotEmpty();
    process.getInputStream().close();
    assertThat(exitCode(process)).isEqualTo(141);
  }

  @Test
  void theProgramOfALockGetsExactBytesAndNothingOfTheJvm() throws Exception {
    Files.writeString(
        directory.resolve("job"),
        """
        printf '[%s]' "$@" "$ODD" "${ETCD_LOCK_KEY%/*}"
        ls -l /proc/$$/fd | grep -c 'socket\\|jar\\|modules'
        exec grep SigBlk /proc/self/status
        """);
    var lock =
        start(
            "chmod +x job; LC_ALL=C ODD=$'\\xfe' ETCD_LOCK_KEY=outer/1 exec \"$@\" lock $'\\xfd' --"
                + " ./job $'\\xff\\n' $'\\xc3\\xa4' '' @job --ttl");
    assertThat(output(lock))
        .isEqualTo("[\377\n][\303\244][][@job][--ttl][\376][\375]0\nSigBlk:\t0000000000000000\n");
    assertThat(exitCode(lock)).isZero();
  }

  @Test
  void theProgramOfAWatchGetsExactBytes() throws Exception {
    long revision = put(RawText.bytes("k\udcff"), "\u00e4\n");
    var watch =
        start(
            ("LC_ALL=C exec \"$@\" watch $'k\\xff' --rev=%d --"
                    + " sh -c 'printf %%s \"$0$ETCD_WATCH_KEY$ETCD_WATCH_VALUE\"; exit 3' $'\\xfe'")
                .formatted(revision));
    assertThat(output(watch)).contains("\376\"k\\xff\"\"\303\244\\n\"", "exit status 3");
    assertThat(exitCode(watch)).isOne();
  }

  /// A label of more than 63 characters is rejected without a query to a name server.
  @Test
  void anUnknownHostIsOneLine() throws Exception {
    var words = new ArrayList<>(Program.client());
    words.addAll(
        List.of("get", "k", "--endpoints=" + "x".repeat(64) + ":2379", "--command-timeout=60s"));
    assertThat(Processes.run(Map.of(), "", words).err())
        .contains("unknown host", "DNS")
        .hasLineCount(1);
  }

  @Test
  void anUnreadableFileIsNamed() throws Exception {
    var asPlainUser = "[ $EUID != 0 ] || set -- setpriv --bounding-set=-all --inh-caps=-all \"$@\"";
    var commands =
        start(
            asPlainUser
                + "; touch ca; chmod 0 ca; mkdir -m 500 d; \"$@\" get k --cacert=ca; \"$@\""
                + " snapshot save d/x");
    assertThat(output(commands).lines())
        .hasSize(2)
        .allSatisfy(line -> assertThat(line).containsIgnoringCase("permission denied"));
  }
}
