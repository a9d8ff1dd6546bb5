package process;

import static org.assertj.core.api.Assertions.assertThat;
import static process.PageData.awaitReport;
import static process.PageData.bytes;
import static process.PageData.fill;
import static process.PageData.put;
import static process.PageData.value;
import static process.PageData.watch;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Context;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;
import process.fixture.Browser;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.MemberFlags;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// The web page in a real browser, while members fail and others write. This class finds faults
/// that need a browser: markup in keys, edits, logins and small screens. Each view has a test in
/// `ops/test --all`; rarer states of a view have the tag `long`.
@Tag("process")
@Tag("slow")
final class DashboardPageTest {

  private static final String VALUE = "{\"retries\": 3}";

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(3)
          .withElections()
          .inMemory()
          .with(
              "-Dsampo.dashboard.edit-without-auth=true",
              "-Dsampo.auth.password-threads=1",
              "--bcrypt-cost=8");

  @RegisterExtension static final Browser browser = new Browser();

  /// A blocked script, a style that the policy forbids or an exception would be here.
  @AfterEach
  void theBrowserHasNothingToComplainAbout() {
    assertThat(browser.complaints()).isEmpty();
  }

  @Test
  void theFirstViewHasTheFiguresOfTheCluster() {
    Member member = cluster.awaitFollower();
    long revision = put(member, Bytes.of("figures"), "");
    var all = RangeRequest.newBuilder().setKey(bytes(0)).setRangeEnd(bytes(0)).setCountOnly(true);
    long keys = member.kv(Member.TIMEOUT).range(all.build()).getCount();
    open(member, "");
    browser.awaitMatch("[aria-label=Revision]", String.format(Locale.US, "\n%,d$", revision));
    browser.awaitMatch("[aria-label=Keys]", String.format(Locale.US, "\n%,d$", keys));
    browser.awaitMatch("[aria-label=Requests]", "/s\nreads .*/s, writes .*/s$");
    browser.awaitText("Last backup\nnone");
    browser.awaitMatch("[data-name=Heap]", "\\d MiB of \\d+ MiB");
    browser.awaitMatch("[data-name=Resident]", "\\d MiB$");
  }

  /// CVE-2026-22028, which preact has from 10.26.5 to 10.28.1.
  @Test
  void jsonIsNotRenderedAsAnElement() {
    open(cluster.awaitLeader(), "");
    var script =
        """
        const place = document.createElement("div");
        const json = JSON.parse('{"type": "img", "props": {}, "constructor": null, "__v": 1}');
        preact.render(preact.h("p", null, json), place);
        return place.innerHTML
        """;
    assertThat(browser.run(script)).isEqualTo("<p></p>");
  }

  @Test
  void theTicksOfChartsAreRound() {
    open(cluster.awaitLeader(), "");
    var script =
        """
        const url = document.querySelector("[type=module]").src.replace("app.js", "chart.js");
        const { ticks, BYTES, TIME, NUMBER, RATE } = await import(url);
        return [[5e6, BYTES], [1e6, BYTES], [0, BYTES], [1300, TIME],
          [3, NUMBER], [204000, NUMBER], [0.7, RATE]]
          .map(([high, unit]) => ticks(high, unit).map(([, text]) => text).join("|")).join("\\n")
        """;
    assertThat(browser.run(script).toString().lines())
        .containsExactly(
            "0|2 MiB|4 MiB|6 MiB",
            "0|500 KiB|1,000 KiB",
            "0|1 B",
            "0|0.5 ms|1 ms|1.5 ms",
            "0|1|2|3",
            "0|100,000|200,000|300,000",
            "0|0.2|0.4|0.6|0.8");
  }

