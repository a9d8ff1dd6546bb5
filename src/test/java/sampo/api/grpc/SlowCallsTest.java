package sampo.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.v3lockpb.LockGrpc;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.monitoring.metrics.SlowCalls;

/// The log of slow calls (etcd: `--warning-unary-request-duration`).
final class SlowCallsTest {

  private static final Duration SLOW = Duration.ofMillis(300);

  private final Logger logger = (Logger) LoggerFactory.getLogger(SlowCalls.class);
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final AtomicLong addedNanos = new AtomicLong();

  @BeforeEach
  void captureLog() {
    logged.start();
    logger.addAppender(logged);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(logged);
  }

  /// Only the added time exceeds its threshold, even on a busy machine.
  private ClientPort port() {
    return new ClientPort(
        new SlowCalls(Duration.ofSeconds(30), () -> System.nanoTime() + addedNanos.get()));
  }

  @Test
  void theWaitForALockIsNotLogged() throws Exception {
    try (var port = port()) {
      var leases = LeaseGrpc.newBlockingStub(port.channel());
      long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
      addedNanos.set(TimeUnit.MINUTES.toNanos(1));
      var lock = LockRequest.newBuilder().setName(ByteString.copyFromUtf8("a")).setLease(lease);
      assertThat(LockGrpc.newBlockingStub(port.channel()).lock(lock.build()).getKey()).isNotEmpty();
      var _ =
          KVGrpc.newBlockingStub(port.channel())
              .put(PutRequest.newBuilder().setKey(lock.getName()).build());
      Awaitility.await().until(() -> !logged.list.isEmpty());
    }
    assertThat(logged.list).singleElement().asString().contains("KV/Put", "; 0 more");
  }

  @Test
  void slowCallsAreLoggedWithoutKeysAndValues() throws Exception {
    try (var port = port()) {
      var kv = KVGrpc.newFutureStub(port.channel());
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("secret")).build();
      kv.put(put).get(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(logged.list).isEmpty();

      port.member().fallSilent();
      var answer = kv.put(put);
      Awaitility.await().until(() -> port.member().heldProposals() > 0);
      addedNanos.set(TimeUnit.MINUTES.toNanos(1));
      port.member().goOn();
      answer.get(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
    assertThat(logged.list)
        .singleElement()
        .asString()
        .containsPattern(
            "\\[WARN\\] request stats: etcdserverpb.KV/Put of /127.0.0.1:\\d+ took \\d{5,} ms,"
                + " longer than --warning-unary-request-duration \\(30000 ms\\): OK, 8 bytes asked,"
                + " \\d+ bytes answered; 0 more since the last line")
        .doesNotContain("secret");
  }

  @Test
  void atMostOneLineASecondIsLoggedAndCountsTheSkippedCalls() {
    var slow = new SlowCalls(SLOW, addedNanos::get);
    var call = new SlowCalls.Call("KV/Range", null, "OK", 1, 2, "");
    assertThat(slow.isSlow(-SLOW.toNanos())).isFalse();
    assertThat(slow.isSlow(-SLOW.toNanos() - 1)).isTrue();
    slow.log(call, 0);
    slow.log(call, 0);
    slow.log(call, 0);
    addedNanos.set(TimeUnit.SECONDS.toNanos(1));
    slow.log(call, 0);

    assertThat(logged.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .satisfiesExactly(
            first -> assertThat(first).contains("a local client took 0 ms").contains("; 0 more"),
            second -> assertThat(second).contains("took 1000 ms").contains("; 2 more"));
  }

  @Test
  void aThresholdOfZeroDisablesTheLog() {
    assertThat(SlowCalls.NONE.isSlow(System.nanoTime() - TimeUnit.DAYS.toNanos(1))).isFalse();
  }
}
