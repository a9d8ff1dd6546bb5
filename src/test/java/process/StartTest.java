package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Processes;
import process.fixture.Program;

/// A member starts fast, or prints in one line why it cannot start. This class finds a rejected
/// startup that gives no reason, or changes data.
@Tag("process")
@Tag("slow")
final class StartTest {

  private Path folder = Path.of("");
  private MemberFlags flags = new MemberFlags("", folder, 0, 0, "", List.of());
  private final List<Member> started = new ArrayList<>();

  @BeforeEach
  void chooseAFolder() throws IOException {
    folder = Folders.create("Start-");
    flags = flags("m1", Ports.free());
  }

  @AfterEach
  void stopAll() {
    started.forEach(Member::close);
    Folders.delete(folder);
  }

  private MemberFlags flags(String name, int peerPort) {
    MemberFlags alone =
        new MemberFlags(name, folder.resolve(name), Ports.free(), peerPort, "", List.of());
    return alone.inCluster(name + "=" + alone.peerUrl());
  }

  private Member member(MemberFlags memberFlags) {
    Member member =
        new Member(Program.SAMPO, memberFlags, folder.resolve(memberFlags.name() + ".log"));
    started.add(member);
    return member;
  }

  private static int statusOfHealth(HttpClient http, String url) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(url + "/health")).build();
    return http.send(request, BodyHandlers.ofString()).statusCode();
  }

  /// One mistake for each step that can reject a startup: the parser, the settings, the bootstrap
  /// and the data directory. `sampo.cli.RefusalsTest` has the others.
  @ParameterizedTest
  @CsvSource({
    "--nonsense=1, nonsense",
    "--listen-client-urls=http://example.com:2379, example.com",
    "--initial-cluster=other=http://127.0.0.1:1, m1",
    "--data-dir=/dev/null/data, /dev/null"
  })
  void wrongFlagsAreRefusedInOneLine(String flag, String named) {
    assertRefused(flags.with(flag), named);
  }

  @Test
  void aClientPortThatIsTakenIsNamed() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + taken.getLocalPort();
      assertRefused(
          flags.with("--listen-client-urls=" + url), String.valueOf(taken.getLocalPort()));
    }
  }

  @Test
  void aPeerPortThatIsTakenIsNamed() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertRefused(flags("m1", taken.getLocalPort()), String.valueOf(taken.getLocalPort()));
    }
  }

  @Test
  void aDataDirectoryServesOneProcessOfOneMemberWhoseFlagsMayChange() throws Exception {
    Member first = member(flags);
    first.start();
    first.awaitServing();
    String same = "--data-dir=" + flags.dataDir();

    assertRefused(flags("m1", Ports.free()).with(same), flags.dataDir().toString());
    first.awaitServing();
    first.terminate();
    assertThat(first.awaitExit()).isZero();
    // Pekko has a log of its own for the time before and after that of the member.
    assertThat(first.log()).isNotEmpty().allMatch(line -> line.matches("\\d{4}-.*"));

    assertRefused(flags("m2", Ports.free()).with(same), flags.dataDir().toString());
    // As in etcd, the initial cluster counts only at the first startup.
    String more = flags.initialCluster() + ",m2=http://127.0.0.1:" + Ports.free();
    String url = "http://127.0.0.1:" + Ports.free();
    Member again = member(flags.inCluster(more).with("--listen-client-http-urls=" + url));
    again.start();
    again.awaitServing();
    try (HttpClient http = HttpClient.newHttpClient()) {
      assertThat(statusOfHealth(http, url)).isEqualTo(200);
      assertThat(statusOfHealth(http, flags.clientUrl())).as("only gRPC").isEqualTo(400);
    }
  }

  @Test
  void helpIsGivenWithoutStartingAnything() {
    Processes.Result result = Processes.run(Map.of(), "", Program.SAMPO.command(List.of("--help")));
    assertThat(result.exitCode()).isZero();
    assertThat(result.out()).contains("--initial-cluster", "--data-dir", "--election-timeout");
  }

  private static void assertRefused(MemberFlags wrong, String named) {
    Processes.Result result = Processes.run(Map.of(), "", Program.SAMPO.command(wrong.words()));
    assertThat(result.exitCode()).as("exit code of %s", result).isNotZero();
    List<String> output =
        Stream.concat(result.lines().stream(), result.err().lines())
            .filter(line -> !line.isBlank())
            .toList();
    assertThat(output).as("output for %s", wrong.more()).hasSize(1);
    assertThat(output.getFirst()).contains(named);
  }
}
