package process;

import static org.assertj.core.api.Assertions.assertThat;
import static process.PageData.put;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Browser;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;

/// The web page in a real browser neither hides an outage, nor contradicts itself, nor freezes.
@Tag("process")
@Tag("slow")
final class DashboardTruthTest {

  @RegisterExtension static final Cluster cluster = Cluster.of(3).withElections().inMemory();
  @RegisterExtension static final Browser browser = new Browser();

  @AfterEach
  void theBrowserHasNothingToComplainAbout() {
    assertThat(browser.complaints()).isEmpty();
  }

  @Test
  void theSlowestRequestIsThatOfTheTableOrSaysWhyNot() {
    open(cluster.awaitLeader(), "");
    var script =
        """
        const url = document.querySelector("[type=module]").src.replace("app.js", "load.js");
        const { Answer } = await import(url);
        const slowest = arguments[0].map(([kind, totalMicros]) => ({kind, totalMicros,
          stages: {queue: 0, disk: totalMicros, replication: 0, apply: 0, send: 0}}));
        const place = document.createElement("div");
        preact.render(preact.h(Answer, {load: {slowest, clients: [], delays: []}}), place);
        return place.textContent
        """;
    var login = List.of("UserAdd", 844_000);
    var put = List.of("Put", 256_000);
    assertThat((String) browser.run(script, List.of(login, put)))
        .contains("Apart from requests that hash a password, the slowest took 256 ms.");
    assertThat((String) browser.run(script, List.of(put))).contains("The slowest took 256 ms.");
    assertThat((String) browser.run(script, List.of(login)))
        .contains("Only requests that hash a password were slow");
  }

  @Test
  void aKeyCanBeTypedIntoTheAddress() {
    Member member = cluster.awaitLeader();
    for (var name : List.of("/typed/a-b.c", "typed/ä b", "typed/100%")) {
      put(member, Bytes.of(name), "value of " + name);
      open(member, "keys/" + name);
      browser.awaitText("value of " + name);
    }
    browser.run("location.hash = '#keys/below//typed/'");
    browser.awaitText("a-b.c");
    browser.run("location.hash = '#constructor'");
    browser.awaitText("If one more member fails");
  }

  /// The exceptions are those of a view, of an effect, of a handler and of a promise.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Intl.DateTimeFormat = fail; location.hash = '#health'",
        "document.__defineSetter__('title', fail); location.hash = '#load'",
        "addEventListener('click', fail, {once: true}); document.body.click()",
        "Promise.resolve().then(fail)"
      })
  void anExceptionLeavesNoStalePage(String script) {
    open(cluster.awaitLeader(), "");
    browser.awaitText("all answer");
    // A browser hides the exceptions of the driver's own scripts from the page.
    browser.run(
        """
        const url = document.querySelector("[type=module]").src.replace("app.js", "lib.js");
        const fail = (await import(url)).bytesOf.bind(null, "?");
        """
            + script);
    browser.awaitText("This page has failed");
    assertThat(browser.text()).doesNotContain("all answer");
    browser.click("Load it again");
    browser.awaitText("all answer");
    assertThat(browser.complaints()).isNotEmpty();
  }

  @Test
  @Tag("long")
  void aTimeWithoutAQuorumStaysInTheEvents() {
    Member alone = cluster.awaitFollower();
    var others = cluster.members().stream().filter(member -> member != alone).toList();
    open(alone, "cluster");
    others.forEach(Member::pause);
    try {
      browser.awaitText(alone.name() + " has had no leader for ");
    } finally {
      others.forEach(Member::resume);
    }
    browser.awaitText("all answer");
    browser.awaitNone(".answer.bad");
    browser.awaitMatch(
        "[aria-label='Last events'] tbody",
        "(?s)^(?!.*has had).*" + alone.name() + " had no leader for \\d+ s");
  }

  private static void open(Member member, String view) {
    browser.open("http://" + member.endpoint() + "/#" + view);
  }
}
