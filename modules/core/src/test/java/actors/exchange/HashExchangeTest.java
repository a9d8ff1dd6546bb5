package actors.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import actors.exchange.HashProtocol.HashAnswer;
import actors.exchange.HashProtocol.HashQuestion;
import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Defaults;
import sampo.raft.MemberId;
import sampo.state.integrity.StoreHashes;
import sampo.state.integrity.StoreReport;
import sampo.state.mvcc.Store;
import sampo.storage.BackendException;
import sampo.storage.MemoryBackend;

/// Runs an [Exchange] of hashes message by message, without an actor system.
final class HashExchangeTest {

  private static final MemberId SELF = new MemberId(1);
  private static final MemberId OTHER = new MemberId(2);
  private static final MemberId THIRD = new MemberId(3);

  private record Sent(MemberId to, Exchange.Rpc<StoreReport> message) {}

  private final Store store = Store.open(new MemoryBackend(), Defaults.storeLimits());
  private final List<Sent> sent = new ArrayList<>();
  private final Queue<Exchange.Message<StoreReport>> mailbox = new ArrayDeque<>();
  private final Queue<Runnable> scans = new ArrayDeque<>();
  private final TreeMap<Long, Runnable> waitingForStore = new TreeMap<>();
  private boolean unreadable;
  private long lastAskId;
  private long index;
  private final StoreHashes hashes =
      new StoreHashes(
          store::view,
          () -> 0,
          _ -> {
            if (unreadable) {
              throw new BackendException("a checksum does not fit");
            }
          });
  private final Exchange<StoreReport> exchange =
      new Exchange<>(
          new Exchange.Context<>(
              SELF,
              Set.of(OTHER, THIRD)::contains,
              (to, message) -> sent.add(new Sent(to, message)),
              new HashProtocol(hashes, waitingForStore::put),
              scans::add,
              () -> ++lastAskId),
          mailbox::add);

  private void put(int entries) {
    for (int i = 0; i < entries; i++) {
      var batch = store.begin();
      batch.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k" + index)).build());
      batch.commit(++index, 1);
    }
    waitingForStore.headMap(index, true).values().forEach(Runnable::run);
    waitingForStore.headMap(index, true).clear();
  }

  private void tell(Exchange.Message<StoreReport> message) {
    mailbox.add(message);
    settle();
  }

  private void settle() {
    while (!mailbox.isEmpty()) {
      exchange.receive(mailbox.remove());
    }
  }

  private void compute() {
    scans.remove().run();
    settle();
  }

  private static HashQuestion question(MemberId from, long id, long applied, long revision) {
    return new HashQuestion(from, id, applied, revision, -1);
  }

  private CompletableFuture<StoreReport> ask(MemberId member) {
    var answer = new CompletableFuture<StoreReport>();
    tell(new Exchange.Ask<>(member, id -> question(SELF, id, 5, 4), answer));
    return answer;
  }

  // -- questions of other members

  @Test
  void computesTheHashOnAnotherThread() {
    put(5);
    tell(question(OTHER, 9, 5, 4));
    assertThat(sent).isEmpty();
    compute();
    var report = new StoreReport(5, 6, -1, 0, store.view().hash(4));
    assertThat(sent).containsExactly(new Sent(OTHER, new HashAnswer(SELF, 9, report)));
  }

  @Test
  void waitsUntilTheStoreHasAppliedTheEntry() {
    put(3);
    tell(question(OTHER, 9, 5, 6));
    assertThat(scans).isEmpty();
    put(1);
    settle();
    assertThat(scans).isEmpty();
    put(1);
    settle();
    compute();
    assertThat(((HashAnswer) sent.getFirst().message()).report().hash())
        .isEqualTo(store.view().hash(6));
  }

  @Test
  void computesOneHashForARepeatedQuestion() {
    put(5);
    tell(question(OTHER, 9, 5, 4));
    tell(question(OTHER, 9, 5, 4));
    compute();
    assertThat(scans).isEmpty();
    assertThat(sent).hasSize(1);
    tell(question(OTHER, 9, 5, 4));
    compute();
    assertThat(sent).as("the answer was lost").hasSize(2);
  }

  @Test
  void skipsAWaitingQuestionWhenTheMemberAsksANewOne() {
    put(5);
    tell(question(OTHER, 9, 5, 4));
    tell(question(OTHER, 10, 5, 3));
    tell(question(OTHER, 11, 5, 2));
    compute();
    compute();
    assertThat(scans).isEmpty();
    assertThat(sent.stream().map(one -> one.message().askId())).containsExactly(9L, 11L);
    assertThat(((HashAnswer) sent.getLast().message()).report().hash())
        .isEqualTo(store.view().hash(2));
  }

  @Test
  void keepsOneQuestionOfEachMemberWhileTheStoreLags() {
    for (int i = 1; i <= 100; i++) {
      tell(question(OTHER, i, 200 + i, 4));
    }
    tell(question(THIRD, 500, 210, 4));
    assertThat(waitingForStore).hasSize(2);
    put(300);
    settle();
    while (!scans.isEmpty()) {
      compute();
    }
    assertThat(sent.stream().map(one -> one.message().askId()))
        .containsExactlyInAnyOrder(100L, 500L);
  }

  @Test
  void ignoresQuestionsFromOutsideTheCluster() {
    put(5);
    tell(question(new MemberId(4), 9, 5, 4));
    assertThat(scans).isEmpty();
  }

  @Test
  void answersWithoutAHashIfTheStoreCannotBeRead() {
    put(10_001);
    unreadable = true;
    tell(question(OTHER, 9, 5, 10_002));
    compute();
    var report = new StoreReport(10_001, 10_002, -1, 0, null);
    assertThat(sent).containsExactly(new Sent(OTHER, new HashAnswer(SELF, 9, report)));
  }

  // -- questions of this member

  @Test
  void anAnswerCompletesTheQuestionWithItsId() {
    var first = ask(OTHER);
    var second = ask(THIRD);
    assertThat(sent)
        .containsExactly(
            new Sent(OTHER, new HashQuestion(SELF, 1, 5, 4, -1)),
            new Sent(THIRD, new HashQuestion(SELF, 2, 5, 4, -1)));
    var report = new StoreReport(5, 6, -1, 0, null);
    tell(new HashAnswer(OTHER, 2, report));
    tell(new HashAnswer(OTHER, 3, report));
    assertThat(second).isNotDone();
    tell(new HashAnswer(THIRD, 2, report));
    assertThat(second).isCompletedWithValue(report);
    assertThat(first).isNotDone();
  }

  @Test
  void repeatsAQuestionUntilItIsAnsweredOrCancelled() {
    var first = ask(OTHER);
    var second = ask(THIRD);
    tell(new HashAnswer(THIRD, 2, new StoreReport(5, 6, -1, 0, null)));
    sent.clear();
    tell(new Exchange.Retry<>());
    assertThat(sent).containsExactly(new Sent(OTHER, new HashQuestion(SELF, 1, 5, 4, -1)));
    first.cancel(false);
    sent.clear();
    tell(new Exchange.Retry<>());
    assertThat(sent).isEmpty();
    assertThat(second).isDone();
  }
}