  /// Each view is loaded after the failure, so that only the members can remember the history.
  @Test
  @Tag("long")
  void aMemberThatIsDownIsNamedAndKeepsItsHistory() {
    open(cluster.member(0), "cluster");
    browser.awaitText("If one more member fails, the cluster goes on.");
    cluster.members().forEach(PageData::awaitCopies);
    Member leader = cluster.awaitLeader();
    Member shown = cluster.member(leader == cluster.member(0) ? 1 : 0);
    leader.kill();
    try {
      open(shown, "cluster");
      browser.awaitText(leader.name() + " does not answer: it has stopped, or the network is cut.");
      browser.awaitText(leader.name() + " was silent for an election timeout");
      browser.awaitText("If one more member fails, clients can neither write nor read");
      browser.awaitText("2 of 3 answer");
      browser.awaitMatch("[aria-label=Requests]", "without " + leader.name());
      for (var view : List.of("Load", "Watches")) {
        browser.click(view);
        browser.find(view.equals("Load") ? ".answer" : "[aria-label=Watchers]");
        browser.awaitText("Not included: " + leader.name() + " (no response).");
      }
      browser.click("Health");
      for (var chart : List.of("Heap in use", "Resident memory of the process")) {
        browser.awaitMatch(
            "figure[aria-label='" + chart + "']", leader.name() + " \\d+ MiB at .*\\d:\\d\\d");
      }
      browser.awaitMatch(
          "[aria-label=Findings]",
          "warning\t" + leader.name() + "\\s.*One more loss stops the cluster");
    } finally {
      cluster.heal();
    }
    browser.awaitText("all answer");
  }

  @Test
  @Tag("long")
  void rootLogsInWithoutAQuorumAndIsToldThatThePageMayBeStale() {
    Member alone = cluster.awaitFollower();
    var others = cluster.members().stream().filter(member -> member != alone).toList();
    try (var users = new PageData.Users(cluster)) {
      var token = users.token(alone, "root");
      others.forEach(Member::pause);
      try {
        awaitReport(
            alone,
            "member",
            token,
            report -> report.has("role") && report.get("leader").isJsonNull());
        logIn(alone, "cluster", "root");
        browser.awaitText("What it shows may be stale");
        browser.awaitText("Clients cannot write: 1 of 3 voting members answer");
        assertThat(browser.text("nav")).contains("Load", "Health").doesNotContain("Keys", "Users");
        assertThat(browser.text()).doesNotContainPattern("[0-9a-f]{8} has not voted");
      } finally {
        others.forEach(Member::resume);
      }
      browser.find("input[name=user]");
    }
  }

  @Test
  void loadAndWatchersAreThoseOfAllMembersWithTheirUsers() throws Exception {
    try (var users = new PageData.Users(cluster);
        var watches = Context.current().withCancellation()) {
      for (var member : cluster.members().subList(1, 3)) {
        Channel bob = users.as(member, "bob");
        watches.call(() -> watch(bob, "bob/watched"));
        for (int i = 0; i < 7; i++) {
          var _ =
              KVGrpc.newBlockingStub(bob)
                  .put(PutRequest.newBuilder().setKey(Bytes.of("bob/load")).build());
        }
      }
      logIn(cluster.member(0), "load", "root");
      browser.awaitMatch("table[aria-label='Busiest clients']", "\n127.0.0.1 bob\t");
      browser.click("Watches");
      browser.awaitText("2 watchers in 2 streams");
      browser.awaitText(" bob\tm2\tbob/watched");
      browser.awaitText(" bob\tm3\tbob/watched");
      browser.click("m1: 0");
      browser.awaitText("Nobody watches keys at m1.");
      browser.click("Users");
      browser.awaitText("read and write bob/ and all below");
      assertThat(browser.text()).contains("<i>mon\t<i>mon");
    }
  }

  @Test
  @Tag("long")
  void aClientThatWaitsForASaturatedResourceIsListed() {
    Member member = cluster.member(1);
    try (var users = new PageData.Users(cluster)) {
      users.delayRoot(member);
      logIn(cluster.member(0), "load", "<i>mon");
      browser.find("table[aria-label='Delayed clients']");
      browser.run("document.querySelectorAll('button.all').forEach((one) => one.click())");
      browser.awaitMatch(
          "table[aria-label='Delayed clients']",
          "127.0.0.1:\\d+ root\t"
              + member.name()
              + "\ta thread for password checks\t\\d+\t[\\d.]+ m?s");
      assertThat(browser.text("header")).contains("as <i>mon", "Health").doesNotContain("Users");
    }
  }

