package sampo.monitoring.audit;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import sampo.api.Rpc;
import sampo.api.Rpcs;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.v3electionpb.CampaignRequest;
import sampo.etcd.v3electionpb.LeaderRequest;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.etcd.v3lockpb.LockResponse;

/// The audit log says who did what to which key, and no value.
final class AuditLogTest {

  private static final ByteString SECRET = ByteString.copyFromUtf8("s3cret");

  @TempDir private Path folder;

  private AuditSettings settings(boolean reads, Set<String> users, String... prefixes) {
    return new AuditSettings(
        folder.resolve("log/audit.json"),
        reads,
        true,
        users,
        List.of(prefixes).stream().map(ByteString::copyFromUtf8).toList(),
        1 << 20,
        3);
  }

  private List<JsonObject> lines(AuditSettings settings, Message... requests) throws IOException {
    try (var log = AuditLog.open(settings, "m1")) {
      for (var request : requests) {
        record(log, request, null);
      }
    }
    return read();
  }

  private static void record(AuditLog log, Message request, @Nullable Message response) {
    var part = partOf(request);
    var kind = request.getClass().getSimpleName();
    var entry = part == null ? null : log.begin(kind, part, "ann", "10.0.0.7:5");
    if (entry != null) {
      entry.ended(response, "OK");
    }
  }

  /// The part that the row of the request's method names.
  @SuppressWarnings("unchecked") // the row has requests of this type
  private static @Nullable AuditedRequest partOf(Message request) {
    var row = Rpcs.all().stream().filter(rpc -> rpc.emptyRequest().getClass().isInstance(request));
    return ((Rpc<Message, ?>) row.findFirst().orElseThrow()).auditedPart(request);
  }

  private List<JsonObject> read() throws IOException {
    return Files.readAllLines(folder.resolve("log/audit.json")).stream()
        .map(line -> JsonParser.parseString(line).getAsJsonObject())
        .toList();
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(SECRET).build();
  }

