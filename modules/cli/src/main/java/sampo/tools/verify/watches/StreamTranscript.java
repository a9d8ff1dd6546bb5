package sampo.tools.verify.watches;

import java.util.List;
import java.util.stream.Stream;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;

/// The messages on one watch stream, in the order in which the client sent and received them.
///
/// @param who the client and its member, for messages to the reader
public record StreamTranscript(String who, List<Line> lines) {

  /// One line of the transcript.
  public sealed interface Line {}

  /// A request of the client.
  public record Sent(WatchRequest request) implements Line {}

  /// A response of the member.
  ///
  /// @param nanos when the response arrived, on the clock of the client
  public record Received(long nanos, WatchResponse response) implements Line {}

  /// From this line on, the member is known to have compacted everything before a revision.
  public record Compacted(long revision) implements Line {}

  public StreamTranscript {
    lines = List.copyOf(lines);
  }

  /// Returns the responses of the member.
  public Stream<Received> received() {
    return lines.stream().filter(Received.class::isInstance).map(Received.class::cast);
  }
}