  @Test
  void aUserLogsInAndIsOfferedOnlyWhatItsRolesAllow() {
    Member member = cluster.awaitLeader();
    put(member, Bytes.of("ann/letter"), "for ann");
    put(member, Bytes.of("bob/letter"), "for bob");
    List.of("apples", "nails", "oats", "zinc")
        .forEach(name -> put(member, Bytes.of("shelf/row/" + name), ""));
    try (var _ = new PageData.Users(cluster)) {
      open(member, "keys");
      logIn("ann", "wrong");
      browser.awaitText("invalid user ID or password");
      logIn("ann", "ann");
      browser.click("letter");
      browser.awaitText("for ann");
      browser.awaitText("oats");
      assertThat(browser.text())
          .contains("as ann", "shelf/\n2\n", "nails", "may only read this key")
          .doesNotContain(
              "bob", "apples", "zinc", "Edit", "New key", "Restore", "Load\n", "Health");
      search("shelf/row/");
      browser.awaitText("2 keys begin with this text.\nshelf/row/nails");
      browser.awaitNone(".problem");
      browser.click("Log out");
      logIn("bob", "bob");
      browser.awaitText("may only read this key");
      browser.run("location.hash = '#keys/' + btoa('bob/letter')");
      browser.click("Edit");
      browser.run("location.hash = '#keys/' + btoa('shelf/row/oats')");
      browser.awaitText("Your user has no permission to see this key.");
    }
  }

  private static void logIn(Member member, String view, String user) {
    open(member, view);
    logIn(user, user);
  }

  private static void logIn(String user, String password) {
    var all = Keys.chord(Keys.CONTROL, "a");
    browser.find("input[name=user]").sendKeys(all, user);
    browser.find("input[name=password]").sendKeys(all, password, Keys.ENTER);
  }

  private static void search(String text) {
    browser.find("[type=search]").sendKeys(Keys.chord(Keys.CONTROL, "a"), text, Keys.ENTER);
  }

  /// A search of values scans 1,000 keys, and these are more. They have no values, and so take a
  /// larger share of the index than of the quota.
  @Test
  @Tag("long")
  void aKeyIsFoundBeyondTheScanAndTheIndexIsTheNearerLimit() {
    Member member = cluster.awaitLeader();
    fill(member, "~index/", 5000);
    open(member, "health");
    browser.awaitText("are in use by the index of the keys");
    browser.click("Keys");
    browser.find(".search [type=checkbox]").click();
    search("~index/4999");
    browser.awaitText("1 key begins with this text.\n~index/4999");
    browser.awaitText("0 other keys contain it, among the first 1,000.");
    search("~index/");
    browser.awaitText("5,000 keys begin with this text.");
    var all = DeleteRangeRequest.newBuilder().setKey(Bytes.of("~index/"));
    var _ = member.kv(Member.TIMEOUT).deleteRange(all.setRangeEnd(Bytes.of("~index0")).build());
  }

