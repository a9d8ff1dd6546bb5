package process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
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
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;
import process.fixture.Browser;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Program;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthDisableRequest;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;

/// The web page in a real browser, while members fail and others write. Only this class finds
/// faults that need a browser: markup in keys, edits, logins and small screens.
@Tag("process")
@Tag("slow")
final class DashboardPageTest {

  private static final String VALUE = "{\"retries\": 3}";

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(3).inMemory().with("-Dsampo.dashboard.edit-without-auth=true");

  @RegisterExtension static final Browser browser = new Browser();

  /// A blocked script, a style that the policy forbids or an exception would be here.
  @AfterEach
  void theBrowserHasNothingToComplainAbout() {
    assertThat(browser.complaints()).isEmpty();
  }

  @Test
  void theClusterViewSaysWhatAFailureMeans() {
    Member shown = cluster.awaitFollower();
    open(shown, "cluster");
    browser.awaitText("If one more member fails, the cluster goes on.");
    Member leader = cluster.awaitLeader();
    leader.kill();
    browser.awaitText(leader.name() + " does not answer: it has stopped, or the network is cut.");
    browser.awaitText(leader.name() + " was silent for an election timeout");
    browser.awaitText("If one more member fails, clients can neither write nor read");
    assertThat(browser.text()).contains("2 of 3 answer");
    cluster.heal();
    browser.awaitText("all answer");
  }

