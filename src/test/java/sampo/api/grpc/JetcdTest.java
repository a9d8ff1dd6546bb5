package sampo.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.CompactOption;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.service.Watches;

/// The Java client of etcd, jetcd, works with Sampo.
final class JetcdTest {

  private final ClientPort port = new ClientPort();
  private final Queue<WatchResponse> watched = new ConcurrentLinkedQueue<>();
  private final Queue<Throwable> watchFailures = new ConcurrentLinkedQueue<>();
  private Client client;
  private KV kv;

  @BeforeEach
  void connect() {
    client = Client.builder().endpoints("http://127.0.0.1:" + port.port()).build();
    kv = client.getKVClient();
  }

  @AfterEach
  void close() {
    client.close();
    port.close();
  }

  @Test
  void putGetDelete() throws Exception {
    assertThat(kv.put(utf8("a"), utf8("1")).get().getHeader().getRevision()).isEqualTo(2);
    var before =
        kv.put(utf8("a"), utf8("2"), PutOption.builder().withPrevKV().build()).get().getPrevKv();
    assertThat(before.getValue()).isEqualTo(utf8("1"));
    var found = kv.get(utf8("a")).get().getKvs().getFirst();
    assertThat(found.getValue()).isEqualTo(utf8("2"));
    assertThat(found.getVersion()).isEqualTo(2);
    var deleted =
        kv.delete(utf8("a"), DeleteOption.builder().isPrefix(true).build()).get().getDeleted();
    assertThat(deleted).isEqualTo(1);
  }

  @Test
  void prefixesLimitsAndOldRevisions() throws Exception {
    for (int i = 0; i < 5; i++) {
      kv.put(utf8("p/" + i), utf8("v" + i)).get();
    }
    var page = kv.get(utf8("p/"), GetOption.builder().isPrefix(true).withLimit(2).build()).get();
    assertThat(page.getKvs()).hasSize(2);
    assertThat(page.getCount()).isEqualTo(5);
    assertThat(page.isMore()).isTrue();
    var old = kv.get(utf8("p/"), GetOption.builder().isPrefix(true).withRevision(3).build()).get();
    assertThat(old.getCount()).isEqualTo(2);
  }

  @Test
  void aTransactionRunsTheBranchThatItsCompareSelects() throws Exception {
    var txn =
        kv.txn()
            .If(new Cmp(utf8("a"), Cmp.Op.EQUAL, CmpTarget.version(0)))
            .Then(Op.put(utf8("a"), utf8("new"), PutOption.DEFAULT))
            .Else(Op.get(utf8("a"), GetOption.DEFAULT));
    assertThat(txn.commit().get().isSucceeded()).isTrue();
    var again =
        kv.txn()
            .If(new Cmp(utf8("a"), Cmp.Op.EQUAL, CmpTarget.version(0)))
            .Else(Op.get(utf8("a"), GetOption.DEFAULT))
            .commit()
            .get();
    assertThat(again.isSucceeded()).isFalse();
    assertThat(again.getGetResponses().getFirst().getKvs().getFirst().getValue())
        .isEqualTo(utf8("new"));
  }

  @Test
  void compactedRevisionsCannotBeRead() throws Exception {
    kv.put(utf8("a"), utf8("1")).get();
    kv.put(utf8("a"), utf8("2")).get();
    kv.compact(3, CompactOption.builder().withCompactPhysical(true).build()).get();
    assertThatThrownBy(() -> kv.get(utf8("a"), GetOption.builder().withRevision(2).build()).get())
        .isInstanceOf(ExecutionException.class)
        .hasMessageContaining("etcdserver: mvcc: required revision has been compacted");
  }

  @Test
  void statusAndMembersAreReported() throws Exception {
    var status =
        client.getMaintenanceClient().statusMember("http://127.0.0.1:" + port.port()).get();
    assertThat(status.getVersion()).startsWith("3.7.");
    assertThat(client.getClusterClient().listMember().get().getMembers()).hasSize(1);
  }

  /// jetcd keeps its token until the server refuses it.
  @Test
  void aClientGetsANewTokenWhenTheOldOneIsInvalid() throws Exception {
    var auth = client.getAuthClient();
    auth.userAdd(utf8("root"), utf8("pw")).get();
    auth.roleAdd(utf8("root")).get();
    auth.userGrantRole(utf8("root"), utf8("root")).get();
    auth.authEnable().get();
    assertThatThrownBy(() -> kv.put(utf8("a"), utf8("1")).get())
        .hasMessageContaining("etcdserver: user name is empty");
    var builder = Client.builder().endpoints("http://127.0.0.1:" + port.port());
    try (var root = builder.user(utf8("root")).password(utf8("pw")).build()) {
      root.getKVClient().put(utf8("a"), utf8("1")).get();
      // This invalidates all tokens of the user, including the current one.
      root.getAuthClient().userChangePassword(utf8("root"), utf8("pw")).get();
      root.getKVClient().put(utf8("a"), utf8("2")).get();
      root.getAuthClient().authDisable().get();
    }
    assertThat(kv.get(utf8("a")).get().getKvs().getFirst().getValue()).isEqualTo(utf8("2"));
  }

  // -- watches

  private Watch.Watcher watch(String key, WatchOption option) {
    var listener = Watch.listener(watched::add, watchFailures::add);
    return client.getWatchClient().watch(utf8(key), option, listener);
  }

  private List<WatchEvent> events() {
    return watched.stream().flatMap(response -> response.getEvents().stream()).toList();
  }

  @Test
  void aWatchOfAPrefixBeginsAtAnOldRevision() throws Exception {
    kv.put(utf8("p/1"), utf8("a")).get();
    kv.put(utf8("q"), utf8("other")).get();
    var option = WatchOption.builder().isPrefix(true).withRevision(2).withPrevKV(true).build();
    try (var _ = watch("p/", option)) {
      kv.put(utf8("p/2"), utf8("b")).get();
      kv.put(utf8("p/1"), utf8("c")).get();
      kv.delete(utf8("p/2")).get();
      await().until(() -> events().size() == 4);
      assertThat(events())
          .extracting(event -> event.getKeyValue().getModRevision())
          .containsExactly(2L, 4L, 5L, 6L);
      assertThat(events())
          .extracting(WatchEvent::getEventType)
          .containsExactly(
              WatchEvent.EventType.PUT,
              WatchEvent.EventType.PUT,
              WatchEvent.EventType.PUT,
              WatchEvent.EventType.DELETE);
      assertThat(events().get(2).getPrevKV().getValue()).isEqualTo(utf8("a"));
      assertThat(events().get(3).getPrevKV().getValue()).isEqualTo(utf8("b"));
    }
    await().until(() -> port.member().hub().watchers() == 0);
  }

  @Test
  void progressNotificationsArrive() {
    try (var _ = watch("a", WatchOption.builder().withProgressNotify(true).build())) {
      await().until(() -> port.member().hub().watchers() == 1);
      port.member().time().advance(Watches.MIN_PROGRESS_INTERVAL.multipliedBy(2));
      await().until(() -> watched.stream().anyMatch(WatchResponse::isProgressNotify));
    }
  }

  @Test
  void aWatchFromACompactedRevisionFails() throws Exception {
    kv.put(utf8("a"), utf8("1")).get();
    kv.put(utf8("a"), utf8("2")).get();
    kv.compact(3).get();
    try (var _ = watch("a", WatchOption.builder().withRevision(2).build())) {
      await().until(() -> !watchFailures.isEmpty());
      assertThat(watchFailures.peek()).isInstanceOf(CompactedException.class);
    }
  }

  private static ByteSequence utf8(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }
}
