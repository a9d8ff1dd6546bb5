package sampo.pekko.ask;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import process.fixture.Member;
import sampo.api.ask.AskProtocol;
import sampo.client.ClientSettings;
import sampo.client.ClientTime;
import sampo.client.HeldRequest;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;
import sampo.client.TinyCluster;
import sampo.client.TinyMember;
import sampo.client.WatchUpdate;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;

/// The protocol for actors, on a member over remoting, in manual time.
@Timeout(120)
final class StoreTest {

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final ClientTime time = new ClientTime();
  private final ActorSystem<Void> system = time.start("remote");
  private final SampoClient client =
      SampoClient.create(
          system,
          ClientSettings.of(system.settings().config()).withContactPoints(member.address()));
  private RenewingSession session;
  private final ActorRef<Store.Command> store =
      system.systemActorOf(StoreActor.create(client, this::session), "store", Props.empty());

  private synchronized RenewingSession session() {
    session = session == null ? client.session(Duration.ofHours(2)) : session;
    return session;
  }

  @AfterEach
  void stop() {
    system.terminate();
    cluster.close();
  }

  private <R> CompletionStage<R> send(Function<ActorRef<R>, Store.Command> command) {
    return AskPattern.ask(store, command, Member.TIMEOUT, system.scheduler());
  }

  private Store.GetReply get(String key) {
    return time.get(send(replyTo -> new Store.Get(key, replyTo)));
  }

  private Store.WriteReply put(String key, String value) {
    return time.get(send(replyTo -> new Store.Put(key, value, replyTo)));
  }

  private long keys(String prefix) {
    var all = time.get(client.transaction().getAll(prefix).run());
    return all.getResponses(0).getResponseRange().getCount();
  }

  private TestProbe<Store.SubscriptionEvent> subscribe(String prefix) {
    TestProbe<Store.SubscriptionEvent> probe = TestProbe.create(system);
    store.tell(new Store.Subscribe(prefix, probe.ref()));
    return probe;
  }

  private static WatchUpdate next(TestProbe<Store.SubscriptionEvent> probe) {
    var update = probe.expectMessageClass(Store.Update.class);
    update.confirm();
    return update.change();
  }

  private TestProbe<Store.OwnerEvent> stand(String name) {
    TestProbe<Store.OwnerEvent> probe = TestProbe.create(system);
    long before = keys(name + "/");
    store.tell(new Store.Acquire(name, probe.ref()));
    await().until(() -> keys(name + "/") > before);
    return probe;
  }

  @Test
  void keysAreWrittenReadAndDeleted() {
    assertThat(get("a")).isEqualTo(new Store.NotFound());
    assertThat(put("a", "ä")).isEqualTo(new Store.Written(2));
    assertThat(get("a")).isEqualTo(new Store.Found("ä", 2));

    Store.WriteReply deleted = time.get(send(replyTo -> new Store.Delete("a", replyTo)));

    assertThat(deleted).isEqualTo(new Store.Written(3));
    assertThat(get("a")).isEqualTo(new Store.NotFound());
  }

  @Test
  void aTransactionTellsWhetherItsConditionsHeld() {
    for (boolean isFirst : List.of(true, false)) {
      Store.TxnReply reply =
          time.get(send(to -> new Store.Txn(txn -> txn.ifAbsent("a").put("a", "" + isFirst), to)));
      assertThat(((Store.Committed) reply).succeeded()).isEqualTo(isFirst);
    }
    assertThat(get("a")).isEqualTo(new Store.Found("true", 2));
  }

  @Test
  void aRejectionHasTheErrorOfTheCluster() {
    var rejected = (Store.Rejected) put("", "1");

    assertThat(((EtcdException) rejected.cause()).error()).isEqualTo(EtcdError.KEY_NOT_PROVIDED);
    assertThat(rejected.command()).isInstanceOf(Store.Put.class);
    assertThat(get("")).isInstanceOf(Store.Rejected.class);
  }

  @Test
  void aWriteThatMayHaveAnEffectIsNeverRejected() {
    put("a", "0");
    var lost = new HeldRequest(member, AskProtocol.Kind.PUT);
    CompletionStage<Store.WriteReply> first = send(replyTo -> new Store.Put("a", "1", replyTo));
    lost.respond(EtcdError.RESPONSE_LOST);
    assertThat(time.get(first)).isInstanceOf(Store.OutcomeUnknown.class);

    var unanswered = new HeldRequest(member, AskProtocol.Kind.TXN);
    CompletionStage<Store.TxnReply> second =
        send(to -> new Store.Txn(txn -> txn.put("a", "2"), to));
    unanswered.awaitArrival();
    client.close();
    assertThat(time.get(second)).isInstanceOf(Store.OutcomeUnknown.class);
    assertThat(put("a", "3")).isInstanceOf(Store.Rejected.class);
  }

  @Test
  void aWriteIsNotRejectedIfTheClientEndsBeforeItsRetry() {
    put("a", "0");
    var held = new HeldRequest(member, AskProtocol.Kind.PUT);
    CompletionStage<Store.WriteReply> write = send(replyTo -> new Store.Put("a", "1", replyTo));
    held.respond(EtcdError.TIMEOUT);
    // The time stands still, so the write stays in its backoff. The read follows its response.
    client.get("a").toCompletableFuture().join();

    client.close();

    assertThat(write.toCompletableFuture().join()).isInstanceOf(Store.OutcomeUnknown.class);
  }

