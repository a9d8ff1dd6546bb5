package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Browser;
import process.fixture.Member;
import process.fixture.TroubledMember;

/// The web page names the causes of trouble that this test plants. [StalledDiskTest] plants a slow
/// disk. This class finds a cause that a member knows and the page does not show.
@Tag("process")
@Tag("slow")
final class PlantedCausesTest {

  @RegisterExtension static final TroubledMember member = new TroubledMember();
  @RegisterExtension static final Browser browser = new Browser();

  private static void awaitText(String text, Runnable cause) {
    Awaitility.await("the text " + text)
        .atMost(Member.TIMEOUT.multipliedBy(2))
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> {
          cause.run();
          return browser.text().contains(text);
        });
  }

  @Test
  void theFirstViewHasTheCriticalFindingsAndTheHealthViewAll() {
    browser.open("http://" + member.endpoint() + "/");
    browser.awaitText("m1: The certificate for clients ends in");
    assertThat(browser.text()).doesNotContain("nobody takes over");
    browser.open("http://" + member.endpoint() + "/#health");
    browser.awaitText("nobody takes over");
    browser.awaitText("has not run long enough for a forecast");
    assertThat(browser.complaints()).isEmpty();
  }

  /// The keys have to grow for more than a minute.
  @Test
  @Tag("long")
  void theHealthViewNamesAPrefixThatOnlyGrows() {
    browser.open("http://" + member.endpoint() + "/#health");
    var next = new int[1];
    awaitText(
        "The keys below \"jobs/\" only grow",
        () -> member.put("jobs/", next[0], next[0] += 300, 10));
  }
}
