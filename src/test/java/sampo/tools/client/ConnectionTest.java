package sampo.tools.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static process.fixture.Member.TIMEOUT;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.fixture.SystemText;

/// A read can be repeated on another member, a write only if no member has received it.
final class ConnectionTest {

  private static final String NOBODY = "127.0.0.1:1";

  private final Member good = new Member(Status.OK);
  private final Member unavailable = new Member(Status.UNAVAILABLE.withDescription("no leader"));

  @BeforeEach
  void start() throws IOException {
    good.start();
    unavailable.start();
  }

  @AfterEach
  void stop() {
    good.server.shutdownNow();
    unavailable.server.shutdownNow();
  }

  @Test
  void aReadIsRepeatedIfAMemberIsDown() {
    read(NOBODY, good.endpoint());
    assertThat(good.calls).hasValue(1);
  }

  @Test
  void aReadIsRepeatedIfAMemberIsUnavailable() {
    read(unavailable.endpoint(), good.endpoint());
    assertThat(good.calls).hasValue(1);
  }

  @Test
  void aWriteIsRepeatedIfAMemberIsDown() {
    write(NOBODY, good.endpoint());
    assertThat(good.calls).hasValue(1);
  }

  @Test
  void aWriteIsNotRepeatedAfterAMemberHasReceivedIt() {
    assertThatThrownBy(() -> write(unavailable.endpoint(), good.endpoint()))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("no leader");
    assertThat(good.calls).hasValue(0);
  }

  @Test
  void theErrorOfAMemberIsPreferredToAFailedConnection() {
    assertThatThrownBy(() -> read(unavailable.endpoint(), NOBODY))
        .hasMessageContaining("no leader");
  }

  @Test
  void anErrorSaysThatNoMemberAnswers() {
    assertThatThrownBy(() -> read(NOBODY, "127.0.0.1:2"))
        .isInstanceOf(NoMemberResponds.class)
        .hasMessageStartingWith(
            "no member answers at 127.0.0.1:1, 127.0.0.1:2: " + SystemText.connectionRefused());
  }

  private static void read(String... endpoints) {
    try (Connection cluster = connect(endpoints)) {
      cluster.read(KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance());
    }
  }

  private static void write(String... endpoints) {
    try (Connection cluster = connect(endpoints)) {
      cluster.write(KVGrpc.getPutMethod(), PutRequest.getDefaultInstance());
    }
  }

  private static Connection connect(String... endpoints) {
    return new Connection(List.of(endpoints), new Dial(null, null), TIMEOUT, TIMEOUT);
  }

  /// A KV service that gives the same result for every request.
  private static final class Member extends KVGrpc.KVImplBase {

    private final Status status;
    private final AtomicInteger calls = new AtomicInteger();
    private final Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(this)
            .build();

    Member(Status status) {
      this.status = status;
    }

    void start() throws IOException {
      server.start();
    }

    String endpoint() {
      return "127.0.0.1:" + server.getPort();
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      reply(RangeResponse.getDefaultInstance(), answer);
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
      reply(PutResponse.getDefaultInstance(), answer);
    }

    private <A> void reply(A response, StreamObserver<A> answer) {
      calls.incrementAndGet();
      if (status.isOk()) {
        answer.onNext(response);
        answer.onCompleted();
      } else {
        answer.onError(status.asRuntimeException());
      }
    }
  }
}