  @Test
  void aKeyIsFoundInTheTreeAndItsMarkupStaysText() {
    Member member = cluster.awaitLeader();
    put(member, Bytes.of("tree/<img src=x onerror=alert(1)>"), "<script>alert(2)</script>");
    put(member, ByteString.copyFromUtf8("tree/").concat(bytes(0xff, 0x00)), "bytes");
    fill(member, "tree/many/", 120);
    put(member, Bytes.of("tree/many/0110"), VALUE);
    open(
        member,
        "keys/below/"
            + Base64.getEncoder().encodeToString("tree/".getBytes(StandardCharsets.UTF_8)));
    browser.awaitText("\\xff\\x00");
    browser.click("many/");
    browser.awaitText("0099");
    assertThat(browser.text().lines()).contains("0099").doesNotContain("0100");
    browser.click("Show more after");
    browser.click("0109");
    browser.press(Keys.ARROW_DOWN, Keys.ENTER);
    browser.awaitText("\"retries\": 3");
    var place = "const top = document.querySelector('.value').getBoundingClientRect().top;";
    assertThat(browser.run(place + "return scrollY > 1000 && top > 0 && top < innerHeight"))
        .isEqualTo(true);
    browser.press(Keys.TAB);
    assertThat(browser.run("return document.activeElement.innerText")).isEqualTo("New key");
    browser.find(".leaf[aria-current]").sendKeys(Keys.ARROW_LEFT, Keys.ARROW_LEFT);
    browser.awaitNone(".leaf[aria-current]");
    browser.click("<img src=x");
    browser.awaitText("<script>alert(2)</script>");
    search("tree/\\xff");
    browser.awaitText("1 key begins with this text.\ntree/\\xff\\x00");
  }

  @Test
  void aChangeIsComparedAndMergedWithThatOfSomebodyElse() {
    Member member = cluster.awaitLeader();
    var key = Bytes.of("merge");
    put(member, key, "first\nsecond\nthird\nfourth\nfifth\n");
    open(member, key);
    browser.click("Edit");
    browser.find("textarea").sendKeys(Keys.chord(Keys.CONTROL, Keys.HOME), "my ");
    put(member, key, "first\nsecond\nthird\nfourth\ntheir fifth\n");
    browser.click("Compare");
    browser.awaitText("+ my first");
    browser.click("Write");
    browser.awaitText("Their change and yours are merged");
    browser.click("Write");
    browser.awaitText("Written\n3 times");
    assertThat(value(member, key).toStringUtf8())
        .isEqualTo("my first\nsecond\nthird\nfourth\ntheir fifth\n");
  }

