package sampo.cli;

import static java.util.Comparator.naturalOrder;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import process.fixture.Bytes;
import process.fixture.Folders;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.config.Settings;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Nodes;
import sampo.tls.TestCa;

/// A member that cannot start prints one line with the right cause and what to do.
///
/// Each case spoils a copy of the data of a real member, or its flags. Nothing is replaced by a
/// stub: the member would run if it could.
///
/// This class finds a failed startup that prints a stack trace or a wrong remedy.
@Tag("process")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RefusalsTest {

  private static final String LOST = "When a member has lost its data";
  private static final String REBUILD = "the next start makes the store again from the log";

  private Path folder = Path.of("");

  /// The flags with which the data were written.
  private MemberFlags sound = new MemberFlags("", folder, 0, 0, "", List.of());

  /// Makes a start impossible.
  @FunctionalInterface
  private interface Spoil {
    /// @param member the folder `member` of the data
    void spoil(Path member) throws IOException;
  }

  /// @param flags flags that replace those of a sound member; `DIR` stands for the folder of the
  ///   test
  /// @param said parts of the line that the member prints
  private record Refusal(String name, Spoil spoil, List<String> flags, List<String> said) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static Refusal flags(String flags, String... said) {
    return new Refusal(flags, _ -> {}, List.of(flags.split(" ", -1)), List.of(said));
  }

  private static Refusal withoutData(String flag, String... said) {
    return new Refusal(flag, Folders::delete, List.of(flag), List.of(said));
  }

  private static Refusal data(String name, Spoil spoil, String... said) {
    return new Refusal(name, spoil, List.of(), List.of(said));
  }

  @BeforeAll
  void writeData() throws Exception {
    folder = Folders.create("Refusals-");
    var bare =
        new MemberFlags("m1", folder.resolve("sound"), Ports.free(), Ports.free(), "", List.of());
    sound = bare.inCluster("m1=" + bare.peerUrl());
    var ca = new TestCa("ca");
    TestCa.write(folder.resolve("ca.pem"), ca.pem());
    ca.issue("member").write(folder, "m1");
    ca.issue("other").write(folder, "other");
    Files.writeString(folder.resolve("text"), "nothing of use");
    Files.writeString(folder.resolve("unknown.yml"), "name: m1\nnonsense: 1\n");
    Files.writeString(folder.resolve("empty"), "");
    // Each start moves what the one before has written from the logs of LevelDB to its tables.
    for (int i = 0; i < 3; i++) {
      try (var member = Nodes.start(sound)) {
        var put = PutRequest.newBuilder().setKey(Bytes.of("key")).setValue(Bytes.of("value"));
        var _ = member.kv().put(put.build()).get();
      }
    }
  }

  @AfterAll
  void delete() {
    Folders.delete(folder);
  }

  private static Path newest(Path part, String name) throws IOException {
    try (Stream<Path> files = Files.walk(part)) {
      return files
          .filter(it -> it.getFileName().toString().contains(name))
          .max(naturalOrder())
          .get();
    }
  }

  private static void flip(Path file, long at) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[(int) (at < 0 ? bytes.length + at : at)] ^= 1;
    Files.write(file, bytes);
  }

  static Stream<Refusal> wrongFlags() {
    return Stream.of(
        flags("--nonsense=1", "--nonsense"),
        flags("--data-dri=x", "--data-dri", "--data-dir"),
        flags("--listen-client-urls=nowhere", "nowhere", "http"),
        flags("--listen-client-urls=http://example.com:2379", "example.com", "IP"),
        flags("--listen-client-urls=http://127.0.0.1:99999", "99999"),
        flags("--listen-client-urls=http://127.0.0.1:1/path", "path"),
        flags("--listen-peer-urls=unix:///socket", "unix:///socket", "host:port"),
        flags(
            "--listen-client-urls=http://203.0.113.1:2379",
            "203.0.113.1",
            "no address of this machine"),
        flags("--advertise-client-urls=", "--advertise-client-urls is required"),
        flags("--listen-peer-urls=ftp://127.0.0.1:1", "ftp", "http or https"),
        withoutData(
            "--initial-cluster=other=http://127.0.0.1:1", "no member of this --name", "other"),
        withoutData(
            "--initial-cluster=m1=http://127.0.0.1:1", "missing from", "http://127.0.0.1:1"),
        withoutData("--initial-cluster=m1", "--initial-cluster wants name=url"),
        flags("--initial-cluster-state=old", "new, existing or auto", "old"),
        flags("--election-timeout=100", "5 times", "--heartbeat-interval"),
        flags("--heartbeat-interval=soon", "--heartbeat-interval", "soon"),
        withoutData("--name=", "--name"),
        flags("--log-level=loud", "--log-level is debug, info", "loud"),
        flags("--auto-compaction-mode=never", "periodic or revision"),
        flags("--max-request-bytes=0", "--max-request-bytes must be from 1"),
        flags("--feature-gates=Magic=true", "no gate \"Magic\"; there are"),
        flags("--config-file=DIR/none.yml", "none.yml does not exist"),
        flags("--config-file=DIR/unknown.yml", "unknown.yml", "nonsense"),
        flags("--config-file=DIR/text", "text"));
  }

  static Stream<Refusal> wrongCertificates() {
    String https = "--listen-client-urls=https://127.0.0.1:1 ";
    return Stream.of(
        flags(https + "--cert-file= --key-file=", "--cert-file", "--key-file"),
        flags(https + "--cert-file=DIR/m1.pem", "--cert-file and --key-file must both be given"),
        flags(https + "--cert-file=DIR/none.pem --key-file=DIR/m1-key.pem", "none.pem", "exist"),
        flags(https + "--cert-file=DIR/text --key-file=DIR/m1-key.pem", "text", "certificate"),
        flags(https + "--cert-file=DIR/m1.pem --key-file=DIR/text", "text", "key"),
        flags(https + "--cert-file=DIR/m1.pem --key-file=DIR/other-key.pem", "other-key.pem"),
        flags(
            https + "--cert-file=DIR/m1.pem --key-file=DIR/m1-key.pem --trusted-ca-file=DIR/empty",
            "empty"),
        flags("--peer-secret-file=DIR/none", "none", "exist"),
        flags("--peer-secret-file=DIR/empty", "empty"));
  }

  static Stream<Refusal> wrongFolders() {
    return Stream.of(
        data(
            "a file instead of a folder",
            member -> {
              Folders.delete(member);
              Files.writeString(member, "");
            },
            "is not a directory"),
        data(
            "the folder of an etcd member",
            member -> {
              Folders.delete(member);
              Files.createDirectories(member.resolve("wal"));
              Files.createFile(Files.createDirectory(member.resolve("snap")).resolve("1-2.snap"));
            },
            "has the data of an etcd member",
            "give another --data-dir"),
        data(
            "a manifest of another version",
            member ->
                Files.writeString(member.resolve("manifest"), "layout 2\nchecksum 4f0a6fd9\n"),
            "manifest",
            LOST),
        data("no manifest", it -> Files.delete(it.resolve("manifest")), "manifest", "bring"),
        data("a flipped bit in the manifest", it -> flip(it.resolve("manifest"), 40), "checksum"));
  }

  static Stream<Refusal> wrongJournals() {
    return Stream.of(
        data(
            "no journal",
            it -> Folders.delete(it.resolve("journal")),
            "journal",
            "is missing",
            LOST),
        data(
            "a journal without its root",
            it -> Files.delete(newest(it.resolve("journal"), "CURRENT")),
            "CURRENT is missing",
            LOST),
        data(
            "a journal without its manifest",
            it -> Files.delete(newest(it.resolve("journal"), "MANIFEST")),
            "journal is damaged",
            "No such file",
            LOST),
        data(
            "a flipped bit in the manifest of the journal",
            it -> flip(newest(it.resolve("journal"), "MANIFEST"), 20),
            "journal is damaged",
            "checksum mismatch",
            LOST),
        data(
            "a flipped bit in a table of the journal",
            it -> flip(newest(it.resolve("journal"), ".sst"), 20),
            "journal is damaged",
            "checksum mismatch",
            LOST),
        data(
            "a missing table of the journal",
            it -> Files.delete(newest(it.resolve("journal"), ".sst")),
            "journal is damaged",
            LOST),
        data(
            "a flipped bit in the log of the journal",
            it -> flip(newest(it.resolve("journal"), ".log"), 30),
            "journal is damaged",
            "is not what was written",
            LOST),
        data(
            "a flipped bit in the stamp of the journal",
            it -> flip(it.resolve("journal/stamp"), 3),
            "its file stamp",
            LOST));
  }

  static Stream<Refusal> wrongStores() {
    return Stream.of(
        data(
            "a store without its root",
            it -> Files.delete(it.resolve("store/CURRENT")),
            "CURRENT is missing",
            REBUILD),
        data(
            "a flipped bit in a table of the store",
            it -> flip(newest(it.resolve("store"), ".sst"), 20),
            "store is damaged",
            REBUILD),
        data(
            "a missing table of the store",
            it -> Files.delete(newest(it.resolve("store"), ".sst")),
            "store is damaged",
            REBUILD),
        data(
            "a store without its stamp",
            it -> Files.delete(it.resolve("store/stamp")),
            "another member's, or a copy",
            REBUILD),
        data(
            "a store in which damage was found before",
            it -> Files.writeString(it.resolve("store/damaged"), "a row is unreadable"),
            "as was found before: a row is unreadable",
            REBUILD));
  }

  @ParameterizedTest
  @MethodSource({"wrongFlags", "wrongCertificates", "wrongFolders", "wrongJournals", "wrongStores"})
  void aMemberSaysWhyItDoesNotStart(Refusal refusal) throws IOException {
    Path dataDir = Files.createTempDirectory(folder, "spoilt");
    copy(sound.dataDir(), dataDir);
    refusal.spoil().spoil(dataDir.resolve("member"));
    var words = new ArrayList<>(List.of("--data-dir=" + dataDir));
    refusal.flags().stream()
        .map(flag -> flag.replace("DIR", folder.toString()).replace("PEER", sound.peerUrl()))
        .forEach(words::add);
    assertRefused(sound.with(words.toArray(String[]::new)), refusal.said());
  }

  @ParameterizedTest
  @MethodSource("portFlags")
  void aPortThatIsTakenIsNamed(String flag) throws IOException {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + taken.getLocalPort();
      String[] words =
          flag.contains("peer")
              ? new String[] {
                flag + url, "--initial-advertise-peer-urls=" + url, "--initial-cluster=m1=" + url
              }
              : new String[] {flag + url};
      assertRefused(
          sound.with("--data-dir=" + folder.resolve("new")).with(words),
          List.of("cannot listen at " + url, "another process"));
    }
  }

  static Stream<String> portFlags() {
    return Stream.of("--listen-client-urls=", "--listen-peer-urls=", "--listen-metrics-urls=");
  }

  @Test
  void aFolderInUseIsNamed() throws Exception {
    String shared = "--data-dir=" + folder.resolve("shared");
    var first = sound.with(shared);
    try (var _ = Nodes.start(first)) {
      var second = new MemberFlags("m1", folder, Ports.free(), Ports.free(), "", List.of());
      assertRefused(
          second.inCluster("m1=" + second.peerUrl()).with(shared),
          List.of("is in use by another member", "stop it, or give another --data-dir"));
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path path : all.filter(it -> !it.equals(from)).toList()) {
        if (!path.endsWith("reserve")) {
          Files.copy(path, to.resolve(from.relativize(path).toString()));
        }
      }
    }
  }

  private static void assertRefused(MemberFlags flags, List<String> said) {
    var err = new StringWriter();
    var words = new ArrayList<>(List.of("server"));
    words.addAll(flags.words());
    int code =
        Main.commandLine(RefusalsTest::startAndClose, Map.of())
            .setErr(new PrintWriter(err, true))
            .execute(words.toArray(String[]::new));
    assertThat(err.toString().lines()).singleElement().asString().contains(said);
    assertThat(err.toString()).doesNotContain("Exception", "org.", "java.");
    assertThat(code).isEqualTo(1);
  }

  private static SampoNode startAndClose(Settings settings) throws InterruptedException {
    SampoNode.start(settings).close();
    throw new AssertionError("the member has started");
  }
}