  @Test
  void aKeyIsFoundInTheTreeAndItsMarkupStaysText() {
    Member member = cluster.awaitLeader();
    put(member, Bytes.of("tree/<img src=x onerror=alert(1)>"), "<script>alert(2)</script>");
    put(member, ByteString.copyFromUtf8("tree/").concat(bytes(0xff, 0x00)), "bytes");
    for (int i = 0; i < 120; i++) {
      put(member, Bytes.of("tree/many/%03d".formatted(i)), VALUE);
    }
    open(member, "keys");
    if (!browser.text().contains("many/")) {
      browser.click("tree/");
    }
    browser.awaitText("\\xff\\x00");
    browser.click("many/");
    browser.awaitText("099");
    assertThat(browser.text().lines()).contains("099").doesNotContain("100");
    browser.click("Show more after");
    browser.awaitText("119");
    browser.click("<img src=x");
    browser.awaitText("<script>alert(2)</script>");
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

  /// Each value is followed by one of another kind, or deleted, before the editor restores it. The
  /// compaction leaves it older than the oldest revision that can be read.
  @ParameterizedTest
  @CsvSource({
    "fffe, deleted",
    "74657874, fffe",
    "610d0a620d0a, 610a620a",
    "610d620a630d0a, deleted",
    "0aefbbbf1bc285e280a8f09f9880, deleted"
  })
  void aValueIsRestoredFromTheHistoryWithAllItsBytes(String old, String next) {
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
    Awaitility.await()
        .atMost(Member.TIMEOUT)
        .until(() -> Instant.now().isAfter(between.plusSeconds(1)));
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
    var flags =
        new MemberFlags(
            "saver", cluster.folder().resolve("saver"), Ports.free(), Ports.free(), "", List.of());
    try (var member =
        new Member(
            Program.underTest(),
            flags
                .inCluster("saver=" + flags.peerUrl())
                .with("--backup-dir=" + saved, "--backup-continuous"),
            cluster.folder().resolve("saver.log"))) {
      member.start();
      member.awaitServing();
      open(member, "health");
      browser.awaitText("every 6 h");
      browser.awaitText("to revision " + put(member, Bytes.of("archived"), ""));
      assertThat(browser.text()).contains(saved.toString()).containsPattern("\\d (s|min) ago");
      Files.move(saved, saved.resolveSibling("moved"));
      Files.createFile(saved);
      put(member, Bytes.of("not archived"), "");
      assertThat(browser.find("[aria-label=Backups] .problem").getText()).contains("--backup-dir");
      browser.open("about:blank");
    }
  }

  private static void write() {
    browser.click("Write");
    browser.awaitText("Changed in revision");
  }

  /// The others write a form feed, a U+0085 and no last line end, which tools for patches change.
  @Test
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
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build());
    var put = PutRequest.newBuilder().setKey(Bytes.of("leased")).setLease(lease.getID()).build();
    var _ = member.kv(Member.TIMEOUT).put(put);
    open(member, "watches");
    browser.awaitText(Long.toHexString(lease.getID()));
    browser.awaitText("leased");
  }

  @Test
  void aUserLogsInAndSeesOnlyTheKeysOfItsRoles() {
    Member member = cluster.awaitLeader();
    put(member, Bytes.of("ann/letter"), "for ann");
    put(member, Bytes.of("bob/letter"), "for bob");
    List.of("apples", "nails", "oats", "zinc")
        .forEach(name -> put(member, Bytes.of("shelf/row/" + name), ""));
    var auth = AuthGrpc.newBlockingStub(member.channel());
    addUser(auth, "root", "root");
    var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("letters").build());
    grant(auth, "ann/", "ann0");
    grant(auth, "shelf/row/m", "shelf/row/p");
    addUser(auth, "ann", "letters");
    var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    try {
      open(member, "keys");
      browser.find("input[name=user]").sendKeys("ann");
      browser.find("input[name=password]").sendKeys("wrong");
      browser.click("Log in");
      browser.awaitText("invalid user ID or password");
      browser.find("input[name=password]").sendKeys(Keys.chord(Keys.CONTROL, "a"), "ann");
      browser.click("Log in");
      browser.click("letter");
      browser.awaitText("for ann");
      browser.awaitText("oats");
      assertThat(browser.text())
          .contains("as ann", "shelf/\n2\n", "nails")
          .doesNotContain("bob", "apples", "zinc");
      browser.click("Log out");
      browser.find("input[name=user]");
    } finally {
      var _ = as(auth, "root").authDisable(AuthDisableRequest.getDefaultInstance());
    }
  }

  private static void grant(AuthGrpc.AuthBlockingStub auth, String key, String end) {
    var read =
        Permission.newBuilder()
            .setPermType(Permission.Type.READ)
            .setKey(Bytes.of(key))
            .setRangeEnd(Bytes.of(end));
    var _ =
        auth.roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder().setName("letters").setPerm(read).build());
  }

  /// Adds a user whose password is its name.
  private static void addUser(AuthGrpc.AuthBlockingStub auth, String name, String role) {
    var _ = auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
    var _ =
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role).build());
  }

  private static AuthGrpc.AuthBlockingStub as(AuthGrpc.AuthBlockingStub auth, String name) {
    var login = AuthenticateRequest.newBuilder().setName(name).setPassword(name).build();
    var headers = new Metadata();
    headers.put(
        Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
        auth.authenticate(login).getToken());
    return auth.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// A key without a value takes a larger share of the index than of the quota.
  @Test
  void theHealthViewShowsTheNearerLimit() {
    Member member = cluster.awaitLeader();
    for (int from = 0; from < 5000; from += 100) {
      var txn = TxnRequest.newBuilder();
      for (int i = from; i < from + 100; i++) {
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(Bytes.of("~index/" + i));
      }
      var _ = member.kv(Member.TIMEOUT).txn(txn.build());
    }
    open(member, "health");
    browser.awaitText("are in use by the index of the keys");
    var all = DeleteRangeRequest.newBuilder().setKey(Bytes.of("~index/"));
    var _ = member.kv(Member.TIMEOUT).deleteRange(all.setRangeEnd(Bytes.of("~index0")).build());
  }

  @ParameterizedTest
  @ValueSource(strings = {"cluster", "load", "keys", "watches", "health"})
  void aViewFitsASmallScreen(String view) {
    browser.resize(390, 800, "dark");
    try {
      open(cluster.awaitLeader(), view);
      browser.find("main > div");
      browser.awaitNone(".loading");
      assertThat(browser.overflow()).isLessThanOrEqualTo(0);
    } finally {
      browser.resize(1280, 800, "light");
    }
  }

  private static void open(Member member, String view) {
    browser.open("http://" + member.endpoint() + "/#" + view);
  }

  private static void open(Member member, ByteString key) {
    var base64 = Base64.getEncoder().encodeToString(key.toByteArray());
    open(member, "keys/" + URLEncoder.encode(base64, StandardCharsets.UTF_8));
  }

  private static ByteString bytes(int... all) {
    var text = new StringBuilder();
    for (int one : all) {
      text.append((char) one);
    }
    return ByteString.copyFrom(text.toString(), StandardCharsets.ISO_8859_1);
  }

  private static long put(Member member, ByteString key, String value) {
    return put(member, key, Bytes.of(value));
  }

  /// Returns the revision of the write.
  private static long put(Member member, ByteString key, ByteString value) {
    var put = PutRequest.newBuilder().setKey(key).setValue(value).build();
    return member.kv(Member.TIMEOUT).put(put).getHeader().getRevision();
  }

  private static ByteString value(Member member, ByteString key) {
    var range = RangeRequest.newBuilder().setKey(key).build();
    return member.kv(Member.TIMEOUT).range(range).getKvs(0).getValue();
  }
}
