package sampo.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// The timestamp of each event is decoded from its value; responses without events are decoded
/// completely.
final class TimedWatchResponseTest {

  private static final ResponseHeader HEADER =
      ResponseHeader.newBuilder().setClusterId(-1).setMemberId(2).setRevision(3).build();

  private static KeyValue.Builder pair(long sent) {
    byte[] value = ByteBuffer.allocate(256).putLong(sent).array();
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setModRevision(7)
        .setValue(ByteString.copyFrom(value))
        .setLease(-9);
  }

  private static TimedWatchResponse decode(WatchResponse.Builder response) throws IOException {
    return TimedWatchResponse.of(response.setHeader(HEADER).setWatchId(5).build().toByteArray());
  }

  @Test
  void readsTheTimestampOfEachEventAndNotOfItsPreviousPair() throws IOException {
    var first = Event.newBuilder().setKv(pair(Long.MAX_VALUE - 1)).setPrevKv(pair(4));
    var response = decode(WatchResponse.newBuilder().addEvents(first).addEvents(event(-77)));
    assertThat(response.sentNanos()).containsExactly(Long.MAX_VALUE - 1, -77);
    assertThat(response.response().getCreated()).isFalse();
  }

  private static Event.Builder event(long sent) {
    return Event.newBuilder().setKv(pair(sent));
  }

  @Test
  void progressIsNoEvent() throws IOException {
    assertThat(decode(WatchResponse.newBuilder()).sentNanos()).isEmpty();
  }

  @Test
  void decodesTheResponseToACreationCompletely() throws IOException {
    var refused =
        WatchResponse.newBuilder().setCreated(true).setCanceled(true).setCancelReason("no");
    assertThat(decode(refused).response()).isEqualTo(refused.build());
  }

  @Test
  void rejectsATruncatedResponse() {
    byte[] truncated = WatchResponse.newBuilder().addEvents(event(1)).build().toByteArray();
    assertThatThrownBy(() -> TimedWatchResponse.of(Arrays.copyOf(truncated, truncated.length - 1)))
        .isInstanceOf(IOException.class);
  }
}
