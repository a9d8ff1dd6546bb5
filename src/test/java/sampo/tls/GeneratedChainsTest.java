package sampo.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Program;

/// Presents generated chains to a member and to the newest etcd. This class finds a rule for name
/// constraints that is not etcd's. `-Dchains.seed` and `-Dchains.count` give other chains; a
/// handshake has room for the roots of 1,500.
@Tag("process")
final class GeneratedChainsTest {

  private static final long SEED = Long.getLong("chains.seed", 1);
  private static final int COUNT = Integer.getInteger("chains.count", 120);

  private static final String KINDS = "dns dns dns uri uri uri mail mail mail ip ip ip dir";
  private static final String DOMAINS =
      "test a.test a.test A.Test b.a.test c.b.a.test ba.test x_y.a.test other";
  private static final String ODD_HOSTS =
      "*.a.test *.test *b.a.test * a.test. .a.test b..a.test 10.0.0.1 [::1] ";
  private static final String USERS = "u u u U v \"u\" \\u u.v u..v";
  private static final String ADDRESSES =
      "10.0.0.1 10.128.0.1 192.168.0.1 ::1 fd00::1 ::ffff:10.0.0.1";
  private static final String NETWORKS =
      "10.0.0.0/8 10.0.0.0/9 10.0.0.1/32 0.0.0.0/0 ::/1 fd00::/8";
  private static final String MALFORMED =
      "-dns:. -dns:z. -uri:10.0.0.9 -mail:@z -ip:#09000000ff00ff00";

  /// @param words those of each certificate, from the root
  private record Sample(List<String> words, TestChain chain) {

    /// Go 1.27 parses no such certificate, and earlier versions do. `NameRulesTest` has Sampo's
    /// rules for it.
    boolean hasMappedAddress() {
      return words.stream().anyMatch(certificate -> certificate.contains("ip:::ffff:"));
    }
  }

  private final Random random = new Random(SEED);
  @TempDir private Path directory;

  @Test
  void aMemberAcceptsTheChainsThatEtcdAccepts() throws Exception {
    assumeFalse(
        System.getProperty("process.newest-etcd", "").isEmpty(),
        "-Dprocess.newest-etcd names no program");
    var free = TestChain.root("free", "").issue("leaf", "");
    var roots = new StringBuilder(TestCa.pem(free.certificates().getLast()));
    var samples = new ArrayList<Sample>();
    for (int i = 0; i < COUNT; i++) {
      samples.add(sample(i));
      roots.append(TestCa.pem(samples.getLast().chain().certificates().getLast()));
    }
    TestCa.write(directory.resolve("roots.pem"), roots.toString());
    new TestCa("ca").issue("server").write(directory, "server");
    try (var sampo = start(Program.SAMPO);
        var etcd = start(Program.NEWEST_ETCD)) {
      await().until(() -> serves(sampo, free) && serves(etcd, free));
      var differences = new ArrayList<String>();
      int accepted = 0;
      for (Sample sample : samples) {
        boolean expected = serves(etcd, sample.chain());
        accepted += expected ? 1 : 0;
        if (serves(sampo, sample.chain()) != expected && (expected || !sample.hasMappedAddress())) {
          differences.add(
              "only %s accepts %s".formatted(expected ? "etcd" : "Sampo", sample.words()));
        }
      }
      assertThat(differences).as("%d with seed %d", differences.size(), SEED).isEmpty();
      assertThat(accepted).as("both verdicts are common").isBetween(COUNT / 5, COUNT * 4 / 5);
    }
  }

  /// Most names and constraints of a chain are of one kind, so that they meet.
  private Sample sample(int number) throws Exception {
    String kind = pick(KINDS);
    int cas = 1 + random.nextInt(3);
    int constrained = random.nextInt(cas);
    var words = new ArrayList<String>();
    for (int i = 0; i < cas; i++) {
      // etcd does not start with a malformed root.
      words.add(
          "ca"
              + (i == constrained || oneIn(4) ? constraints(kind) : "")
              + (i > 0 && oneIn(30) ? " " + pick(MALFORMED) : "")
              + (i > 0 && oneIn(6) ? " " + name(kind) : ""));
    }
    words.add(oneIn(20) ? "" : name(kind) + (oneIn(4) ? " " + name(pick(KINDS)) : ""));
    var chain = TestChain.root("" + number, words.getFirst());
    for (int i = 1; i < words.size(); i++) {
      chain = chain.issue("level" + i + ".example", words.get(i));
    }
    return new Sample(words, chain);
  }

  private String constraints(String usualKind) {
    String kind = oneIn(8) ? pick(KINDS) : usualKind;
    String domain = oneIn(10) ? "" : (oneIn(4) ? "." : "") + pick(DOMAINS);
    String base =
        switch (kind) {
          case "ip" -> pick(NETWORKS);
          case "dir" -> pick("CN=level1.example CN=level2.example");
          case "mail" -> oneIn(3) ? "u@" + pick(DOMAINS) : domain;
          default -> domain;
        };
    return " %s%s:%s".formatted(pick("+ -"), kind, base)
        + (oneIn(5) ? " lax" : "")
        + (oneIn(3) ? constraints(usualKind) : "");
  }

  private String name(String kind) {
    String host = pick(oneIn(4) ? ODD_HOSTS : DOMAINS);
    return switch (kind) {
      case "ip" -> "ip:" + pick(ADDRESSES);
      case "dir" -> "dir:CN=other";
      case "mail" -> "mail:" + pick(USERS) + "@" + host;
      case "uri" ->
          "uri:"
              + (oneIn(15) ? "urn:" : pick("spiffe:// https://u@"))
              + host
              + pick(" /a :1/a ?a@b");
      default -> "dns:" + host;
    };
  }

  private boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  /// A space at either end adds the empty word.
  private String pick(String words) {
    String[] all = words.split(" ", -1);
    return all[random.nextInt(all.length)];
  }

  private Member start(Program program) {
    var flags = MemberFlags.alone(directory, program.name());
    var member =
        new Member(
            program,
            flags.with(
                "--listen-client-urls=https://" + flags.endpoint(),
                "--advertise-client-urls=https://" + flags.endpoint(),
                "--cert-file=" + directory.resolve("server.pem"),
                "--key-file=" + directory.resolve("server-key.pem"),
                "--trusted-ca-file=" + directory.resolve("roots.pem"),
                "--client-cert-auth=true"),
            directory.resolve(program + ".log"));
    member.start();
    return member;
  }

  private static boolean serves(Member member, TestChain chain) throws Exception {
    var sockets = chain.context(new InsecureTrust()).getSocketFactory();
    try (var socket = sockets.createSocket("127.0.0.1", member.flags().clientPort())) {
      socket.setSoTimeout((int) Member.TIMEOUT.toMillis());
      socket.setTcpNoDelay(true);
      socket.getOutputStream().write("GET /version HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      return new String(socket.getInputStream().readNBytes(12), US_ASCII).endsWith(" 200");
    } catch (SSLException | SocketException rejected) {
      return false;
    }
  }
}