  private static RangeRequest get(String key, String end) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setRangeEnd(ByteString.copyFromUtf8(end))
        .build();
  }

  @Test
  void aLineHasTheUserTheClientAndTheKeyButNoValue() throws Exception {
    var line = lines(settings(true, Set.of()), put("a\"\n\u2028é")).getFirst();
    assertThat(line.get("user").getAsString()).isEqualTo("ann");
    assertThat(line.get("client").getAsString()).isEqualTo("10.0.0.7:5");
    assertThat(line.get("member").getAsString()).isEqualTo("m1");
    assertThat(line.getAsJsonArray("keys")).hasToString("[{\"put\":\"a\\\"\\n\\u2028é\"}]");
    assertThat(line.toString()).doesNotContain("s3cret", "czNjcmV0");
  }

  @Test
  void aKeyThatIsNoTextIsInBase64() throws Exception {
    var binary = PutRequest.newBuilder().setKey(ByteString.copyFrom(new byte[] {-1, 0})).build();
    assertThat(lines(settings(true, Set.of()), binary).getFirst().get("keys"))
        .hasToString("[{\"putBase64\":\"/wA=\"}]");
  }

  @Test
  void locksAndElectionsNameTheirKeys() throws Exception {
    var door = ByteString.copyFromUtf8("door");
    var granted = LockResponse.newBuilder().setKey(ByteString.copyFromUtf8("door/7")).build();
    try (var log = AuditLog.open(settings(true, Set.of(), "door/"), "m1")) {
      record(log, LockRequest.newBuilder().setName(door).setLease(26).build(), null);
      record(log, CampaignRequest.newBuilder().setName(door).setLease(27).build(), null);
      record(log, LockRequest.newBuilder().setName(door).build(), granted);
      record(log, LeaderRequest.newBuilder().setName(door).build(), null);
    }
    assertThat(read())
        .extracting(line -> line.get("keys").toString().replace('"', '\''))
        .containsExactly(
            "[{'put':'door/1a'}]",
            "[{'put':'door/1b'}]",
            "[{'put':'door/7'}]",
            "[{'read':'door/','to':'door0'}]");
  }

  @Test
  void passwordsAreNotRecorded() throws Exception {
    var add = AuthUserAddRequest.newBuilder().setName("bob").setPassword("s3cret").build();
    var line = lines(settings(true, Set.of()), add).getFirst();
    assertThat(line.get("target").getAsString()).isEqualTo("bob");
    assertThat(line.toString()).doesNotContain("s3cret", "czNjcmV0");
  }

  @Test
  void onlyTheBranchOfATransactionThatRanIsRecorded() throws Exception {
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("yes")))
            .addFailure(RequestOp.newBuilder().setRequestRange(get("no", "")))
            .build();
    try (var log = AuditLog.open(settings(true, Set.of()), "m1")) {
      record(log, txn, TxnResponse.newBuilder().setSucceeded(true).build());
      record(log, txn, TxnResponse.getDefaultInstance());
    }
    assertThat(read())
        .extracting(line -> line.get("keys").toString())
        .containsExactly("[{\"put\":\"yes\"}]", "[{\"read\":\"no\"}]");
  }

  @Test
  void theFilterChoosesByKindUserAndPrefix() throws Exception {
    var requests = new Message[] {put("/a/1"), get("/a/1", ""), put("/b"), get("/", "0")};
    assertThat(lines(settings(false, Set.of()), requests))
        .extracting(line -> line.get("keys").toString())
        .containsExactly("[{\"put\":\"/a/1\"}]", "[{\"put\":\"/b\"}]");
    assertThat(lines(settings(false, Set.of("bob")), requests)).as("nothing new").hasSize(2);
    Files.delete(folder.resolve("log/audit.json"));
    assertThat(lines(settings(true, Set.of("ann"), "/a/"), requests))
        .extracting(line -> line.get("keys").toString())
        .containsExactly(
            "[{\"put\":\"/a/1\"}]", "[{\"read\":\"/a/1\"}]", "[{\"read\":\"/\",\"to\":\"0\"}]");
  }

  @Test
  void questionsForTheStatusAreNotRecorded() throws Exception {
    assertThat(lines(settings(true, Set.of()), StatusRequest.getDefaultInstance())).isEmpty();
  }

  @Test
  void fullFilesAreKeptUpToTheirNumber() throws Exception {
    var path = folder.resolve("audit.json");
    var file = new AuditFile(path, 10, 3);
    for (var line : List.of("1 line\n", "2 line\n", "3 line\n", "4 line\n")) {
      file.write(line.getBytes());
    }
    assertThat(path).hasContent("4 line");
    assertThat(folder.resolve("audit.json.1")).hasContent("3 line");
    assertThat(folder.resolve("audit.json.2")).hasContent("2 line");
    assertThat(folder.resolve("audit.json.3")).doesNotExist();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
        .isEqualTo("rw-------");
  }

  @Test
  void anotherProgramMayTruncateOrRenameTheFile() throws Exception {
    var path = folder.resolve("audit.json");
    var file = new AuditFile(path, 100, 3);
    file.write("1 line\n".getBytes());
    Files.write(path, new byte[0]);
    file.write("2 line\n".getBytes());
    var renamed = Files.move(path, folder.resolve("renamed"));
    file.write("3 line\n".getBytes());
    assertThat(renamed).hasContent("2 line");
    assertThat(path).hasContent("3 line");
  }

  @Test
  void bothBranchesAreRecordedIfItIsNotKnownWhichOneRan() throws Exception {
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestRange(get("yes", "")))
            .addFailure(RequestOp.newBuilder().setRequestPut(put("no")));
    assertThat(lines(settings(true, Set.of()), txn.build()).getFirst().get("keys"))
        .hasToString("[{\"read\":\"yes\"},{\"put\":\"no\"}]");
  }

  /// Control characters, bidi controls, zero-width characters, fillers, variation selectors, tags,
  /// special spaces and half of a surrogate pair.
  @ParameterizedTest
  @ValueSource(
      ints = {
        0, 0x1b, 0x7f, 0x85, 0x9b, 0xa0, 0xad, 0x34f, 0x61c, 0x115f, 0x180e, 0x200b, 0x200f, 0x2028,
        0x202e, 0x2066, 0x3164, 0xd800, 0xfe0f, 0xfeff, 0xe0041, 0xe0100
      })
  void invisibleCharactersAreEscapedInEveryField(int character) throws Exception {
    var text = "a" + Character.toString(character) + "z";
    var grant = AuthUserGrantRoleRequest.newBuilder().setUser(text).setRole(text).build();
    try (var log = AuditLog.open(settings(true, Set.of()), text)) {
      log.begin(text, partOf(grant), text, text).ended(null, text);
      record(log, get(text, text), null);
    }
    assertThat(Files.readString(folder.resolve("log/audit.json"))).matches("([ -~]+\n){2}");
    for (var field : List.of("member", "user", "client", "request", "target", "detail", "result")) {
      assertThat(read().getFirst().get(field).getAsString()).as(field).isEqualTo(text);
    }
  }

  @Test
  void lettersOfAllScriptsStayReadable() throws Exception {
    var _ = lines(settings(true, Set.of()), put("käyttäjä/사용자/مستخدم/😀"));
    assertThat(folder.resolve("log/audit.json")).content().contains("käyttäjä/사용자/مستخدم/😀");
  }

  /// A method that is added to the API fails this test until somebody has decided about it.
  @Test
  void everyMethodOfTheApiIsRecordedOrExempt() {
    var unrecorded = Rpcs.all().stream().filter(AuditLogTest::isExempt).map(Rpc::name);
    // An empty request of Alarm lists the alarms, and one of Watch creates no watcher.
    assertThat(unrecorded.sorted().collect(Collectors.joining(" ")))
        .isEqualTo(
            "Alarm AuthStatus FindRevision Hash HashKV LeaseKeepAlive LeaseLeases LeaseTimeToLive"
                + " MemberList RoleGet RoleList Status TimeMarks UserGet UserList Watch");
  }

  private static <Q extends Message> boolean isExempt(Rpc<Q, ?> rpc) {
    return rpc.auditedPart(rpc.emptyRequest()) == null;
  }

  /// The device fails each write as a full disk does. The thread of the log is then blocked in the
  /// middle of that write, while it reports the failure, and more lines arrive than its queue
  /// holds.
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aFullDiskLosesLinesAndHoldsUpNobody() {
    var blocked = new CompletableFuture<String>();
    var resume = new CompletableFuture<Void>();
    var blocker =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            blocked.complete(event.getFormattedMessage());
            resume.join();
          }
        };
    var logger = (Logger) LoggerFactory.getLogger("sampo.audit");
    blocker.start();
    logger.addAppender(blocker);
    var full = new AuditSettings(Path.of("/dev/full"), true, true, Set.of(), List.of(), 1 << 20, 1);
    var log = AuditLog.open(full, "m1");
    try {
      record(log, put("a"), null);
      assertThat(blocked.join()).contains("/dev/full cannot be written");
      for (int i = 0; i < 100; i++) {
        record(log, put("k".repeat(100_000)), null);
      }
      assertThat(log.lost()).as("the first line, and those beyond the queue").isBetween(2L, 100L);
    } finally {
      resume.complete(null);
      logger.detachAppender(blocker);
      log.close();
    }
    assertThat(log.lost()).isEqualTo(101);
    assertThat(log.recorded()).isZero();
  }
}
