package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static sampo.client.Application.ATTEMPT;
import static sampo.client.Application.KNOCK;
import static sampo.client.Application.TIMEOUT;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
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

/// A client that has only remoting configured, with members on loopback. This class finds a wrong
/// retry by the client, for each message that can be lost.
@Timeout(120)
public final class SampoClientTest {

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember one = cluster.start();
  private final TinyMember two = cluster.start();
  private final ClientTime time = new ClientTime();
  private final ActorSystem<Void> application = time.start("remote");

  @AfterEach
  void stop() {
    application.terminate();
    cluster.close();
  }

  private ClientSettings settings(TinyMember... contacts) {
    var addresses = Arrays.stream(contacts).map(TinyMember::address).toArray(String[]::new);
    return ClientSettings.of(application.settings().config()).withContactPoints(addresses);
  }

  private SampoClient client(TinyMember... contacts) {
    return SampoClient.create(application, settings(contacts));
  }

  /// A client that sends each write once.
  private SampoClient once(TinyMember... contacts) {
    return SampoClient.create(application, settings(contacts).withRepeatWrites(false));
  }

  /// A client that has reached all members.
  private SampoClient connected(TinyMember... contacts) {
    var client = client(contacts);
    time.connect(client);
    return client;
  }

  /// Lets a timeout pass once the members have received so many requests of a kind in all.
  private void passAfter(int requests, AskProtocol.Kind kind, Duration timeout) {
    time.until(() -> one.count(kind) + two.count(kind) >= requests);
    time.jump(timeout);
  }

  private <T> T get(CompletionStage<T> stage) {
    return time.get(stage);
  }

  private AbstractThrowableAssert<?, ? extends Throwable> failureOf(CompletionStage<?> stage) {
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
    try (var client = client(one)) {
      get(client.put("a", "1"));
      var added = cluster.start();
      time.jump(KNOCK.multipliedBy(11));
      get(client.get("a"));
      time.until(() -> client.inner().route().describe().contains(added.address()));
      cluster.remove(one);
      assertThat(time.getAfterTimeouts(client.get("a")).getKvs(0).getValue()).isEqualTo(bytes("1"));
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
      time.jump(KNOCK.plusMillis(1));
      await().untilAsserted(() -> assertAnswers(client, 1));
    }
  }

  private void assertAnswers(SampoClient client, long id) {
    assertThat(get(client.get("a")).getHeader().getMemberId()).isEqualTo(id);
  }

  @Test
  void oneMemberTellsTheOthers() {
    try (var client = client(one)) {
      get(client.put("a", "1"));
      one.close();
      assertThat(time.getAfterTimeouts(client.get("a")).getKvs(0).getValue()).isEqualTo(bytes("1"));
      assertAnswers(client, 2);
    }
  }

