package process;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import process.fixture.Backups;
import process.fixture.Etcdctl;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.client.ClientLog;
import sampo.client.HeldLock;
import sampo.client.SampoClient;
import sampo.client.SampoClientBuilder;
import sampo.client.WatchUpdate;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.WatchCreateRequest;

/// Sampo's Java client with a password, while its member moves from etcd to Sampo and back. This
/// class finds a session or a watch of that client that a move by backup ends, or that a restore of
/// etcd behind a proxy leaves without a response.
@Tag("process")
@Tag("slow")
@Timeout(600)
final class MovedClientsTest {

  private static final Duration TTL = Member.TIMEOUT;
  private static final String CHECK = "sampo.client.check-cluster-id";

  private final List<AutoCloseable> open = new ArrayList<>();
  private final List<WatchUpdate> updates = new CopyOnWriteArrayList<>();
  private final List<Long> written = new ArrayList<>();
  private Path directory;
  private Member member;

  @BeforeEach
  void startEtcdWithAuthentication() throws IOException {
    Program.ETCD.missing().ifPresent(Assumptions::abort);
    Etcdctl.assumeInstalled();
    directory = Folders.create("MovedClients-");
    open.add(() -> Folders.delete(directory));
    member = new Member(Program.ETCD, MemberFlags.alone(directory, "m1"), directory.resolve("log"));
    open.add(member);
    member.start();
    member.awaitServing();
    var etcdctl = new Etcdctl(member.endpoint());
    etcdctl.lines("user", "add", "root:secret");
    etcdctl.lines("user", "grant-role", "root", "root");
    etcdctl.lines("auth", "enable");
  }

  @AfterEach
  void closeAll() throws Exception {
    for (var each : open.reversed()) {
      each.close();
    }
  }

  @Test
  void withoutTheCheckOfTheClusterIdLocksAndWatchesOutlastAMoveButNoRestore() {
    var client = connect(builder().setting(CHECK, false));
    var checking = connect(builder());
    var log = new ClientLog();
    open.add(log);
    var sessionOfChecking = get(checking.openSession(TTL));
    var lockOfChecking = get(sessionOfChecking.lock("other"));
    var first = get(lock(client, "job"));
    var second = queue(client, 2);
    var third = queue(client, 3);
    open.add(connect(builder().setting(CHECK, false)).listAndWatch("w/", updates::add));
    await().until(() -> !updates.isEmpty());
    writeAndSeeAllEvents(client);

    restoreIntoSampo(client, "--bump-revision=0");
    writeAndSeeAllEvents(client);
    pass(client, first, second);
    get(lockOfChecking.lost());
    assertThat(log.await("session " + Long.toHexString(sessionOfChecking.lease())))
        .singleElement()
        .asString()
        .contains("WARN", "the id of the cluster has changed", CHECK);

    logInFarIntoTheLog(client);
    Backups.restoreForEtcd(fenceAndStop(client), member, "--initial-cluster-token=back");
    start(Program.ETCD, client);
    writeAndSeeAllEvents(client);
    pass(client, get(second), third);

    restoreIntoSampo(client);
    get(get(third).lost());
    await().until(() -> updates.stream().anyMatch(WatchUpdate.Compacted.class::isInstance));
    assertThat(member.sampo("doctor", "--user=root:secret"))
        .as("etcd has kept the time of Sampo's backup, and has written since")
        .contains("to the state of an unknown time");
  }

  @Test
  void behindAProxyARequestLogsInAgainAfterARestoreOfEtcd() {
    var client = idleBehindAProxyDuringARestore();
    assertThat(get(client.get("w/")).getCount()).isOne();
  }

  @Test
  void behindAProxyAWatchLogsInAgainAfterARestoreOfEtcd() {
    var client = idleBehindAProxyDuringARestore();
    var request = WatchCreateRequest.newBuilder().setKey(copyFromUtf8("w/")).setStartRevision(1);
    open.add(client.watch(request.build(), updates::add));
    await().untilAsserted(() -> assertThat(revisionsOfEvents()).isEqualTo(written));
  }

