package actors.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import actors.exchange.Exchange.Ask;
import actors.exchange.ReportProtocol.ReportAnswer;
import actors.exchange.ReportProtocol.ReportQuestion;
import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;

/// Questions and answers between two members, message by message.
final class ReportExchangeTest {

  private static final MemberId ONE = new MemberId(1);
  private static final MemberId TWO = new MemberId(2);
  private static final MemberId STRANGER = new MemberId(3);
  private static final ByteString JSON = ByteString.copyFromUtf8("{\"keys\":7}");

  private final List<Exchange.Rpc<ByteString>> sent = new ArrayList<>();
  private final Queue<Runnable> reads = new ArrayDeque<>();
  private final Queue<Exchange.Message<ByteString>> own = new ArrayDeque<>();
  private final AtomicLong ids = new AtomicLong(10);
  private final Exchange<ByteString> exchange =
      new Exchange<>(
          new Exchange.Context<>(
              ONE,
              TWO::equals,
              (to, message) -> sent.add(message),
              new ReportProtocol(ReportExchangeTest::report),
              reads::add,
              ids::incrementAndGet),
          own::add);

  private static ByteString report(String name) {
    return switch (name) {
      case "load" -> JSON;
      case "large" -> ByteString.copyFrom(new byte[(1 << 20) + 1]);
      default -> throw new IllegalStateException("a report that fails");
    };
  }

  private void createReports() {
    while (!reads.isEmpty()) {
      reads.remove().run();
      exchange.receive(own.remove());
    }
  }

  @Test
  void theAnswerOfTheAskedMemberCompletesAQuestion() {
    var answer = new CompletableFuture<ByteString>();
    exchange.receive(new Ask<>(TWO, id -> new ReportQuestion(ONE, id, "load"), answer));
    assertThat(sent).containsExactly(new ReportQuestion(ONE, 11, "load"));
    exchange.receive(new ReportAnswer(STRANGER, 11, ByteString.EMPTY));
    exchange.receive(new ReportAnswer(TWO, 12, ByteString.EMPTY));
    assertThat(answer).isNotDone();
    exchange.receive(new ReportAnswer(TWO, 11, JSON));
    assertThat(answer).isCompletedWithValue(JSON);
  }

  @Test
  void oneReportIsCreatedAtATimeHoweverOftenAMemberAsks() {
    exchange.receive(new ReportQuestion(TWO, 1, "load"));
    exchange.receive(new ReportQuestion(TWO, 2, "load"));
    assertThat(reads).hasSize(1);
    reads.remove().run();
    exchange.receive(own.remove());
    assertThat(sent)
        .containsExactly(new ReportAnswer(ONE, 1, JSON), new ReportAnswer(ONE, 2, JSON));
    exchange.receive(new ReportQuestion(TWO, 3, "load"));
    assertThat(reads).hasSize(1);
  }

  @Test
  void oneReportRespondsToTheFirstSixteenQuestions() {
    LongStream.range(0, 20).forEach(id -> exchange.receive(new ReportQuestion(TWO, id, "load")));
    createReports();
    assertThat(sent)
        .isEqualTo(
            LongStream.range(0, 16).mapToObj(id -> new ReportAnswer(ONE, id, JSON)).toList());
  }

  @Test
  void reportsWithOtherNamesDoNotWaitAndAreEmptyIfTheyFailOrAreTooLarge() {
    exchange.receive(new ReportQuestion(TWO, 1, "failing"));
    exchange.receive(new ReportQuestion(TWO, 2, "large"));
    exchange.receive(new ReportQuestion(TWO, 3, "load"));
    assertThat(reads).hasSize(3);
    createReports();
    assertThat(sent)
        .containsExactly(
            new ReportAnswer(ONE, 1, ByteString.EMPTY),
            new ReportAnswer(ONE, 2, ByteString.EMPTY),
            new ReportAnswer(ONE, 3, JSON));
  }

  @Test
  void aStrangerGetsNoReport() {
    exchange.receive(new ReportQuestion(STRANGER, 1, "load"));
    assertThat(reads).isEmpty();
  }
}
