package sampo.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import sampo.api.ask.AskProtocol;
import sampo.etcd.EtcdError;

final class GrpcMemberTest {

  private final CompletableFuture<AskProtocol.Answer> answer = new CompletableFuture<>();

  /// grpc-java reports some broken connections so.
  @Test
  void aConnectionThatBreaksIsNoAnswer() {
    var closed = Status.UNKNOWN.withDescription("channel closed");
    GrpcMember.complete(answer, closed.withCause(new ClosedChannelException()));
    assertThat(answer).isCompletedExceptionally();
  }

  @Test
  void anUnknownErrorOfTheMemberIsItsAnswer() {
    GrpcMember.complete(answer, Status.UNKNOWN.withDescription("bug"));
    assertThat(answer).isCompletedWithValue(new AskProtocol.Failed("UNKNOWN: bug"));
  }

  @Test
  void anErrorOfEtcdIsRecognizedByItsText() {
    GrpcMember.complete(answer, Status.UNKNOWN.withDescription(EtcdError.COMPACTED.text()));
    assertThat(answer).isCompletedWithValue(new AskProtocol.Refused(EtcdError.COMPACTED));
  }
}
