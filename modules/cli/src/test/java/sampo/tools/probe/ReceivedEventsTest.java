package sampo.tools.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// The memory for received events is limited, however many watchers there are and however long they
/// run.
final class ReceivedEventsTest {

  private final ReceivedEvents receivedEvents = new ReceivedEvents(3);

  @Test
  void equalEventsAreKeptOnce() {
    Event one = receivedEvents.share(response("a")).getEvents(0);
    Event other = receivedEvents.share(response("a")).getEvents(0);
    assertThat(other).isSameAs(one);
  }

  @Test
  void isFullWhenTheLimitIsReached() {
    var _ = receivedEvents.share(response("a"));
    var _ = receivedEvents.share(response("a"));
    var _ = receivedEvents.share(WatchResponse.newBuilder().setWatchId(-1).build());
    assertThat(receivedEvents.isFull()).isFalse();
    var _ = receivedEvents.share(response("b"));
    assertThat(receivedEvents.isFull()).isTrue();
  }

  private static WatchResponse response(String key) {
    KeyValue pair = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    return WatchResponse.newBuilder().addEvents(Event.newBuilder().setKv(pair)).build();
  }
}
