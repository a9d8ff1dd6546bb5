package sampo.cli.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import process.fixture.Ports;
import process.fixture.Program;
import sampo.cli.RunInJvm;
import sampo.cli.RunInJvm.Ran;
import sampo.tls.TestCa;

/// `sampo check move` beside a real etcd. The new member has etcd's settings, but for one fault.
@Tag("process")
@Timeout(300)
final class MoveCheckTest {

  private static final String USER = System.getProperty("user.name");

  private final TestCa ca = new TestCa("first");
  private final TestCa second = new TestCa("second");
  private final int port = Ports.free();
  private final String peer = "http://127.0.0.1:" + Ports.free();
  private final Map<String, String> flags = new LinkedHashMap<>();
  private final List<Process> processes = new ArrayList<>();
  private String endpoint = "https://127.0.0.1:" + port;
  @TempDir private Path directory;

  @BeforeEach
  void writeFiles() {
    assumeTrue(Files.exists(Path.of("/proc/net/tcp")), "the check needs Linux");
    ca.issue("member").write(directory, "member");
    ca.issue("root").write(directory, "root");
    write("ca.pem", ca.pem());
    set(
        flags,
        "name=m1",
        "initial-cluster=m1=" + peer,
        "listen-peer-urls=" + peer,
        "initial-advertise-peer-urls=" + peer,
        "listen-client-urls=" + endpoint,
        "advertise-client-urls=" + endpoint,
        "cert-file=" + file("member.pem"),
        "key-file=" + file("member-key.pem"),
        "trusted-ca-file=" + write("both.pem", ca.pem() + second.pem()),
        "client-cert-auth=true");
  }

  @AfterEach
  void stop() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private String write(String name, String text) {
    TestCa.write(directory.resolve(name), text);
    return file(name);
  }

  /// @param changes `name=value`, or a name to remove
  private static List<String> set(Map<String, String> flags, String... changes) {
    for (String change : changes) {
      String[] parts = change.split("=", 2);
      flags.compute(parts[0], (_, _) -> parts.length == 1 ? null : parts[1]);
    }
    return flags.entrySet().stream().map(one -> "--" + one).toList();
  }

  private void start(Program etcd, Map<String, String> variables, String... changes)
      throws IOException {
    assumeTrue(etcd.missing().isEmpty());
    var words = new ArrayList<>(set(flags, changes));
    words.add("--data-dir=" + file("etcd"));
    var builder = new ProcessBuilder(etcd.command(words)).redirectErrorStream(true);
    builder.environment().putAll(variables);
    processes.add(builder.redirectOutput(directory.resolve("etcd.log").toFile()).start());
    Awaitility.await().until(() -> asRoot("endpoint health").exit() == 0);
    flags.put("data-dir", file("data"));
  }

  private Ran asRoot(String command) throws Exception {
    var words = new ArrayList<>(List.of(command.split(" ", -1)));
    if (endpoint.startsWith("https")) {
      words.add("--cacert=" + file("ca.pem"));
      words.addAll(List.of("--cert=" + file("root.pem"), "--key=" + file("root-key.pem")));
    }
    return RunInJvm.run(endpoint, 0, words);
  }

  private Ran check(List<String> options, String... changes) throws Exception {
    var words = new ArrayList<>(List.of("check", "move"));
    if (options.stream().noneMatch(option -> option.startsWith("--service-user"))) {
      words.add("--service-user=" + USER);
    }
    words.addAll(options);
    words.add("--");
    words.addAll(set(new LinkedHashMap<>(flags), changes));
    return RunInJvm.run(endpoint, 0, words);
  }

  private void passes(String... changes) throws Exception {
    var ran = check(List.of(), changes);
    assertThat(ran.exit()).as(ran.err()).isZero();
    assertThat(ran.out()).startsWith("ready for the move");
  }

  /// The changes cause exactly one finding.
  private void finds(String finding, String... changes) throws Exception {
    assertOnly(finding, check(List.of(), changes));
  }

  private static void assertOnly(String finding, Ran ran) {
    assertThat(ran.err().lines().filter(line -> line.matches("m1: (PROBLEM|UNKNOWN).*")))
        .as(ran.err())
        .singleElement()
        .asString()
        .containsPattern(finding);
    assertThat(ran.exit()).isOne();
    assertThat(ran.out()).isEmpty();
  }

