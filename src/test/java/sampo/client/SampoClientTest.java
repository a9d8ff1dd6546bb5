package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorSystem;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.ask.AskProtocol;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// A client that has only remoting configured, with members on loopback. Only this class finds a
/// wrong retry by the client, for each message that can be lost.
@Timeout(60)
public final class SampoClientTest {

  private static final Duration KNOCK = Duration.ofMillis(300);

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember one = cluster.start();
  private final TinyMember two = cluster.start();
  private final ActorSystem<Void> application = Application.start("remote");

  @AfterEach
  void stop() {
    application.terminate();
    cluster.close();
  }

  private SampoClient client(TinyMember... contacts) {
    return client(Duration.ofSeconds(10), contacts);
  }

  private SampoClient client(Duration timeout, TinyMember... contacts) {
    var addresses = Arrays.stream(contacts).map(TinyMember::address).toList();
    return SampoClient.create(
        application,
        new ClientSettings(
            addresses, timeout, Duration.ofMillis(500), KNOCK, Duration.ofMillis(20), 50));
  }

  /// A client that sends each write once.
  private SampoClient once(TinyMember... contacts) {
    var addresses = Arrays.stream(contacts).map(TinyMember::address).toArray(String[]::new);
    return SampoClient.create(
        application,
        ClientSettings.of(application.settings().config())
            .withContactPoints(addresses)
            .withTimeout(Duration.ofSeconds(2))
            .withRepeatWrites(false));
  }

  /// A client whose requests time out soon. It is connected already, because the first connection
  /// can take longer than that on a slow machine.
  private SampoClient impatient(TinyMember... contacts) {
    SampoClient client = client(Duration.ofSeconds(2), contacts);
    await().ignoreExceptions().until(() -> get(client.delete("nothing")).getDeleted() == 0);
    return client;
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static AbstractThrowableAssert<?, ? extends Throwable> failureOf(
      CompletionStage<?> stage) {
    return assertThatThrownBy(() -> get(stage)).isInstanceOf(CompletionException.class).cause();
  }

  @Test
  void everyRequestIsAnswered() {
    try (var client = client(one)) {
      assertThat(get(client.put("a", "1")).getHeader().getRevision()).isEqualTo(2);
      assertThat(get(client.get("a")).getKvs(0).getValue()).isEqualTo(bytes("1"));
      assertThat(get(client.txn(putIfAbsent("b", "2"))).getSucceeded()).isTrue();
      var all = RangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("z")).setLimit(1);
      assertThat(get(client.get(all.build())).getCount()).isEqualTo(2);
      assertThat(get(client.delete("a")).getDeleted()).isEqualTo(1);
      assertThat(get(client.compact(3)).getHeader().getRevision()).isEqualTo(4);
      assertThat(get(client.status()).getHeader().getMemberId()).isEqualTo(1);
      assertThat(get(client.members()).getMembersList()).extracting("name").contains("m1", "m2");
    }
  }

  /// The members were added in the same term, which no response tells.
  @Test
  void aClientGoesOnWithMembersThatWereAddedAfterItsStart() {
    cluster.remove(two);
    var settings =
        new ClientSettings(
            List.of(one.address()),
            Duration.ofSeconds(10),
            Duration.ofMillis(500),
            Duration.ofMillis(100),
            Duration.ofMillis(20),
            50);
    try (var client = SampoClient.create(application, settings)) {
      get(client.put("a", "1"));
      var added = cluster.start();
      await("the client asks the added member")
          .until(
              () ->
                  get(client.get("a")).getCount() == 1
                      && added.count(AskProtocol.Kind.MEMBER_LIST) > 0);
      cluster.remove(one);
      assertThat(get(client.get("a")).getKvs(0).getValue()).isEqualTo(bytes("1"));
      get(client.put("b", "2"));
    }
  }

  @Test
  void aStatusComesFromTheRequestedMember() {
    try (var client = client(one)) {
      for (var member : get(client.members()).getMembersList()) {
        assertThat(get(client.status(member)).getHeader().getMemberId()).isEqualTo(member.getID());
      }
    }
  }

  @Test
  void anErrorOfEtcdReachesTheCaller() {
    try (var client = client(one)) {
      failureOf(client.put("", "1"))
          .isInstanceOfSatisfying(
              EtcdException.class,
              refused -> assertThat(refused.error()).isEqualTo(EtcdError.KEY_NOT_PROVIDED));
      failureOf(client.get(RangeRequest.newBuilder().setKey(bytes("a")).setRevision(9).build()))
          .isInstanceOfSatisfying(
              EtcdException.class,
              refused -> assertThat(refused.error()).isEqualTo(EtcdError.FUTURE_REVISION));
    }
  }

  @Test
  void requestsGoToTheCurrentLeader() {
    try (var client = client(one)) {
      cluster.elect(2);
      get(client.members());
      get(client.put("a", "1"));
      assertThat(two.count(AskProtocol.Kind.PUT) + one.count(AskProtocol.Kind.PUT)).isEqualTo(1);
      await().untilAsserted(() -> assertAnswers(client, 2));
      cluster.elect(1);
      await().untilAsserted(() -> assertAnswers(client, 1));
    }
  }

