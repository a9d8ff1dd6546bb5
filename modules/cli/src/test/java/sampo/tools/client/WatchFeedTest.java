package sampo.tools.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.net.GrpcErrors;

/// A watch resumes where its last stream has failed.
final class WatchFeedTest {
  private final WatchFeed feed = new WatchFeed(WatchCreateRequest.getDefaultInstance());
  private final List<Long> starts = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final List<Status> causes = new ArrayList<>();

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

  @Test
  void advancingContinuesAfterAFailedAndAStalledStreamUntilTheProgressIsKnown() {
    start(
        new Script(List.of(at(4).setCreated(true), with("a5").setFragment(true)), true),
        new Script(List.of(), false),
        new Script(List.of(with("a5", "b5"), at(9)), false));
    feed.advanceTo(9, Duration.ZERO, this::note);
    assertThat(causes)
        .extracting(Status::getCode)
        .containsExactly(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);
    assertThat(starts).containsExactly(0L, 5L, 5L);
    assertThat(events).containsExactly("a5", "b5");
  }

  @Test
  void aCompactionEndsAWatchThatAdvances() {
    start(new Script(List.of(at(9).setCanceled(true).setCompactRevision(7)), false));
    assertThatThrownBy(() -> feed.advanceTo(9, Duration.ZERO, this::note))
        .matches(failed -> GrpcErrors.is(EtcdError.COMPACTED, Status.fromThrowable(failed)));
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
    start(new Script(List.of(responses), true));
    assertThatThrownBy(
            () -> {
              for (WatchResponse next; (next = feed.receive(Duration.ZERO)) != null; ) {
                next.getEventsList().forEach(this::note);
              }
            })
        .isInstanceOf(StatusRuntimeException.class);
  }

  private void note(Event event) {
    events.add(event.getKv().getKey().toStringUtf8());
  }

  /// Starts the feed on these streams. The end of the last one ends the watch.
  private void start(Script... streams) {
    Queue<Script> left = new ArrayDeque<>(List.of(streams));
    feed.start(
        new WatchFeed.Failover() {
          @Override
          public Script nextStream() {
            return left.remove();
          }

          @Override
          public void onEnd(Status cause, long revision) {
            causes.add(cause);
            if (left.isEmpty()) {
              throw cause.asRuntimeException();
            }
          }
        },
        1);
  }

  private final class Script extends ClientCall<WatchRequest, WatchResponse> {
    private final List<WatchResponse.Builder> responses;
    private final boolean fails;

    Script(List<WatchResponse.Builder> responses, boolean fails) {
      this.responses = responses;
      this.fails = fails;
    }

    @Override
    public void start(Listener<WatchResponse> listener, Metadata headers) {
      responses.forEach(response -> listener.onMessage(response.build()));
      if (fails) {
        listener.onClose(Status.UNAVAILABLE, new Metadata());
      }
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