  private String[] certificate(TestCa.Issued issued) {
    issued.write(directory, "new");
    return new String[] {"cert-file=" + file("new.pem"), "key-file=" + file("new-key.pem")};
  }

  private List<Object> state() throws Exception {
    var state = new ArrayList<Object>();
    for (String command : List.of("endpoint hashkv", "auth status", "alarm list", "lease list")) {
      state.add(asRoot(command).out());
    }
    try (Stream<Path> all = Files.list(directory)) {
      all.sorted().forEach(state::add);
    }
    return state;
  }

  /// The guide checks all machines at once, and compares the lines in their common output.
  @Test
  void theVerdictIsOneWrite() throws Exception {
    start(Program.ETCD, Map.of());
    var words = new ArrayList<>(List.of("check", "move", "--service-user=" + USER, "--"));
    words.addAll(set(flags));
    assertThat(RunInJvm.writes(endpoint, words))
        .singleElement()
        .asString()
        .matches("ready for the move: .*\\R");
  }

  @ParameterizedTest
  @EnumSource(names = {"ETCD", "NEWEST_ETCD"})
  void eachNarrowingIsFound(Program etcd) throws Exception {
    String other = "https://127.0.0.2:" + port;
    String metrics = "http://127.0.0.1:" + Ports.free();
    start(
        etcd,
        Map.of("ETCD_MAX_TXN_OPS", "500"),
        "listen-client-urls=" + endpoint + "," + other,
        "listen-metrics-urls=" + metrics,
        "quota-backend-bytes=4000000000",
        "auto-compaction-retention=1",
        "max-request-bytes=4000000");
    finds("limits: max-txn-ops is 500 in etcd");
    flags.put("max-txn-ops", "500");
    var before = state();
    passes();
    passes("listen-client-urls=https://0.0.0.0:" + port);
    assertThat(state()).isEqualTo(before);

    finds(
        "addresses: etcd serves at " + endpoint,
        "listen-client-urls=" + other,
        "advertise-client-urls=" + other);
    finds("addresses: advertise-client-urls", "advertise-client-urls=https://127.0.0.3:" + port);
    finds("members: initial-advertise-peer-urls", "listen-peer-urls=" + peer.replace(".1:", ".2:"));
    finds("at " + other, "listen-client-urls=" + endpoint + ",http://127.0.0.2:" + port);
    finds("addresses: etcd serves at " + metrics, "listen-metrics-urls");
    finds("limits: max-request-bytes is 4000000", "max-request-bytes");
    finds("limits: quota-backend-bytes is 4000000000", "quota-backend-bytes");
    finds("disk: .* would reject all writes", "quota-backend-bytes=1000");
    finds("limits: .*auto-compaction-retention", "auto-compaction-retention");
    finds("members: etcd's members", "initial-cluster=m1=" + peer + ",m2=http://127.0.0.2:1");
    finds("gateway: etcd has the JSON gateway", "enable-grpc-gateway=false");
    assertThat(check(List.of("--accept=limits"), "max-request-bytes").exit()).isZero();
    assertThat(check(List.of("--accept=clients"), "max-request-bytes").exit()).isOne();

    passes(certificate(ca.issue("renewed")));
    finds("certificate: .* lacks .*: 127.0.0.1$", certificate(ca.issueForHost("localhost")));
    finds("certificate: .* not from the CA", certificate(second.issue("member")));
    write("namesake.pem", ca.pem() + new TestCa("second").pem());
    finds("clients: .* CN=second", "trusted-ca-file=" + file("ca.pem"));
    finds("clients: .* CN=second", "trusted-ca-file=" + file("namesake.pem"));
    finds("clients: .* anybody", "trusted-ca-file", "client-cert-auth");
    finds("clients: .*tls-min-version", "tls-min-version=TLS1.3");
  }