  private static void assertAnswers(SampoClient client, long id) {
    assertThat(get(client.get("a")).getHeader().getMemberId()).isEqualTo(id);
  }

  @Test
  void oneMemberTellsTheOthers() {
    try (var client = client(one)) {
      get(client.put("a", "1"));
      one.close();
      assertThat(get(client.get("a")).getKvs(0).getValue()).isEqualTo(bytes("1"));
      assertAnswers(client, 2);
    }
  }

  @Test
  void aReadIsRepeatedIfTheLeaderDoesNotAnswer() {
    try (var client = client(one)) {
      get(client.put("a", "1"));
      one.guard = ask -> ask.kind() != AskProtocol.Kind.RANGE;
      assertAnswers(client, 2);
    }
  }

  @Test
  void aReadIsRepeatedWhenTheLeaderChanges() {
    try (var client = client(one)) {
      one.guard =
          ask -> ask.kind() != AskProtocol.Kind.RANGE || refuse(ask, EtcdError.LEADER_CHANGED);
      assertAnswers(client, 2);
      assertThat(one.count(AskProtocol.Kind.RANGE)).isPositive();
    }
  }

  @Test
  void aReadThatAllMembersRefuseFailsWithTheLastError() {
    try (var client = impatient(one, two)) {
      for (var member : cluster.members) {
        member.guard =
            ask -> ask.kind() != AskProtocol.Kind.RANGE || refuse(ask, EtcdError.TIMEOUT);
      }
      failureOf(client.get("a"))
          .isInstanceOfSatisfying(
              EtcdException.class,
              refused -> assertThat(refused.error()).isEqualTo(EtcdError.TIMEOUT));
    }
  }

  @Test
  void aTimeoutAfterARefusalFailsWithThatError() {
    try (var client = impatient(one)) {
      one.guard =
          ask ->
              ask.kind() != AskProtocol.Kind.RANGE
                  || (one.count(AskProtocol.Kind.RANGE) == 1 && refuse(ask, EtcdError.TIMEOUT));
      two.guard = ask -> ask.kind() != AskProtocol.Kind.RANGE;
      failureOf(client.get("a"))
          .isInstanceOfSatisfying(
              EtcdException.class,
              refused -> assertThat(refused.error()).isEqualTo(EtcdError.TIMEOUT));
    }
  }

  @Test
  void aReadWithoutAnswerTimesOut() {
    try (var client = impatient(one, two)) {
      for (var member : cluster.members) {
        member.guard = ask -> ask.kind() != AskProtocol.Kind.RANGE;
      }
      failureOf(client.get("a")).isInstanceOf(ClientException.TimedOut.class);
    }
  }

  @Test
  void aWriteWithoutNumberIsNotSentAgain() {
    try (var client = once(one, two)) {
      await().ignoreExceptions().until(() -> get(client.delete("nothing")).getDeleted() == 0);
      for (var member : cluster.members) {
        member.guard = ask -> ask.kind() != AskProtocol.Kind.PUT;
      }
      failureOf(client.put("a", "1"))
          .isInstanceOf(ClientException.OutcomeUnknown.class)
          .hasMessageContaining("PUT is unknown")
          .hasMessageContaining("did not answer within 2000 ms");
      assertThat(one.count(AskProtocol.Kind.PUT) + two.count(AskProtocol.Kind.PUT)).isEqualTo(1);
    }
  }

  @Test
  void aWriteWhoseAnswerIsLostTakesEffectOnce() {
    try (var client = client(one, two)) {
      for (var member : cluster.members) {
        member.guard =
            ask -> {
              boolean isLost = ask.kind() == AskProtocol.Kind.PUT && puts() % 2 == 1;
              if (isLost) {
                member.serveWithoutAnswer(ask);
              }
              return !isLost;
            };
      }
      for (int i = 1; i <= 5; i++) {
        assertThat(get(client.put("a", "1")).getHeader().getRevision()).isEqualTo(i + 1);
      }
      assertThat(get(client.get("a")).getKvs(0).getVersion()).isEqualTo(5);
      assertThat(puts()).isEqualTo(10);
    }
  }

  private long puts() {
    return one.count(AskProtocol.Kind.PUT) + two.count(AskProtocol.Kind.PUT);
  }

  @Test
  void aWriteOfUnknownOutcomeNeverTakesEffectAfterALaterOne() {
    try (var client = impatient(one)) {
      var delayed = new CopyOnWriteArrayList<AskProtocol.Ask>();
      one.guard = ask -> ask.kind() != AskProtocol.Kind.PUT || !delayed.add(ask);
      two.guard = one.guard;
      var later =
          client
              .put("a", "first")
              .handle(
                  (_, failure) -> {
                    assertThat(failure).isInstanceOf(ClientException.OutcomeUnknown.class);
                    one.guard = _ -> true;
                    two.guard = one.guard;
                    return client.put("a", "second");
                  })
              .thenCompose(second -> second);
      get(later);
      delayed.forEach(one::serveWithoutAnswer);
      assertThat(get(client.get("a")).getKvs(0).getValue()).isEqualTo(bytes("second"));
    }
  }

