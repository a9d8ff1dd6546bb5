package sampo.api.ask;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.util.LimitExceeded;

/// The request for the next events of a watch, and the parts into which responses are cut.
final class WatchPollTest {

  private static WatchPoll poll(long start, int received) {
    var create =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setStartRevision(start)
            .build();
    return new WatchPoll(create, received, Duration.ofMillis(1500), 1000);
  }

  /// Released members and clients use this format, so it must never change.
  @Test
  void theBinaryFormatDoesNotChange() throws Exception {
    var bytes = poll(5, 3).toByteString();
    assertThat(HexFormat.of().formatHex(bytes.toByteArray())).isEqualTo("03dc0be8070a01611805");
    assertThat(WatchPoll.parseFrom(bytes)).isEqualTo(poll(5, 3));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "03", "03dc0b", "030000", "0300e807", "03ffffff07e807", "03dc0be8070a"})
  void malformedBytesAreRefused(String hex) {
    var bytes = ByteString.copyFrom(HexFormat.of().parseHex(hex));
    assertThatThrownBy(() -> WatchPoll.parseFrom(bytes))
        .isInstanceOf(InvalidProtocolBufferException.class);
  }

  private static Event event(long revision, int size) {
    return Event.newBuilder()
        .setKv(
            KeyValue.newBuilder()
                .setModRevision(revision)
                .setValue(ByteString.copyFrom(new byte[size])))
        .build();
  }

  private static WatchResponse found(long upTo, Event... events) {
    return WatchResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(upTo))
        .addAllEvents(List.of(events))
        .build();
  }

  @Test
  void aResponseThatFitsIsUnchanged() {
    var response = found(9, event(5, 10), event(7, 10));
    assertThat(poll(5, 0).part(response, 1000)).isEqualTo(response);
  }

  @Test
  void aLargeResponseEndsWithAWholeRevision() {
    var response = found(9, event(5, 300), event(7, 300), event(7, 300), event(9, 1));
    var part = poll(5, 0).part(response, 1000);
    assertThat(part).isEqualTo(found(6, event(5, 300)));
  }

  @Test
  void aLargeRevisionArrivesInParts() {
    var response =
        found(8, event(5, 300), event(5, 301), event(5, 302), event(5, 303), event(8, 1));
    List<Event> events = new ArrayList<>();
    WatchResponse part;
    do {
      part = poll(5, events.size()).part(response, 1000);
      events.addAll(part.getEventsList());
      assertThat(part.getHeader().getRevision()).isEqualTo(part.getFragment() ? 4 : 8);
    } while (part.getFragment());
    assertThat(events).isEqualTo(response.getEventsList());
  }

  @Test
  void anEventLargerThanAMessageIsRefused() {
    assertThatThrownBy(() -> poll(5, 0).part(found(5, event(5, 1000)), 1000))
        .isInstanceOf(LimitExceeded.class)
        .hasMessageContaining("the event of revision 5 needs");
  }
}