  /// The client's connection outlasts the restore, and none of its requests fails. Its token has an
  /// index that the restored etcd does not reach, so that etcd neither serves nor rejects it.
  private SampoClient idleBehindAProxyDuringARestore() {
    var direct = connect(builder());
    written.add(get(direct.put("w/", "")).getHeader().getRevision());
    for (int i = 0; i < 100; i++) {
      get(direct.put("other", ""));
    }
    String address = "127.0.0.1:" + Ports.free();
    // The proxy of Sampo copies bytes, so its connections end with those to the member.
    var words =
        List.of(
            "etcd",
            "grpc-proxy",
            "start",
            "--listen-addr=" + address,
            "--endpoints=" + member.endpoint());
    open.add(Processes.start(Map.of(), words)::destroyForcibly);
    var probe = connect(builder().endpoints(address));
    await().ignoreExceptions().until(() -> get(probe.get("w/")).hasHeader());
    var client = connect(builder().endpoints(address));
    get(client.get("w/"));

    Path file = directory.resolve("backup");
    new Etcdctl(member.endpoint()).lines("snapshot", "save", "--user=root:secret", file.toString());
    member.kill();
    Backups.restoreForEtcd(file, member);
    start(Program.ETCD, direct);
    var later = connect(builder().endpoints(address));
    await().ignoreExceptions().until(() -> get(later.get("w/")).hasHeader());
    return client;
  }

  private SampoClientBuilder builder() {
    return SampoClient.builder()
        .endpoints(member.endpoint())
        .user("root", "secret")
        .timeout(Member.TIMEOUT);
  }

  private SampoClient connect(SampoClientBuilder builder) {
    var client = builder.connect();
    open.add(client);
    return client;
  }

  private static CompletionStage<HeldLock> lock(SampoClient client, String name) {
    return get(client.openSession(TTL)).lock(name);
  }

  private CompletionStage<HeldLock> queue(SampoClient client, int place) {
    var waiting = lock(client, "job");
    var etcdctl = new Etcdctl(member.endpoint());
    String[] list = {"get", "job/", "--prefix", "--keys-only", "--user=root:secret"};
    await().until(() -> etcdctl.lines(list).stream().filter(k -> !k.isEmpty()).count() == place);
    return waiting;
  }

  /// Returns the last backup of the member.
  private Path fenceAndStop(SampoClient client) {
    Path file = directory.resolve("backup-" + written.size());
    String said =
        member.sampo("snapshot", "save", "--fence", "--user=root:secret", file.toString());
    assertThat(file).as(said).exists();
    assertThatThrownBy(() -> get(client.put("w/late", ""))).hasCauseInstanceOf(EtcdException.class);
    member.kill();
    return file;
  }

  private void restoreIntoSampo(SampoClient client, String... flags) {
    Path file = fenceAndStop(client);
    Folders.delete(member.flags().dataDir());
    Backups.restore(file, member, flags);
    start(Program.SAMPO, client);
  }

  /// Gives the clients tokens with an index that the restored etcd does not reach.
  private void logInFarIntoTheLog(SampoClient client) {
    for (int i = 0; i < 100; i++) {
      get(client.put("other", ""));
    }
    member.kill();
    start(Program.SAMPO, client);
    writeAndSeeAllEvents(client);
  }

  private void start(Program program, SampoClient client) {
    member.runNext(program);
    member.start();
    await().ignoreExceptions().until(() -> get(client.get("w/")).hasHeader());
  }

  private void writeAndSeeAllEvents(SampoClient client) {
    written.add(get(client.put("w/" + written.size(), "")).getHeader().getRevision());
    await()
        .failFast(() -> updates.stream().anyMatch(WatchUpdate.Compacted.class::isInstance))
        .untilAsserted(() -> assertThat(revisionsOfEvents()).isEqualTo(written));
  }

  private List<Long> revisionsOfEvents() {
    return updates.stream()
        .filter(WatchUpdate.Events.class::isInstance)
        .flatMap(update -> ((WatchUpdate.Events) update).events().stream())
        .map(event -> event.getKv().getModRevision())
        .toList();
  }

  private static void pass(SampoClient client, HeldLock holder, CompletionStage<HeldLock> next) {
    assertThat(get(client.get(holder.key())).getCount()).isOne();
    assertThat(holder.isHeld()).isTrue();
    assertThat(next).isNotDone();
    get(holder.release());
    assertThat(get(next).fencingToken()).isGreaterThan(holder.fencingToken());
  }

  private static <T> T get(CompletionStage<T> result) {
    assertThat(result.handle((_, _) -> true)).succeedsWithin(Member.TIMEOUT);
    return result.toCompletableFuture().join();
  }
}