  @Test
  void aClientThatTheMembersHaveForgottenRegistersAgain() {
    // The write waits until the follower has applied the registrations. It must not be sent twice.
    var wait = Duration.ofSeconds(50);
    var settings =
        new ClientSettings(List.of(one.address()), wait, wait, wait, Duration.ofMillis(20), 50);
    try (var client = SampoClient.create(application, settings)) {
      get(client.put("a", "1"));
      cluster.forgetWriters();
      assertThat(get(client.put("a", "2")).getHeader().getRevision()).isEqualTo(3);
      assertThat(one.count(AskProtocol.Kind.REGISTER_WRITER)).isEqualTo(2);
    }
  }

  /// The timeout of the request to the member and that of the whole call end at about the same
  /// time.
  @Test
  void noWriteThatWasSentSeemsUnsent() {
    try (var client = impatient(one, two)) {
      client.put("a", "0").toCompletableFuture().join();
      for (var member : cluster.members) {
        member.guard = ask -> ask.kind() != AskProtocol.Kind.PUT;
      }
      var writes = new ArrayList<CompletionStage<?>>();
      for (int i = 0; i < 49; i++) {
        writes.add(client.put("a", "1"));
      }
      for (var write : writes) {
        failureOf(write).isInstanceOf(ClientException.OutcomeUnknown.class);
      }
    }
  }

  @Test
  void aWriteThatTimesOutInTheMemberHasAnUnknownOutcome() {
    try (var client = once(one)) {
      await().ignoreExceptions().until(() -> get(client.delete("nothing")).getDeleted() == 0);
      one.guard = ask -> ask.kind() != AskProtocol.Kind.PUT || refuse(ask, EtcdError.TIMEOUT);
      failureOf(client.put("a", "1"))
          .isInstanceOf(ClientException.OutcomeUnknown.class)
          .cause()
          .isInstanceOf(EtcdException.class)
          .hasMessage(EtcdError.TIMEOUT.text());
      assertThat(two.count(AskProtocol.Kind.PUT)).isZero();
    }
  }

  @Test
  void aWriteGoesToAnotherMemberIfOneIsDown() {
    try (var client = client(one)) {
      get(client.put("a", "1"));
      long heard = System.nanoTime();
      one.close();
      await().until(() -> System.nanoTime() - heard > KNOCK.toNanos());
      assertThat(get(client.put("a", "2")).getHeader().getMemberId()).isEqualTo(2);
    }
  }

  @Test
  void aMemberIsFoundAgainAfterItsRestart() {
    try (var client = client(one)) {
      two.close();
      get(client.put("a", "1"));
      var again = cluster.restart(one);
      assertThat(get(client.get("a")).getKvs(0).getValue()).isEqualTo(bytes("1"));
      get(client.put("a", "2"));
      assertThat(again.count(AskProtocol.Kind.PUT)).isEqualTo(1);
    }
  }

  /// Remoting drops the messages to a member that has stopped in good order, and soon closes its
  /// connections. No member opens a connection to a client by itself. Nothing tells the test when
  /// the connections are closed; a member that returned earlier would be found in any case.
  @Test
  void aMemberIsFoundAgainWhenRemotingHasGivenUpItsConnections() {
    var early = Map.of("pekko.remote.artery.advanced.stop-quarantined-after-idle", "1 ms");
    var ownSystem = Application.start("remote", "patient", early);
    two.close();
    try (var client = SampoClient.create(ownSystem, one.address())) {
      get(client.put("a", "1"));
      one.close();
      await().pollDelay(Duration.ofSeconds(1)).until(() -> true);
      cluster.restart(one);
      get(client.put("a", "2"));
    } finally {
      ownSystem.terminate();
    }
  }

  /// An operator can configure a contact point of another cluster by mistake.
  @Test
  void membersOfAnotherClusterAreNotUsed() {
    try (var others = new TinyCluster(78)) {
      var other = others.start();
      try (var client = client(one, other)) {
        long cluster = get(client.put("a", "1")).getHeader().getClusterId();
        for (int i = 0; i < 20; i++) {
          assertThat(get(client.get("a")).getHeader().getClusterId()).isEqualTo(cluster);
        }
      }
    }
  }

  private static boolean refuse(AskProtocol.Ask ask, EtcdError error) {
    ask.replyTo().tell(new AskProtocol.Refused(error));
    return false;
  }

  public static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static TxnRequest putIfAbsent(String key, String value) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setTarget(Compare.CompareTarget.VERSION)
                .setKey(bytes(key))
                .setVersion(0))
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value))))
        .build();
  }
}
