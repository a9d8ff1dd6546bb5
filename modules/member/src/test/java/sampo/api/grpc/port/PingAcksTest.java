package sampo.api.grpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class PingAcksTest {

  private final EmbeddedChannel channel = new EmbeddedChannel(new PingAcks());

  PingAcksTest() {
    channel.freezeTime();
  }

  private static ByteBuf ping(int flags) {
    return Unpooled.buffer().writeMedium(8).writeByte(6).writeByte(flags).writeInt(0).writeLong(77);
  }

  private static ByteBuf acknowledgedProbe() {
    var ack = ping(1);
    return ack.setLong(ack.writerIndex() - Long.BYTES, PingAcks.PROBE);
  }

  private void pass(long millis) {
    channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    channel.runScheduledPendingTasks();
  }

  private void send(ByteBuf frame) {
    channel.write(frame);
    channel.flush();
  }

  /// @return the number of those that were acknowledged as soon as any other PING
  private int exchangeFirstProbes() {
    int prompt = 0;
    for (int probe = 0; probe < PingAcks.PROMPT_PROBES; probe++) {
      send(acknowledgedProbe());
      pass(PingAcks.MAX_DELAY_MILLIS);
      prompt += channel.outboundMessages().size();
      pass(PingAcks.MAX_PROBE_DELAY_MILLIS);
      channel.releaseOutbound();
    }
    return prompt;
  }

  @Test
  void theProbesByWhichAClientFirstEstimatesTheRoundTripDoNotWait() {
    assertThat(exchangeFirstProbes()).isEqualTo(10);
  }

  @Test
  void anAcknowledgementIsSentAfterTheNextResponse() {
    var ack = ping(1);
    var response = Unpooled.buffer().writeZero(17);
    send(ack);
    assertThat(channel.outboundMessages()).isEmpty();

    send(response);

    assertThat(channel.outboundMessages()).containsExactly(response, ack);
  }

  @Test
  void anAcknowledgementWithoutAResponseIsSentAfterTheDelay() {
    var ack = ping(1);
    send(ack);
    channel.advanceTimeBy(PingAcks.MAX_DELAY_MILLIS, TimeUnit.MILLISECONDS);
    channel.runScheduledPendingTasks();

    assertThat(channel.outboundMessages()).containsExactly(ack);
  }

  @Test
  void everyPingIsAcknowledgedInOrder() {
    var first = ping(1);
    var second = ping(1);
    send(first);
    send(second);

    assertThat(channel.outboundMessages()).containsExactly(first, second);
  }

  @Test
  void aProbeIsAcknowledgedOnlyAfterManyBytes() {
    exchangeFirstProbes();
    var ack = acknowledgedProbe();
    var small = Unpooled.buffer().writeZero(PingAcks.PROBE_BYTES - 1);
    var last = Unpooled.buffer().writeZero(1);
    send(ack);
    send(small);
    pass(PingAcks.MAX_PROBE_DELAY_MILLIS - 1);
    assertThat(channel.outboundMessages()).containsExactly(small);
    send(last);
    assertThat(channel.outboundMessages()).containsExactly(small, last, ack);
  }

  @Test
  void eachProbeOfAQuietConnectionIsAcknowledgedInTheEnd() {
    exchangeFirstProbes();
    for (int sent = 1; sent <= 2; sent++) {
      send(acknowledgedProbe());
      pass(PingAcks.MAX_PROBE_DELAY_MILLIS);
      assertThat(channel.outboundMessages()).hasSize(sent);
    }
  }

  @Test
  void aProbeAfterALargeResponseDoesNotWaitLong() {
    exchangeFirstProbes();
    send(Unpooled.buffer().writeZero(PingAcks.PROBE_BYTES));
    send(acknowledgedProbe());
    pass(PingAcks.MAX_DELAY_MILLIS);
    assertThat(channel.outboundMessages()).hasSize(2);
  }

  @Test
  void aKeepaliveDoesNotWaitBehindAProbe() {
    exchangeFirstProbes();
    var probe = acknowledgedProbe();
    var keepalive = ping(1);
    send(probe);
    send(keepalive);
    assertThat(channel.outboundMessages()).containsExactly(probe, keepalive);
  }

  // The member tests by its own pings whether the client is there.
  @Test
  void aPingOfTheMemberIsSentAtOnce() {
    var ping = ping(0);
    send(ping);

    assertThat(channel.outboundMessages()).containsExactly(ping);
  }

  @Test
  void theAcknowledgementOfAClosedConnectionIsReleased() {
    var ack = ping(1);
    var written = channel.newPromise();
    channel.write(ack, written);
    channel.close();

    assertThat(ack.refCnt()).isZero();
    assertThat(written.isDone()).isTrue();
  }
}