  @Test
  void aRejectedCandidateCanStandWithAnotherValue() {
    TestProbe<Store.OwnerEvent> leader = TestProbe.create(system);
    store.tell(new Store.Acquire("leader", "x".repeat(1 << 20), leader.ref()));
    leader.expectMessageClass(Store.Rejected.class);

    store.tell(new Store.Acquire("leader", "small", leader.ref()));

    leader.expectMessageClass(Store.Acquired.class);
  }

  @Test
  void aSlowSubscriberMakesNoRequestsAndThenGetsEveryChangeOnce() {
    var polls = new AtomicInteger();
    client.observe(operation -> {
      polls.addAndGet(operation.equals("WATCH") ? 1 : 0);
      return _ -> {};
    });
    put("app/old", "0");
    var probe = subscribe("app/");
    var list = probe.expectMessageClass(Store.Update.class);
    assertThat(((WatchUpdate.Listed) list.change()).pairs()).hasSize(1);

    var written = IntStream.range(0, 100).mapToObj(Integer::toString).toList();
    written.forEach(value -> put("app/key", value));
    put("other", "1");

    assertThat(polls).hasValue(0);
    probe.expectNoMessage(Duration.ZERO);
    list.confirm();
    var seen = new ArrayList<String>();
    while (seen.size() < written.size()) {
      var changes = (WatchUpdate.Events) next(probe);
      changes.events().forEach(event -> seen.add(event.getKv().getValue().toStringUtf8()));
    }
    assertThat(seen).isEqualTo(written);
  }

  @Test
  void aSecondSubscriptionDropsWhatTheFirstHasSaid() {
    var probe = subscribe("app/");
    probe.expectMessageClass(Store.Update.class);

    store.tell(new Store.Subscribe("app/", probe.ref()));

    assertThat(next(probe)).isInstanceOf(WatchUpdate.Compacted.class);
    assertThat(next(probe)).isInstanceOf(WatchUpdate.Listed.class);
  }

  @Test
  void aSubscriptionEndsWithItsActorOrOnDemand() {
    var stopping = subscribe("app/");
    var leaving = subscribe("app/");
    var first = stopping.expectMessageClass(Store.Update.class);
    var second = leaving.expectMessageClass(Store.Update.class);

    stopping.stop();
    store.tell(new Store.Unsubscribe("app/", leaving.ref()));

    TestProbe.create(system).expectTerminated(first.confirmTo());
    TestProbe.create(system).expectTerminated(second.confirmTo());
  }

  @Test
  void aSubscriberLearnsThatItsWatchHasFailed() {
    var probe = subscribe("app/");
    next(probe);

    client.close();

    probe.expectMessageClass(Store.Rejected.class);
  }

  @Test
  void aLockPassesOnWhenItsOwnerReleasesItOrStops() {
    var first = stand("job");
    var held = first.expectMessageClass(Store.Acquired.class);
    var gone = stand("job");
    var second = stand("job");
    var third = stand("job");
    gone.stop();
    await().until(() -> keys("job/") == 3);
    second.expectNoMessage(Duration.ZERO);

    store.tell(new Store.Release("job", first.ref()));

    first.expectMessage(new Store.Lost("job"));
    assertThat(second.expectMessageClass(Store.Acquired.class).fencingToken())
        .isGreaterThan(held.fencingToken());
    Store.TxnReply late =
        time.get(
            send(to -> new Store.Txn(txn -> txn.ifCreated(held.key(), held.fencingToken()), to)));
    assertThat(((Store.Committed) late).succeeded()).isFalse();
    second.stop();
    third.expectMessageClass(Store.Acquired.class);
  }

  @Test
  void anOwnerWhoseKeyIsDeletedIsToldAndStandsAgain() {
    var first = stand("job");
    var held = first.expectMessageClass(Store.Acquired.class);
    var second = stand("job");

    time.get(client.delete(held.key()));
    time.jump(Duration.ofSeconds(1));

    first.expectMessage(new Store.Lost("job"));
    second.expectMessageClass(Store.Acquired.class);
    second.stop();
    first.expectMessageClass(Store.Acquired.class);
  }

  @Test
  void anOwnerThatReachesNoMemberIsToldBeforeItsKeyCanExpire() {
    var owner = stand("job");
    owner.expectMessageClass(Store.Acquired.class);

    member.close();
    time.jump(Duration.ofMinutes(109));

    owner.expectMessage(new Store.Lost("job"));
  }

  @Test
  void aLeaderThatAsksAgainKeepsItsPlaceAndItsValue() {
    TestProbe<Store.OwnerEvent> leader = TestProbe.create(system);
    store.tell(new Store.Acquire("leader", "node-1", leader.ref()));
    var won = leader.expectMessageClass(Store.Acquired.class);

    store.tell(new Store.Acquire("leader", "node-2", leader.ref()));

    leader.expectMessage(won);
    assertThat(get(won.key().toStringUtf8()))
        .isEqualTo(new Store.Found("node-1", won.fencingToken()));
    assertThat(keys("leader/")).isEqualTo(1);
  }
}
