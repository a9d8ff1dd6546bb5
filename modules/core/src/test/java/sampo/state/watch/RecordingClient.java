package sampo.state.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;

/// Records the responses that it receives. The test decides how many it takes.
final class RecordingClient implements ResponseSink {

  private final List<WatchResponse> responses = new ArrayList<>();
  private long capacity = Long.MAX_VALUE;
  private @Nullable RuntimeException failure;

  @Override
  public boolean isReady() {
    return capacity > 0;
  }

  @Override
  public void send(WatchResponse response) {
    assertThat(failure).isNull();
    responses.add(response);
    capacity -= capacity == Long.MAX_VALUE ? 0 : 1;
  }

  @Override
  public void fail(RuntimeException why) {
    failure = why;
  }

  @Nullable RuntimeException failure() {
    return failure;
  }

  /// Takes this number of responses, and is not ready after that.
  void take(long responses) {
    capacity = responses;
  }

  void stopReading() {
    take(0);
  }

  void readOn() {
    take(Long.MAX_VALUE);
  }

  /// The responses since the last call.
  List<WatchResponse> drain() {
    var drained = List.copyOf(responses);
    responses.clear();
    return drained;
  }

  /// The responses since the last call, each as a line of text.
  List<String> lines() {
    return drain().stream().map(RecordingClient::line).toList();
  }

  private static String line(WatchResponse response) {
    var line = new StringBuilder().append(response.getWatchId());
    if (response.getCreated()) {
      line.append(" created");
    }
    if (response.getCanceled()) {
      line.append(" canceled");
    }
    if (response.getCompactRevision() != 0) {
      line.append(" compacted ").append(response.getCompactRevision());
    }
    if (!response.getCancelReason().isEmpty()) {
      line.append(": ").append(response.getCancelReason());
    }
    if (response.getFragment()) {
      line.append(" part");
    }
    line.append(" @").append(response.getHeader().getRevision());
    if (response.getEventsCount() > 0) {
      line.append(
          response.getEventsList().stream()
              .map(RecordingClient::event)
              .collect(Collectors.joining(", ", ": ", "")));
    }
    return line.toString();
  }

  private static String event(Event event) {
    var pair = event.getKv();
    var text =
        String.format(
            Locale.ROOT,
            "%d %s %s",
            pair.getModRevision(),
            event.getType() == Event.EventType.PUT ? "put" : "delete",
            pair.getKey().toStringUtf8());
    if (event.getType() == Event.EventType.PUT) {
      text += "=" + pair.getValue().toStringUtf8();
    }
    return event.hasPrevKv() ? text + " was " + event.getPrevKv().getValue().toStringUtf8() : text;
  }
}