  @ParameterizedTest
  @CsvSource({"fffe, deleted", "610d0a620d0a, 610a620a"})
  void aValueIsRestoredFromTheHistoryWithAllItsBytes(String old, String next) {
    restore(old, next);
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"74657874, fffe", "610d620a630d0a, deleted", "0aefbbbf1bc285e280a8f09f9880, deleted"})
  void valuesOfOtherKindsAreRestoredToo(String old, String next) {
    restore(old, next);
  }

  /// The value is followed by one of another kind, or deleted, before the editor restores it. The
  /// compaction leaves it older than the oldest revision that can be read.
  private static void restore(String old, String next) {
    Member member = cluster.awaitLeader();
    var key = ByteString.fromHex("fbff0d0a" + old + "00").concat(Bytes.of(next));
    var kv = member.kv(Member.TIMEOUT);
    put(member, key, ByteString.fromHex(old));
    var _ =
        kv.compact(
            CompactionRequest.newBuilder().setRevision(put(member, Bytes.of("other"), "")).build());
    if (next.equals("deleted")) {
      var _ = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build());
    } else {
      put(member, key, ByteString.fromHex(next));
    }
    open(member, key);
    browser.click("created");
    browser.click("Edit the key from this value");
    browser.click("Compare");
    write();
    assertThat(value(member, key)).isEqualTo(ByteString.fromHex(old));
  }

  @Test
  void deletedKeysAreListedAndRestoredWithoutOverwritingNewerValues() {
    Member member = cluster.awaitFollower();
    for (int i = 10; i < 40; i++) {
      put(member, Bytes.of("orders/" + i), "order " + i);
    }
    var all = DeleteRangeRequest.newBuilder().setKey(Bytes.of("orders/"));
    var _ = member.kv(Member.TIMEOUT).deleteRange(all.setRangeEnd(Bytes.of("orders0")).build());
    put(member, Bytes.of("orders/17"), "newer");
    cluster.awaitEverywhere();
    open(member, "keys");
    browser.click("Deleted");
    browser.awaitText("29 keys, ");
    browser.click("Restore …");
    browser.awaitText("29 keys to restore\n1 key changed since, not touched\norders/17");
    browser.awaitText("Take back a revision");
    browser.find("input[name=values]").click();
    browser.awaitText("then: order 17\nnow: newer");
    put(member, Bytes.of("orders/18"), "after the preview");
    browser.click("Write 29 keys");
    browser.awaitText("28 keys restored");
    browser.awaitText("1 key skipped: written after the preview\norders/18");
    assertThat(Stream.of(17, 18, 19).map(i -> value(member, Bytes.of("orders/" + i))))
        .containsExactly(Bytes.of("newer"), Bytes.of("after the preview"), Bytes.of("order 19"));
  }

  @Test
  void theHistoryHasTimesInTheZoneOfTheBrowserAndRestoresToOne() {
    Member member = cluster.awaitLeader();
    var key = Bytes.of("timed");
    put(member, key, "first");
    // The time of a write is known to a second.
    Instant between = Instant.now().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
    Awaitility.await().until(() -> Instant.now().isAfter(between.plusSeconds(1)));
    put(member, key, "second");
    var zone = ZoneId.of("Asia/Kathmandu");
    browser.useZone(zone);
    open(member, key);
    assertThat(browser.find(".history .when").getText()).matches(".*\\d:\\d\\d GMT\\+5:45");
    browser.click("created");
    browser.awaitText("+ first");
    browser.click("Restore to this time");
    browser.awaitText("1 key to revert");
    var time = browser.find("input[name=to]");
    time.sendKeys(Keys.chord(Keys.CONTROL, "a"), "yesterday", Keys.ENTER);
    browser.awaitText("\"yesterday\" is not a time");
    var local = LocalDateTime.ofInstant(between, zone).toString();
    time.sendKeys(Keys.chord(Keys.CONTROL, "a"), local, Keys.ENTER);
    browser.click("Write 1 key");
    browser.awaitText("1 key reverted");
    assertThat(value(member, key)).isEqualTo(Bytes.of("first"));
  }

  @Test
  void theHealthViewHasTheAgeOfBackupsAndArchiveAndWhyTheyFail() throws IOException {
    open(cluster.awaitLeader(), "health");
    browser.awaitText("No member saves backups");
    Path saved = cluster.folder().resolve("saved");
    var flags = MemberFlags.alone(cluster.folder(), "saver");
    try (var member = new Member(flags.with("--backup-dir=" + saved, "--backup-continuous"))) {
      member.start();
      member.awaitServing();
      long revision = put(member, Bytes.of("archived"), "");
      awaitReport(
          member,
          "backups",
          "",
          state ->
              state.get("backupMillis").getAsLong() > 0
                  && state.get("archivedRevision").getAsLong() == revision);
      open(member, "");
      browser.awaitMatch("[aria-label='Last backup']", "\\d (s|min) ago");
      browser.click("Health");
      browser.awaitText("every 6 h");
      browser.awaitText("to revision " + revision);
      assertThat(browser.text()).contains(saved.toString()).containsPattern("\\d (s|min) ago");
      Files.move(saved, saved.resolveSibling("moved"));
      Files.createFile(saved);
      put(member, Bytes.of("not archived"), "");
      awaitReport(member, "backups", "", state -> !state.get("failure").getAsString().isEmpty());
      open(member, "health");
      assertThat(browser.find("[aria-label=Backups] .problem").getText()).contains("--backup-dir");
      browser.open("about:blank");
      member.kill();
      member.start();
      member.awaitServing();
      open(member, "");
      browser.awaitText("Last backup\nunknown\nthe location cannot be read");
      browser.awaitText("Restorable until\nunknown\nthe location cannot be read");
      browser.click("Health");
      browser.awaitMatch(
          "[aria-label=Backups]", "(?s)unknown.*cannot be read.*unknown.*cannot be read");
      browser.open("about:blank");
    }
  }

  private static void write() {
    browser.click("Write");
    browser.awaitText("Changed in revision");
  }

  /// The others write a form feed, a U+0085 and no last line end, which tools for patches change.
  @Test
  @Tag("long")
  void anEditAndAMergeKeepTheByteOrderMarkAndTheLineEnds() {
    Member member = cluster.awaitLeader();
    var key = Bytes.of("windows");
    put(member, key, "\ufeffone\r\ntwo\fpages\r\nthree\r\nfour\r\n");
    open(member, key);
    browser.click("Edit");
    browser.find("textarea").sendKeys(Keys.chord(Keys.CONTROL, Keys.HOME), "zero\n");
    put(member, key, "\ufeffone\r\ntwo\fpages\r\nthree\r\nfour\u0085\nfive");
    browser.click("Compare");
    browser.click("Write");
    browser.awaitText("Their change and yours are merged");
    write();
    assertThat(value(member, key).toStringUtf8())
        .isEqualTo("\ufeffzero\r\none\r\ntwo\fpages\r\nthree\r\nfour\u0085\nfive");
  }

  @Test
  @Tag("long")
  void bytesThatSomebodyElseWritesMeanwhileDoNotBecomeTheirBase64() {
    Member member = cluster.awaitLeader();
    var key = Bytes.of("becomes binary");
    put(member, key, "text");
    open(member, key);
    browser.click("Edit");
    put(member, key, bytes(0xff, 0xfe));
    browser.click("Delete …");
    browser.find("[role=alertdialog] .danger").click();
    browser.awaitText("so it is not deleted");
    browser.find("textarea").sendKeys("!");
    browser.click("Compare");
    browser.awaitText("The value is not valid base64.");
    browser.find("textarea").sendKeys(Keys.BACK_SPACE);
    browser.click("Compare");
    write();
    assertThat(value(member, key)).isEqualTo(bytes(0xff, 0xfe));
  }

  @Test
  void anObjectOfKubernetesHasNoEditorAlsoInItsHistory() {
    Member member = cluster.awaitLeader();
    var key = Bytes.of("/registry/pods/shop/cart");
    put(member, key, "k8s\0\n\t\n\2v1\22\3Pod");
    open(member, key);
    browser.click("created");
    browser.awaitText("lines added");
    assertThat(browser.text()).contains("Change this object with kubectl").doesNotContain("Edit");
    var delete = DeleteRangeRequest.newBuilder().setKey(key).build();
    var _ = member.kv(Member.TIMEOUT).deleteRange(delete);
    open(member, key);
    browser.click("created");
    browser.awaitText("lines added");
    assertThat(browser.text()).contains("\"kind\": \"Pod\"").doesNotContain("Edit");
  }

  @Test
  void aLeaseIsShownWithTheKeysThatGoWithIt() {
    Member member = cluster.awaitFollower();
    var lease =
        LeaseGrpc.newBlockingStub(member.channel())
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3600).build());
    var put = PutRequest.newBuilder().setKey(Bytes.of("leased")).setLease(lease.getID()).build();
    var _ = member.kv(Member.TIMEOUT).put(put);
    open(member, "watches");
    browser.awaitText(Long.toHexString(lease.getID()));
    browser.awaitText("leased");
  }

  @Test
  void eachViewFitsASmallScreen() {
    browser.resize(390, 800, "dark");
    try {
      open(cluster.awaitLeader(), "");
      for (var view : List.of("Cluster", "Load", "Keys", "Watches", "Health", "Users")) {
        browser.click(view);
        browser.awaitMatch("nav [aria-current]", view);
        browser.awaitNone(".loading");
        assertThat(browser.overflow()).as(view).isLessThanOrEqualTo(0);
        if (view.equals("Load")) {
          assertThat((Long) browser.run("return document.body.scrollHeight")).isLessThan(3500);
        }
      }
    } finally {
      browser.resize(1280, 800, "light");
    }
  }

  /// The member redirects `/`, so the page is always loaded again.
  private static void open(Member member, String view) {
    browser.open("http://" + member.endpoint() + "/#" + view);
  }

  private static void open(Member member, ByteString key) {
    var base64 = Base64.getEncoder().encodeToString(key.toByteArray());
    open(member, "keys/" + URLEncoder.encode(base64, StandardCharsets.UTF_8));
  }
}
