package sampo.tools.probe;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.tools.verify.watches.StreamTranscript;

/// Reads the event history from each member, after the workload has stopped.
final class HistoryReplay {

  static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  private final Plan plan;
  private final Endpoints endpoints;
  private final Recorder recorder;
  private final ReceivedEvents receivedEvents;

  HistoryReplay(Plan plan, Endpoints endpoints, Recorder recorder, ReceivedEvents receivedEvents) {
    this.plan = plan;
    this.endpoints = endpoints;
    this.recorder = recorder;
    this.receivedEvents = receivedEvents;
  }

  /// @param last the last revision of the workload
  /// @return the transcripts of the members that sent all events in time
  List<StreamTranscript> ofAllMembers(long first, long last) {
    return endpoints.names().stream()
        .map(endpoint -> read(endpoint, first, last, TIMEOUT))
        .filter(replay -> replay.isComplete(last))
        .map(Replay::transcript)
        .toList();
  }

  /// The events that one member sent.
  ///
  /// @param next the revision at which the watcher would resume
  record Replay(StreamTranscript transcript, long next, boolean isCompacted) {

    /// Returns whether all events up to a revision were sent.
    boolean isComplete(long last) {
      return next > last && !isCompacted;
    }
  }

  /// Watches all keys at one member from a revision on.
  ///
  /// @param last the revision after which to stop
  Replay read(String endpoint, long first, long last, Duration timeout) {
    Keys all = Keys.everything(plan);
    WatchCreateRequest request =
        WatchCreateRequest.newBuilder()
            .setKey(all.first())
            .setRangeEnd(all.end())
            .setPrevKv(true)
            .setStartRevision(first)
            .build();
    WatcherStream stream =
        WatcherStream.open(
            "the reader of all events from " + first + " at " + endpoint,
            endpoints.channel(endpoint),
            request,
            receivedEvents,
            recorder::now);
    long end = recorder.now() + timeout.toNanos();
    while (!stream.isClosed() && stream.next() <= last && recorder.now() < end) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    return new Replay(stream.close(), stream.next(), stream.isCompacted());
  }
}
