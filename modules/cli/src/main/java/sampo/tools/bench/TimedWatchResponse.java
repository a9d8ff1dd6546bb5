package sampo.tools.bench;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// The parts of a watch response that the load generator needs. It decodes a response about the
/// watcher itself completely, but only the timestamps of events, at the start of their values. The
/// load generator often runs on the same machine as the members: to decode all events would take as
/// much CPU time as the members need to send them.
///
/// @param response a response about the watcher itself; empty if the response has events
/// @param sentNanos for each event, the time at which its put was due
record TimedWatchResponse(WatchResponse response, long[] sentNanos) {

  private static final long[] NO_TIMES = {};

  /// The watch method with these responses.
  static final MethodDescriptor<WatchRequest, TimedWatchResponse> METHOD =
      WatchGrpc.getWatchMethod().<WatchRequest, TimedWatchResponse>toBuilder(
              WatchGrpc.getWatchMethod().getRequestMarshaller(), new ResponseMarshaller())
          .build();

  private static final class ResponseMarshaller
      implements MethodDescriptor.Marshaller<TimedWatchResponse> {

    @Override
    public InputStream stream(TimedWatchResponse response) {
      throw new UnsupportedOperationException("no client sends a response");
    }

    @Override
    public TimedWatchResponse parse(InputStream response) {
      try {
        return of(response.readAllBytes());
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable);
      }
    }
  }

  /// Decodes a response.
  ///
  /// @throws IOException if the bytes are not a valid response
  static TimedWatchResponse of(byte[] response) throws IOException {
    long[] sent = NO_TIMES;
    var in = CodedInputStream.newInstance(response);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case WatchResponse.HEADER_FIELD_NUMBER, WatchResponse.WATCH_ID_FIELD_NUMBER ->
            in.skipField(tag);
        case WatchResponse.EVENTS_FIELD_NUMBER -> {
          sent = Arrays.copyOf(sent, sent.length + 1);
          sent[sent.length - 1] = eventTimestamp(in);
        }
        default -> {
          return new TimedWatchResponse(WatchResponse.parseFrom(response), NO_TIMES);
        }
      }
    }
    return new TimedWatchResponse(WatchResponse.getDefaultInstance(), sent);
  }

  private static long eventTimestamp(CodedInputStream in) throws IOException {
    long sent = 0;
    int outer = in.pushLimit(in.readRawVarint32());
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == Event.KV_FIELD_NUMBER) {
        sent = pairTimestamp(in);
      } else {
        in.skipField(tag);
      }
    }
    in.popLimit(outer);
    return sent;
  }

  private static long pairTimestamp(CodedInputStream in) throws IOException {
    long sent = 0;
    int outer = in.pushLimit(in.readRawVarint32());
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == KeyValue.VALUE_FIELD_NUMBER) {
        int bytes = in.readRawVarint32();
        // Protobuf reads fixed-length numbers in little-endian order, but the timestamp is
        // big-endian.
        sent = Long.reverseBytes(in.readRawLittleEndian64());
        in.skipRawBytes(bytes - Long.BYTES);
      } else {
        in.skipField(tag);
      }
    }
    in.popLimit(outer);
    return sent;
  }
}
