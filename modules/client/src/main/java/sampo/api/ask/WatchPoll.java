package sampo.api.ask;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.util.LimitExceeded;

/// A client's request for the next events of a watcher.
///
/// A watch over remoting is a series of these requests. Each one is the credit for one response,
/// and says where the last one has ended:
///
/// 1. The client sends a request when its consumer has taken all earlier events.
/// 2. The member answers when there are events, or after `maxWait` without any.
/// 3. The revision of the header is the last one that is complete. The next request starts after
///    it, at any member. If an answer is lost, the same request is sent again.
///
/// So no event is lost or repeated, the member holds nothing for a slow client, and a client whose
/// request is not answered knows that the member or the connection has failed.
///
/// If the events of one revision do not fit into one response, the response has `fragment` set, and
/// the next request has the number of events that were `received` of that revision.
///
/// @param create etcd's request; the id, `progress_notify` and `fragment` have no effect
/// @param received the number of events of the start revision that the client has already
/// @param maxWait the time to wait for events, in whole milliseconds, up to [#MAX_WAIT]
/// @param maxBytes the largest response that the client's remoting can receive
public record WatchPoll(WatchCreateRequest create, int received, Duration maxWait, int maxBytes) {

  /// The longest time that a member waits for events.
  public static final Duration MAX_WAIT = Duration.ofSeconds(30);

  /// The size of a response, unless a single event is larger. Larger ones would only take more
  /// memory: both sides hold one for each watch.
  static final int TARGET_BYTES = 128 << 10;

  /// The bytes of a header and of the other fields beside the events.
  private static final int OVERHEAD = 100;

  /// @throws IllegalArgumentException if a value is out of bounds
  public WatchPoll {
    if (received < 0
        || maxWait.compareTo(Duration.ZERO) <= 0
        || maxWait.compareTo(MAX_WAIT) > 0
        || maxBytes < 1) {
      throw new IllegalArgumentException("a watch request out of bounds");
    }
  }

  /// The binary format: three numbers, then etcd's request.
  public ByteString toByteString() {
    var out = ByteString.newOutput();
    var coded = CodedOutputStream.newInstance(out);
    try {
      coded.writeUInt32NoTag(received);
      coded.writeUInt32NoTag(Math.toIntExact(maxWait.toMillis()));
      coded.writeUInt32NoTag(maxBytes);
      create.writeTo(coded);
      coded.flush();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return out.toByteString();
  }

  /// @throws InvalidProtocolBufferException if the bytes are no request
  public static WatchPoll parseFrom(ByteString bytes) throws InvalidProtocolBufferException {
    var in = bytes.newCodedInput();
    try {
      return read(in);
    } catch (InvalidProtocolBufferException malformed) {
      throw malformed;
    } catch (IOException | IllegalArgumentException malformed) {
      throw new InvalidProtocolBufferException(String.valueOf(malformed.getMessage()));
    }
  }

  private static WatchPoll read(CodedInputStream in) throws IOException {
    int received = in.readUInt32();
    var maxWait = Duration.ofMillis(in.readUInt32());
    int maxBytes = in.readUInt32();
    var create = WatchCreateRequest.parseFrom(in, ExtensionRegistryLite.getEmptyRegistry());
    return new WatchPoll(create, received, maxWait, maxBytes);
  }

  /// The part of a response of the service that the client has not received and that fits into one
  /// message. It ends with a whole revision, unless the first one is too large.
  ///
  /// @param maxAnswerBytes the largest response that this member can send
  /// @throws LimitExceeded if not even one event fits
  public WatchResponse part(WatchResponse found, int maxAnswerBytes) {
    return partWithin(found, Math.min(maxBytes, maxAnswerBytes));
  }

  /// As [#part], for a client that takes chunks, and therefore an event of any size.
  public WatchResponse partInChunks(WatchResponse found) {
    return partWithin(found, Integer.MAX_VALUE);
  }

  private WatchResponse partWithin(WatchResponse found, int frameBytes) {
    var events = found.getEventsList();
    int known = Math.min(received, countOf(create.getStartRevision(), events));
    var due = events.subList(known, events.size());
    int fitting = fitting(due, frameBytes - OVERHEAD);
    if (fitting == due.size()) {
      return known == 0 ? found : found.toBuilder().clearEvents().addAllEvents(due).build();
    }
    long next = revisionOf(due.get(fitting));
    int whole = fitting;
    while (whole > 0 && revisionOf(due.get(whole - 1)) == next) {
      whole--;
    }
    return found.toBuilder()
        .setHeader(found.getHeader().toBuilder().setRevision(next - 1))
        .clearEvents()
        .addAllEvents(due.subList(0, whole == 0 ? fitting : whole))
        .setFragment(whole == 0)
        .build();
  }

  private static int countOf(long revision, List<Event> events) {
    return (int) events.stream().takeWhile(event -> revisionOf(event) == revision).count();
  }

  private static long revisionOf(Event event) {
    return event.getKv().getModRevision();
  }

  /// The number of events that fit into one response.
  private static int fitting(List<Event> events, int maxBytes) {
    int count = 0;
    int bytes = 0;
    for (var event : events) {
      bytes += CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, event);
      if (count == 0 && bytes > maxBytes) {
        throw new LimitExceeded(
            "the event of revision %d needs %d bytes, and a remoting frame carries %d"
                    .formatted(revisionOf(event), bytes, maxBytes)
                + " (pekko.remote.artery.advanced.maximum-frame-size)");
      }
      if (count > 0 && bytes > Math.min(TARGET_BYTES, maxBytes)) {
        break;
      }
      count++;
    }
    return count;
  }
}
