package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.cli.RunInJvm.Ran;
import sampo.cli.connect.ExitCodes;
import sampo.config.flags.Flags;
import sampo.tls.TestCa;

/// Each client command names the cause and the remedy of each mistake in its connection.
///
/// This class finds a command that prints the error of a library in place of the cause.
@Tag("slow")
@Timeout(90)
final class CausesTest {

  private static final String UNHELPFUL =
      "(?s).*(io exception|UNKNOWN|UNAVAILABLE|\\bnull\\b|unknown reason|Exception|\\tat ).*";

  /// A command for each way in which commands call a member.
  private static final String COMMANDS =
      """
      get k
      put k v --user=root:password
      watch k
      lock k
      elect -l k
      lease keep-alive 1
      endpoint health
      endpoint status
      endpoint hashkv --cluster
      status
      defrag
      member add m2 --peer-urls=http://127.0.0.1:1
      doctor
      snapshot save {dir}/backup.db
      import --once --from={plain}
      make-mirror {plain}
      check perf
      bench put --total=1
      verify --seconds=1
      """;

  private static final int PLAIN = Ports.free();
  private static final int PLAIN_PEER = Ports.free();
  private static final int TLS = Ports.free();
  private static final int TLS_PEER = Ports.free();
  private static final List<SampoNode> MEMBERS = new ArrayList<>();

  /// Each mistake is tried with every fourth command, in turn; with `-Dcauses.step=1`, with all.
  private static final int STEP = Integer.getInteger("causes.step", 4);

  private static final AtomicInteger MISTAKES = new AtomicInteger();

  @TempDir private static Path directory;

  @BeforeAll
  static void start() throws Exception {
    var ca = new TestCa("ca");
    var other = new TestCa("other");
    TestCa.write(directory.resolve("ca.pem"), ca.pem());
    TestCa.write(directory.resolve("other.pem"), other.pem());
    TestCa.write(directory.resolve("secret"), "0123456789abcdef".repeat(4));
    ca.issueForHost("localhost").write(directory, "member");
    other.issue("stranger").write(directory, "stranger");
    start("http", PLAIN, PLAIN_PEER, "");
    start(
        "https",
        TLS,
        TLS_PEER,
        " --cert-file={dir}/member.pem --key-file={dir}/member-key.pem --client-cert-auth"
            + " --trusted-ca-file={dir}/ca.pem --peer-secret-file={dir}/secret");
  }

  private static void start(String scheme, int port, int peerPort, String more) throws Exception {
    var flags =
        ("--name=m --data-dir={dir}/%2$d --listen-client-urls=%1$s://127.0.0.1:%2$d"
                + " --advertise-client-urls=%1$s://localhost:%2$d --listen-peer-urls=%3$s"
                + " --initial-advertise-peer-urls=%3$s --initial-cluster=m=%3$s")
            .formatted(scheme, port, "http://127.0.0.1:" + peerPort);
    var member = SampoNode.start(Flags.parse(filled(flags + more).split(" ")));
    MEMBERS.add(member);
    member.whenReady().toCompletableFuture().join();
  }

  @AfterAll
  static void stop() {
    MEMBERS.forEach(SampoNode::close);
  }

  private static String filled(String text) {
    return text.replace("{certificate}", "--cert={dir}/member.pem --key={dir}/member-key.pem")
        .replace("{stranger}", "--cert={dir}/stranger.pem --key={dir}/stranger-key.pem")
        .replace("{ca}", "--cacert={dir}/ca.pem")
        .replace("{dir}", directory.toString())
        .replace("{plain}", "127.0.0.1:" + PLAIN)
        .replace("{plain-peer}", "127.0.0.1:" + PLAIN_PEER)
        .replace("{tls}", "localhost:" + TLS)
        .replace("{tls-by-address}", "127.0.0.1:" + TLS)
        .replace("{tls-peer}", "localhost:" + TLS_PEER);
  }

