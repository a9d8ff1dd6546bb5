package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static process.PageData.awaitReport;

import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;
import process.fixture.Browser;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.FaultyDisk;
import process.fixture.Member;

/// The page and `doctor` on a new cluster. This class finds them showing more trouble than there
/// is.
@Tag("process")
@Tag("slow")
final class FalseAlarmsTest {

  @Order(1)
  @RegisterExtension
  static final FaultyDisk disk = new FaultyDisk();

  @Order(2)
  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(3)
          .withElections()
          .with("--initial-cluster-token=<i>staging")
          .withOne("m1", "--data-dir=" + disk.folder().resolve("data"));

  @RegisterExtension static final Browser browser = new Browser();

  private final Member first = cluster.member(0);

  @Test
  void aSlowFirstWriteIsNoSlowDiskButALaterOneIs() throws Exception {
    first.kill();
    cluster.heal();
    cluster.moveLeadership(cluster.member(1));
    delayAWrite();
    awaitReport(
        first,
        "history",
        "",
        history -> history.toString().matches(".*\"diskSyncP99Micros\":\\[[^]]*(\\d{7}|E[67]).*"));
    var health = new AtomicReference<String>();
    awaitReport(
        first,
        "health",
        "",
        now -> !health.updateAndGet(_ -> now.toString()).contains("The disk does not answer"));
    assertThat(health.get()).doesNotContainPattern("(takes|took) \\d+,\\d{3} ms");

    for (int i = 0; i < 20; i++) {
      await().ignoreExceptions().until(() -> PageData.put(first, Bytes.of("warm"), "") > 0);
    }
    awaitReport(first, "health", "", now -> health.getAndSet(now.toString()) != null);
    awaitReport(first, "health", "", now -> uptime(now.toString()) > uptime(health.get()) + 12);
    delayAWrite();
    awaitReport(
        first, "health", "", now -> now.toString().matches(".*(takes|took) \\d+,\\d{3} ms.*"));
  }

  private static int uptime(String health) {
    return Integer.parseInt(health.replaceFirst(".*\"uptimeSeconds\":(\\d+).*", "$1"));
  }

  private void delayAWrite() throws Exception {
    try (var _ = disk.stall()) {
      PageData.put(cluster.member(1), Bytes.of("delayed"), "");
      awaitReport(first, "health", "", now -> now.toString().contains("The disk does not answer"));
    }
  }

  @Test
  void loginsAreNoOverload() {
    try (var users = new PageData.Users(cluster)) {
      users.delayRoot(first);
      browser.open(first.flags().clientUrl() + "/#load");
      browser.find("input[name=user]").sendKeys("root");
      browser.find("input[name=password]").sendKeys("root", Keys.ENTER);
      browser.awaitMatch(".answer", "slow");
      assertThat(browser.text(".answer"))
          .as(browser::text)
          .doesNotContain("more requests than it can serve");
    }
  }

  /// A machine that lacks CPU time has short waits without any load, even for the page's requests.
  @ParameterizedTest
  @CsvSource({
    "bulk-reads, 10000, false",
    "proposals, 999999, false",
    "proposals, 1000000, true",
    "bulk-reads, 1000000, true",
    "passwords, 5000000, false"
  })
  void onlyAWaitOfASecondIsAnOverload(String queue, long micros, boolean isOverload) {
    browser.open(first.flags().clientUrl());
    var script =
        """
        const url = document.querySelector("[type=module]").src.replace("app.js", "load.js");
        const { Answer } = await import(url);
        const stages = {queue: 400000, disk: 0, replication: 0, apply: 100000, send: 0};
        const slowest = [{kind: "Range", totalMicros: 500000, stages}];
        const text = (node) => typeof node === "string" ? node
            : [node?.props?.children ?? []].flat().map(text).join("");
        return text(Answer({load: {slowest, clients: [], delays: [{queue: "%s", micros: %s}]}}))
        """;
    var answer = (String) browser.run(script.formatted(queue, micros));
    assertThat(answer).contains("80 % of their time waiting in the queue");
    assertThat(answer.contains("more requests than it can serve")).as(answer).isEqualTo(isOverload);
  }

  @Test
  void aMemberThatIsSilentNowIsNotTheReasonForItsOwnElection() {
    browser.open(first.flags().clientUrl());
    var script =
        """
        const url = document.querySelector("[type=module]").src.replace("app.js", "members.js");
        const { reason } = await import(url);
        const elections = [{term: 1, to: "2"}, {term: 2, from: "2", to: "2"}];
        const members = [{id: "1", report: {elections, stood: {}}}, {id: "2", name: "m2"}];
        return reason(elections[1], members)
        """;
    assertThat(browser.run(script)).isEqualTo("m2 led before, and was elected again.");
  }

  @Test
  void theFirstViewNamesTheClusterAndHasOneBannerForALostQuorum() {
    cluster.member(1).kill();
    cluster.member(2).kill();
    try {
      awaitReport(first, "member", "", report -> report.get("leader").isJsonNull());
      browser.open(first.flags().clientUrl());
      browser.awaitMatch("[role=alert]", "m2.*It does not answer");
      assertThat(browser.run("return document.querySelectorAll('.problem').length")).isEqualTo(1L);
      assertThat(browser.text("[role=alert]")).contains("m3");
      assertThat(browser.text("main")).startsWith("Clients cannot write");
      // No command starts these members.
      assertThat(browser.text("[role=alert]")).containsIgnoringCase("start ");
      assertThat(browser.text("[role=alert] .command")).isEmpty();
      assertThat(browser.text("table[aria-label=Members]")).doesNotContain("in step");
      assertThat(browser.text("header")).contains("of cluster <i>staging");
    } finally {
      cluster.heal();
    }
  }
}