  @ParameterizedTest
  @EnumSource(names = {"ETCD", "NEWEST_ETCD"})
  void clientsThatWouldBeLockedOutAreNamed(Program etcd) throws Exception {
    start(etcd, Map.of());
    var stranger = check(List.of(), certificate(new TestCa("first").issue("member")));
    assertThat(stranger.err())
        .contains("PROBLEM certificate", "UNKNOWN health", "UNKNOWN disk", "UNKNOWN auth");
    String password = "auth-root-password-file=" + write("password", "secret\n");
    String gateway = "grpc-gateway-cert-auth=true";
    finds("authentication: authentication is off in etcd", password, gateway);
    assertOnly("gateway: .* Patroni", check(List.of("--accept=authentication"), password));
    write("password", "x".repeat(73));
    assertOnly("files: .* 72", check(List.of("--accept=authentication"), password, gateway));

    for (String command : List.of("user add root:secret", "auth enable")) {
      String before = asRoot("auth status").out();
      assertThat(asRoot(command).exit()).isZero();
      assertThat(asRoot("auth status").out()).contains("AuthRevision").isNotEqualTo(before);
    }
    passes();
    finds("password: .* not root's password", password);
    write("password", "secret\n");
    passes(password);
    finds("authentication: clients log in to etcd by certificate", "client-cert-auth");
  }

  @ParameterizedTest
  @EnumSource(names = {"ETCD", "NEWEST_ETCD"})
  void clientsThatCouldPoseAsMembersAreFound(Program etcd) throws Exception {
    String secure = peer.replace("http:", "https:");
    start(
        etcd,
        Map.of(),
        "initial-cluster=m1=" + secure,
        "listen-peer-urls=" + secure,
        "initial-advertise-peer-urls=" + secure,
        "peer-cert-file=" + file("member.pem"),
        "peer-key-file=" + file("member-key.pem"),
        "peer-trusted-ca-file=" + file("ca.pem"),
        "peer-client-cert-auth=true",
        "peer-cert-allowed-cn=member",
        "cors=https://ui.example:8443");
    assertThat(check(List.of()).out()).matches("ready .* peers with certificates\\s*");
    finds("gateway: .* more requests of web pages", "cors");
    finds("members: .* CN=second could pose", "peer-trusted-ca-file=" + file("both.pem"));
    finds("members: .*peer-cert-allowed-cn", "peer-cert-allowed-cn");
    finds("members: .*peer-cert-allowed-cn", "peer-cert-allowed-cn=member,root");
    finds("members: .* anybody", "peer-trusted-ca-file", "peer-client-cert-auth");
  }

  @ParameterizedTest
  @EnumSource(names = {"ETCD", "NEWEST_ETCD"})
  void aRootWithoutAPasswordIsNoUnknownAuthentication(Program etcd) throws Exception {
    start(etcd, Map.of());
    for (String command : List.of("user add root --no-password", "auth enable")) {
      assertThat(asRoot(command).exit()).isZero();
    }
    finds("PROBLEM password", "auth-root-password-file=" + write("password", "secret"));
  }

  @ParameterizedTest
  @EnumSource(names = {"ETCD", "NEWEST_ETCD"})
  void aMemberThatCouldNotStartIsFound(Program etcd) throws Exception {
    endpoint = "http://127.0.0.1:" + port;
    set(flags, "listen-client-urls=" + endpoint, "advertise-client-urls=" + endpoint);
    set(flags, "cert-file", "key-file", "trusted-ca-file", "client-cert-auth");
    finds("ports: no etcd", "data-dir=" + file("data"));
    start(etcd, Map.of());
    Files.createDirectories(directory.resolve("data/lost+found"));
    passes();
    assertOnly("disk: .* no empty", check(List.of("--accept=disk"), "data-dir=" + file("etcd")));
    assertOnly("disk: .* start empty", check(List.of("--data-dir=" + file("other"))));
    finds("disk: .* cannot be written", "data-dir=" + file("ca.pem/data"));
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      finds("ports: another", "listen-metrics-urls=http://127.0.0.1:" + taken.getLocalPort());
    }
    var missing = check(List.of(), "peer-secret-file=" + file("missing"));
    assertThat(missing.err()).contains("missing does not exist");
    assertThat(missing.exit()).isOne();
    assertOnly("UNKNOWN files", check(List.of("--service-user=no-such-user")));

    String secret = "peer-secret-file=" + write("secret", "2d".repeat(32));
    String line = check(List.of(), secret).out();
    write("secret", "3c".repeat(32));
    assertThat(check(List.of(), secret).out()).startsWith("ready").isNotEqualTo(line);
    if (USER.equals("root")) {
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
      Files.setPosixFilePermissions(Path.of(file("secret")), Set.of());
      var ran = check(List.of("--service-user=nobody"), secret);
      assertThat(ran.err()).contains("PROBLEM files: the user nobody cannot read");
    }

    assertThat(asRoot("snapshot save --fence " + file("etcd.db")).exit()).isZero();
    finds("health: etcd is not healthy");
  }
}