  @Test
  void aReadIsRepeatedIfTheLeaderDoesNotAnswer() {
    try (var client = connected(one)) {
      one.guard = ask -> ask.kind() != AskProtocol.Kind.RANGE;
      var read = client.get("a");
      passAfter(1, AskProtocol.Kind.RANGE, ATTEMPT);
      assertThat(get(read).getHeader().getMemberId()).isEqualTo(2);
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
    try (var client = connected(one, two)) {
      for (var member : cluster.members) {
        member.guard =
            ask -> ask.kind() != AskProtocol.Kind.RANGE || refuse(ask, EtcdError.TIMEOUT);
      }
      var read = client.get("a");
      passAfter(2, AskProtocol.Kind.RANGE, TIMEOUT);
      failureOf(read)
          .isInstanceOfSatisfying(
              EtcdException.class,
              refused -> assertThat(refused.error()).isEqualTo(EtcdError.TIMEOUT));
    }
  }

  @Test
  void aTimeoutAfterARefusalFailsWithThatError() {
    try (var client = connected(one)) {
      one.guard =
          ask ->
              ask.kind() != AskProtocol.Kind.RANGE
                  || (one.count(AskProtocol.Kind.RANGE) == 1 && refuse(ask, EtcdError.TIMEOUT));
      two.guard = ask -> ask.kind() != AskProtocol.Kind.RANGE;
      var read = client.get("a");
      passAfter(2, AskProtocol.Kind.RANGE, TIMEOUT);
      failureOf(read)
          .isInstanceOfSatisfying(
              EtcdException.class,
              refused -> assertThat(refused.error()).isEqualTo(EtcdError.TIMEOUT));
    }
  }

  @Test
  void aReadWithoutAnswerTimesOut() {
    try (var client = connected(one, two)) {
      for (var member : cluster.members) {
        member.guard = ask -> ask.kind() != AskProtocol.Kind.RANGE;
      }
      var read = client.get("a");
      passAfter(1, AskProtocol.Kind.RANGE, ATTEMPT);
      passAfter(2, AskProtocol.Kind.RANGE, TIMEOUT);
      failureOf(read).isInstanceOf(ClientException.TimedOut.class);
    }
  }

  @Test
  void aWriteWithoutNumberIsNotSentAgain() {
    try (var client = once(one, two)) {
      time.connect(client);
      for (var member : cluster.members) {
        member.guard = ask -> ask.kind() != AskProtocol.Kind.PUT;
      }
      var write = client.put("a", "1");
      passAfter(1, AskProtocol.Kind.PUT, ATTEMPT);
      // A second attempt would reach a member before these requests do.
      time.connect(client);
      time.jump(TIMEOUT);
      failureOf(write)
          .isInstanceOf(ClientException.OutcomeUnknown.class)
          .hasMessageContaining("PUT is unknown")
          .hasMessageContaining("did not answer within %d ms", TIMEOUT.toMillis());
      assertThat(one.count(AskProtocol.Kind.PUT) + two.count(AskProtocol.Kind.PUT)).isEqualTo(1);
    }
  }

  @Test
  void aWriteWhoseAnswerIsLostTakesEffectOnce() {
    try (var client = connected(one, two)) {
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
        var write = client.put("a", "1");
        long revision = i + 1;
        time.until(() -> cluster.store.view().revision() == revision);
        time.jump(ATTEMPT);
        assertThat(get(write).getHeader().getRevision()).isEqualTo(revision);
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
    try (var client = connected(one)) {
      var delayed = new CopyOnWriteArrayList<AskProtocol.Ask>();
      one.guard = ask -> ask.kind() != AskProtocol.Kind.PUT || !delayed.add(ask);
      two.guard = one.guard;
      var later =
          client
              .withTimeout(ATTEMPT)
              .put("a", "first")
              .handle((_, failure) -> {
                assertThat(failure).isInstanceOf(ClientException.OutcomeUnknown.class);
                one.guard = _ -> true;
                two.guard = one.guard;
                return client.put("a", "second");
              })
              .thenCompose(second -> second);
      time.until(() -> !delayed.isEmpty());
      time.jump(ATTEMPT);
      get(later);
      delayed.forEach(one::serveWithoutAnswer);
      assertThat(get(client.get("a")).getKvs(0).getValue()).isEqualTo(bytes("second"));
    }
  }

  @Test
  void aClientThatTheMembersHaveForgottenRegistersAgain() {
    try (var client = client(one)) {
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
    try (var client = connected(one, two)) {
      get(client.put("a", "0"));
      for (var member : cluster.members) {
        member.guard = ask -> ask.kind() != AskProtocol.Kind.PUT;
      }
      var writes = new ArrayList<CompletionStage<?>>();
      for (int i = 0; i < 49; i++) {
        writes.add(client.withTimeout(ATTEMPT.plusMillis(i % 2)).put("a", "1"));
      }
      passAfter(50, AskProtocol.Kind.PUT, ATTEMPT.plusMillis(1));
      for (var write : writes) {
        failureOf(write).isInstanceOf(ClientException.OutcomeUnknown.class);
      }
    }
  }

  @Test
  void aWriteThatTimesOutInTheMemberHasAnUnknownOutcome() {
    try (var client = once(one)) {
      time.connect(client);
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
    try (var client = connected(one)) {
      get(client.put("a", "1"));
      one.close();
      time.jump(KNOCK);
      var write = client.put("a", "2");
      time.jump(KNOCK);
      assertThat(get(write).getHeader().getMemberId()).isEqualTo(2);
    }
  }

  @Test
  void aMemberIsFoundAgainAfterItsRestart() {
    try (var client = client(one)) {
      two.close();
      get(client.put("a", "1"));
      var again = cluster.restart(one);
      assertThat(time.getAfterTimeouts(client.get("a")).getKvs(0).getValue()).isEqualTo(bytes("1"));
      get(client.put("a", "2"));
      assertThat(again.count(AskProtocol.Kind.PUT)).isEqualTo(1);
    }
  }

  /// Remoting drops the messages to a member that has stopped in good order, and soon closes its
  /// connections. No member opens a connection to a client by itself. Nothing tells the test when
  /// the connections are closed; a member that returned earlier would be found in any case. This
  /// client runs in real time, and so tests the timeouts at Pekko's scheduler.
  @Test
  void aMemberIsFoundAgainWhenRemotingHasGivenUpItsConnections() {
    var early =
        Map.of(
            "pekko.remote.artery.advanced.stop-quarantined-after-idle",
            "1 ms",
            "sampo.client.timeout",
            "90 s");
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
