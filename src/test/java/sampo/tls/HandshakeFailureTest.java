package sampo.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// [HandshakeFailure] recognizes the failures that the JDK and Netty really report. [NameRulesTest]
/// has a wrong name.
final class HandshakeFailureTest {

  private static final byte[] HTTP = "HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII);

  /// The numbers of alerts are those of RFC 8446, section 6.
  @ParameterizedTest
  @CsvSource({"70, NO_COMMON_VERSION", "120, NO_COMMON_PROTOCOL", "42, REJECTED"})
  void anAlertNamesTheCause(byte alert, HandshakeFailure cause) throws Exception {
    var failure = failureAfter(new byte[] {21, 3, 3, 0, 2, 2, alert});

    assertThat(failure).matches(HandshakeFailure::isAlert);
    assertThat(HandshakeFailure.of(failure)).isEqualTo(cause);
  }

  @Test
  void httpIsPlaintextForTheJdk() throws Exception {
    assertThat(HandshakeFailure.of(failureAfter(HTTP))).isEqualTo(HandshakeFailure.PLAINTEXT);
  }

  @Test
  void httpIsPlaintextForNetty() throws GeneralSecurityException {
    var handler = new SslHandler(client());
    handler.setHandshakeTimeoutMillis(0);
    var channel = new EmbeddedChannel(handler);

    var failure = catchThrowable(() -> channel.writeInbound(Unpooled.wrappedBuffer(HTTP)));

    channel.releaseOutbound();
    assertThat(HandshakeFailure.of(failure)).isEqualTo(HandshakeFailure.PLAINTEXT);
  }

  /// The failure of a client that gets these bytes in response to its first message.
  private static Throwable failureAfter(byte[] response) throws Exception {
    var engine = client();
    engine.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(1 << 16));
    return catchThrowable(
        () -> engine.unwrap(ByteBuffer.wrap(response), ByteBuffer.allocate(1 << 16)));
  }

  private static SSLEngine client() throws GeneralSecurityException {
    var engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(true);
    return engine;
  }
}
