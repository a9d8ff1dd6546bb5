package process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Browser;
import process.fixture.Cluster;
import process.fixture.Program;

/// The web page during an upgrade from the release whose reports lack some figures.
@Tag("process")
@Tag("slow")
@Tag("long")
final class DashboardUpgradeTest {

  @RegisterExtension static final Cluster cluster = Cluster.ofRelease(Program.SAMPO_0_2_0, 3);
  @RegisterExtension static final Browser browser = new Browser();

  @Test
  void whatAnOlderMemberDoesNotReportIsMissingAndNotZero() {
    var upgraded = cluster.member(0);
    upgraded.kill();
    upgraded.runNext(Program.SAMPO);
    cluster.heal();
    browser.resize(1400, 900, "light");
    browser.open("http://" + upgraded.endpoint() + "/");
    browser.awaitText("Last backup\nunknown\nwithout m2, m3");
    browser.awaitText("MiB\t–\t0.2.0");
    browser.click("Load");
    browser.awaitMatch(".choice", "m2.*/s");
    browser.click("Watches");
    browser.awaitText("Nobody watches keys at m1, m2, m3.");
    browser.click("Health");
    browser.awaitMatch("figure[aria-label^=Resident]", "m1 \\d+ MiB\nm2 –\nm3 –");
    browser.awaitText("release 0.2.0 does not report backups");
    assertThat(browser.complaints()).isEmpty();
  }
}
