package sampo.tools.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// A watch resumes where its last stream has failed.
final class WatchFeedTest {
  private final WatchFeed feed = new WatchFeed(WatchCreateRequest.getDefaultInstance());
  private final List<Long> starts = new ArrayList<>();
  private final List<String> events = new ArrayList<>();

  @Test
  void aWatchWithoutEventsResumesAfterTheRevisionOfItsCreation() {
    stream(at(4).setCreated(true), at(9));
    stream(at(9).setCreated(true));
    stream();
    assertThat(starts).containsExactly(0L, 5L, 5L);
  }

  @Test
  void eachEventIsDeliveredOnceWhereverTheFragmentsEnd() {
    stream(at(4).setCreated(true), with("a5", "b6", "c6").setFragment(true));
    assertThat(feed.isInsideRevision()).isTrue();
    stream(with("b6").setFragment(true));
    stream(with("b6", "c6", "d6").setFragment(true), with("e6", "f7"));
    assertThat(feed.isInsideRevision()).isFalse();
    stream(with("g8"));
    assertThat(starts).containsExactly(0L, 6L, 6L, 8L);
    assertThat(events).containsExactly("a5", "b6", "c6", "d6", "e6", "f7", "g8");
  }

  private static WatchResponse.Builder at(long revision) {
    return WatchResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(revision));
  }

  /// @param keys each is a letter and the revision of its event
  private static WatchResponse.Builder with(String... keys) {
    var response = at(9);
    for (String key : keys) {
      var put = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key));
      put.setModRevision(Long.parseLong(key.substring(1)));
      response.addEvents(Event.newBuilder().setKv(put));
    }
    return response;
  }

  /// Reads a stream that has these responses, and then fails.
  private void stream(WatchResponse.Builder... responses) {
    feed.resumeOn(new Script(List.of(responses)), responses.length);
    assertThatThrownBy(
            () -> {
              for (WatchResponse next; (next = feed.poll(Duration.ZERO)) != null; ) {
                next.getEventsList().forEach(it -> events.add(it.getKv().getKey().toStringUtf8()));
              }
            })
        .isInstanceOf(StatusException.class);
  }

  private final class Script extends ClientCall<WatchRequest, WatchResponse> {
    private final List<WatchResponse.Builder> responses;

    Script(List<WatchResponse.Builder> responses) {
      this.responses = responses;
    }

    @Override
    public void start(Listener<WatchResponse> listener, Metadata headers) {
      responses.forEach(response -> listener.onMessage(response.build()));
      listener.onClose(Status.UNAVAILABLE, new Metadata());
    }

    @Override
    public void sendMessage(WatchRequest request) {
      starts.add(request.getCreateRequest().getStartRevision());
    }

    @Override
    public void request(int messages) {}

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {}

    @Override
    public void halfClose() {}
  }
}
