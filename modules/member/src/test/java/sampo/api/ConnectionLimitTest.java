package sampo.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.api.ConnectionLimit.Admission;
import sampo.fixture.ManualTime;
import sampo.memory.ClientMemory;
import sampo.memory.RequestMemory;

final class ConnectionLimitTest {

  private final ConnectionLimit limit = new ConnectionLimit(2);

  @Test
  void aConnectionCountsOnceAndUntilItIsClosed() {
    var first = new EmbeddedChannel();
    assertThat(limit.admit(first)).isEqualTo(Admission.SERVED);
    assertThat(limit.admit(first)).isEqualTo(Admission.SERVED);
    assertThat(limit.admit(new EmbeddedChannel())).isEqualTo(Admission.SERVED);
    assertThat(limit.admit(new EmbeddedChannel())).isEqualTo(Admission.REFUSED);
    first.close();
    assertThat(limit.admit(new EmbeddedChannel())).isEqualTo(Admission.SERVED);
    assertThat(limit.admit(new EmbeddedChannel())).isEqualTo(Admission.REFUSED);
  }

  /// A quarter of the memory of clients is for connections.
  @Test
  void connectionsNeedMemory() {
    long limit = 20L * ClientMemory.CONNECTION_BYTES;
    var memory = new ClientMemory(() -> limit, 0, RequestMemory.defaults());
    var small = new ConnectionLimit(100, memory);
    var connections = Stream.generate(EmbeddedChannel::new).limit(5).toList();
    assertThat(connections).allMatch(each -> small.admit(each) == Admission.SERVED);
    assertThat(small.admit(new EmbeddedChannel())).isEqualTo(Admission.REFUSED);
    connections.forEach(EmbeddedChannel::close);
    assertThat(memory.held()).isZero();
  }

  /// A refused call holds memory until its client has the refusal.
  @Test
  void refusedCallsDoNotKeepOthersFromConnecting() {
    long limit = 80L * ClientMemory.CONNECTION_BYTES;
    var memory = new ClientMemory(() -> limit, 0, RequestMemory.defaults());
    var connections = new ConnectionLimit(100, memory);
    while (memory.held() < limit) {
      var _ = memory.beginCall(true);
    }
    assertThat(memory.beginCall(true)).isFalse();
    for (int i = 0; i < 4; i++) {
      assertThat(connections.admit(new EmbeddedChannel())).isEqualTo(Admission.SERVED);
    }
    assertThat(connections.admit(new EmbeddedChannel())).isEqualTo(Admission.REFUSED);
  }

  @Test
  void refusedConnectionsAreBoundedToo() {
    var last = Admission.SERVED;
    for (int i = 0; i < 1000; i++) {
      last = limit.admit(new EmbeddedChannel());
    }
    assertThat(last).isEqualTo(Admission.DROPPED);
  }

  @ParameterizedTest
  @CsvSource({"100000, 10000", "6000, 4500", "1024, 256", "2, 1"})
  void theFilesOfTheMemberComeFirst(long files, int connections) {
    assertThat(ConnectionLimit.leaving(10_000, 1500, files)).isEqualTo(connections);
  }

  private EmbeddedChannel connect() {
    var connection = new EmbeddedChannel();
    assertThat(limit.admit(connection).isAccepted()).isTrue();
    return connection;
  }

  @Test
  void idleConnectionsYieldTheirPlacesInTheReserve() {
    limit.withReserve(new ManualTime());
    var served = Stream.generate(this::connect).limit(2).toList();
    var probe = connect();
    assertThat(limit.allows(probe, "/livez?exclude=disk")).isTrue();
    var idle = Stream.generate(this::connect).limit(1000).toList();
    assertThat(idle).filteredOn(EmbeddedChannel::isOpen).hasSize(ConnectionReserve.PLACES - 1);
    assertThat(probe.isOpen()).isTrue();
    assertThat(limit.allows(probe, "/v3/kv/put")).isFalse();
    served.getFirst().close();
    assertThat(limit.allows(probe, "/v3/kv/put")).isTrue();
    assertThat(limit.allows(connect(), "/v3/kv/put")).isFalse();
  }

  @Test
  void theReserveLimitsTheRateOfHandshakes() {
    var time = new ManualTime();
    limit.withReserve(time);
    assertThat(Stream.generate(this::connect).limit(100).filter(limit::admitTls))
        .hasSize(2 + ConnectionReserve.HANDSHAKES_PER_SECOND);
    time.jump(Duration.ofSeconds(1));
    assertThat(limit.admitTls(connect())).isTrue();
  }
}
