package sampo.client.transport;

import io.grpc.Metadata;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.WatchPoll;

/// The streams of a client's watches, at whatever member they are. Thread-safe.
///
/// The requests of a watch have its number as the id of the watcher, which has no effect in a
/// member. They follow one another.
public final class GrpcWatches implements AutoCloseable {

  private final Map<Long, GrpcWatch> streams = new ConcurrentHashMap<>();

  /// Waits for the next events of a watch, on its open stream if that is at the right member and
  /// revision.
  CompletionStage<AskProtocol.Answer> next(
      GrpcWatch.Member member,
      MemberChannels channels,
      Metadata headers,
      WatchPoll poll,
      Duration timeout) {
    long watch = poll.create().getWatchId();
    var open = streams.get(watch);
    if (open == null || !open.serves(member, headers, poll)) {
      if (open != null) {
        open.close();
      }
      var stream = channels.forWatch();
      open = GrpcWatch.open(member, stream, headers, poll);
      stream.ifRefused(member, open::finish);
      streams.put(watch, open);
    }
    return open.next(poll, timeout);
  }

  /// Ends the stream of a watch. A request that waits for events completes without any.
  public void end(long watch) {
    var open = streams.remove(watch);
    if (open != null) {
      open.finish();
    }
  }

  /// Ends all streams.
  @Override
  public void close() {
    streams.keySet().forEach(this::end);
  }
}