  private static Ran sampo(String endpoint, String words) throws Exception {
    return RunInJvm.run(filled(endpoint), 0, List.of(filled(words).strip().split(" ")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          https://{plain}      | ''                          | does not use TLS    | http://
          {tls}                | ''                          | requires TLS        | --cacert
          {plain-peer}         | ''                          | peer port           | client URL
          https://{plain-peer} | ''                          | peer port           | client URL
          {tls-peer}           | ''                          | peer port           | client URL
          {tls-peer}           | {ca} {certificate}          | peer port           | client URL
          https://{tls}        | {certificate}               | unknown CA          | --cacert
          {tls}                | --cacert={dir}/other.pem    | unknown CA          | --cacert
          {tls-by-address}     | {ca} {certificate}          | not valid for       | host name
          {tls}                | {ca}                        | client certificate  | --cert
          {tls}                | {ca} {stranger}             | client certificate  | --cert
          {tls}                | --cacert={dir}/none.pem     | does not exist      | none.pem
          127.0.0.1:1          | ''                          | no member answers   | running
          unix:///no/socket    | ''                          | no such socket      | running
          """)
  void eachCommandNamesCauseAndRemedy(String endpoint, String flags, String cause, String remedy)
      throws Exception {
    var all = new SoftAssertions();
    var commands = COMMANDS.lines().toList();
    for (int i = MISTAKES.getAndIncrement() % STEP; i < commands.size(); i += STEP) {
      var command = commands.get(i);
      // On a loaded machine, a handshake must not end as a timeout.
      var ran = sampo(endpoint, command + " --dial-timeout=30s --command-timeout=30s " + flags);
      all.assertThat(ran.exit()).as(command).isIn(1, 2);
      all.assertThat(ran.err()).as(command).contains(cause, remedy).doesNotMatch(UNHELPFUL);
    }
    all.assertAll();
  }

  @Test
  void theRemedyHasTheFlagsOfTheOtherCluster() throws Exception {
    assertThat(sampo("{plain}", "import --once --from={tls}").err()).contains("--from-cacert");
    assertThat(sampo("{plain}", "make-mirror {tls}").err()).contains("--dest-cacert");
  }

  @Test
  void aWriteMovesOnFromEndpointsThatNeverReceivedIt() throws Exception {
    var ran = sampo("{tls},{plain-peer},https://{plain},{plain}", "put k v --command-timeout=30s");
    assertThat(ran.out()).as(ran.err()).isEqualTo("OK\n");
  }

  @Test
  void aPortThatNeverRespondsEndsAlsoCommandsWithoutATimeout() throws Exception {
    try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      for (var command : List.of("get k", "watch k", "elect -l k")) {
        var ran =
            sampo(
                "127.0.0.1:" + silent.getLocalPort(),
                command + " --dial-timeout=200ms --command-timeout=200ms");
        assertThat(ran.err()).contains("timeout").doesNotMatch(UNHELPFUL);
      }
    }
  }

  @Test
  void theCommandThatStartsANewMemberHasTheSecretIfTheClusterHasOne() throws Exception {
    var add = List.of(filled("member add m2 http://127.0.0.1:1 {ca} {certificate}").split(" "));
    assertThat(RunInJvm.run(filled("{tls}"), 16, add).out())
        .contains("\n  sampo server --name=m2", "--peer-secret-file=", "--cert-file=");
    assertThat(RunInJvm.run(filled("{plain}"), 15, add.subList(0, 4)).out())
        .contains("\n  sampo server --name=m2")
        .doesNotContain("--peer-secret-file", "--cert-file");
  }

  @Test
  void anErrorOfAFileHasItsReason() {
    var missing = directory.resolve("missing");
    assertThat(
            Stream.<IoAction>of(
                    () -> Files.readString(missing),
                    () -> Files.createFile(directory.resolve("ca.pem")),
                    () -> {
                      throw new AccessDeniedException("/etc/x.db");
                    })
                .map(CausesTest::explained))
        .containsExactly(
            missing + ": no such file or directory",
            directory.resolve("ca.pem") + ": file exists",
            "/etc/x.db: permission denied");
  }

  private interface IoAction {
    void run() throws IOException;
  }

  private static String explained(IoAction action) {
    try {
      action.run();
      return "no failure";
    } catch (IOException e) {
      return ExitCodes.reason(new CompletionException(e));
    }
  }
}
