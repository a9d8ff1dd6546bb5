package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Browser;
import process.fixture.Cluster;
import process.fixture.FaultyDisk;
import process.fixture.Jetcd;
import process.fixture.Load;
import process.fixture.Member;
import process.fixture.Processes;
import process.fixture.Program;
import process.fixture.Scrape;

/// The disk of the leader does not answer for a while. Another member leads meanwhile, and the
/// stalled one follows it, because heartbeats wait for no disk: neither for the journal nor for the
/// log, which is on this disk too. It withdraws, so that clients with all endpoints notice nothing.
/// This class finds a thread of Raft that blocks on a real disk.
@Tag("process")
@Tag("slow")
final class StalledDiskTest {

  private static final int SOME_PUTS = 200;

  @Order(1)
  @RegisterExtension
  static final FaultyDisk disk = new FaultyDisk();

  @Order(2)
  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(3)
          .withElections()
          .withOne(
              "m1",
              "--data-dir=" + disk.folder().resolve("data"),
              "--log-outputs=stderr," + disk.folder().resolve("m1.log"));

  @RegisterExtension static final Browser browser = new Browser();

  private final Member stalled = cluster.member(0);
  private final List<Member> others = List.of(cluster.member(1), cluster.member(2));

  @Test
  void aLeaderWhoseDiskStallsHandsOverAndCatchesUpLater() throws Exception {
    cluster.moveLeadership(stalled);
    try (Load load = Load.start(others, "stall")) {
      load.awaitMore(SOME_PUTS);
      // The first load of cold members may have caused an election.
      cluster.moveLeadership(stalled);
      long began = System.nanoTime();
      try (var _ = disk.stall()) {
        Awaitility.await("another member leads")
            .until(() -> others.stream().anyMatch(Member::leads));
        System.out.printf(
            "figure: a new leader after the disk of the old one stalled: %d ms%n",
            (System.nanoTime() - began) / 1_000_000);
        load.awaitMore(10 * SOME_PUTS);
        assertThatClientsLeave();
        assertThat(get("/livez/disk").body()).startsWith("[-]disk failed");
        assertThat(get("/dashboard/api/health").body()).contains("The disk does not answer");
        assertThat(Scrape.of(stalled).values("sampo_disk_stall"))
            .hasSize(2)
            .allSatisfy((_, value) -> assertThat(value).isPositive());
        assertThat(cluster.awaitLeader()).as("the leader that all members follow").isIn(others);
      }
      var acknowledged = load.stop();
      // Until then, the member may send a read away.
      Awaitility.await("the end of the withdrawal").until(() -> get("/readyz").statusCode() == 200);
      acknowledged.assertKeptBy(stalled, "stall");
    }
    assertThat(get("/livez/disk").statusCode()).isEqualTo(200);
    assertThat(stalled.log())
        .anyMatch(line -> line.contains("m1: the disk stalls"))
        .anyMatch(line -> line.contains("m1 withdraws") && line.contains("its disk stalls"))
        .anyMatch(line -> line.contains("m1: the write to the journal is complete after"));
    open("cluster");
    browser.awaitText("m1 gave up the lead, because its disk stalled.");
  }

  /// The stalled member is the first endpoint of each client. A write that it served would fail. A
  /// starved machine can fail one too, or interrupt the withdrawal, so each round may be repeated.
  private void assertThatClientsLeave() {
    var withdrawn = Awaitility.await("the withdrawal").pollInSameThread().ignoreExceptions();
    withdrawn.untilAsserted(() -> {
      assertThat(get("/readyz").body()).contains("[-]withdrawal failed", "its disk stalls");
      assertThat(get("/dashboard/api/health").body()).contains("It has withdrawn");
    });
    try (var jetcd = Jetcd.of(cluster).build()) {
      var key = Jetcd.bytes("jetcd");
      withdrawn.untilAsserted(() -> {
        for (int put = 0; put < 10; put++) {
          Jetcd.await(jetcd.getKVClient().put(key, Jetcd.bytes("value " + put)));
        }
      });
    }
    var put = new ArrayList<>(Program.client());
    put.addAll(List.of("put", "sampo", "v", "--command-timeout=60s", "--dial-timeout=60s"));
    put.add("--endpoints=" + cluster.endpoints());
    withdrawn.until(() -> Processes.run(Map.of(), "", put).exitCode() == 0);
  }

  @Test
  void thePageNamesTheStalledDiskOfAnIdleMember() throws Exception {
    cluster.moveLeadership(others.getFirst());
    open("health");
    try (var _ = disk.stall()) {
      browser.awaitText("The disk does not answer");
    }
  }

  private void open(String view) {
    browser.open(others.getFirst().flags().clientUrl() + "/#" + view);
  }

  private HttpResponse<String> get(String path) throws Exception {
    try (var http = HttpClient.newHttpClient()) {
      var uri = URI.create(stalled.flags().clientUrl() + path);
      return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
  }
}
