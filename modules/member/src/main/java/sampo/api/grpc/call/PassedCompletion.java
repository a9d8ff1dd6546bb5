package sampo.api.grpc.call;

import io.grpc.Metadata;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import sampo.service.request.Caller;

/// Passes a [Caller.Completion] with a call within this process, for a caller that sends the
/// response on: the JSON gateway. gRPC hands the stream of such a header to the server as it is. A
/// header of the same name from the network is only bytes, and is ignored.
public final class PassedCompletion extends ByteArrayInputStream {

  private static final Metadata.Key<InputStream> KEY =
      Metadata.Key.of(
          "sampo-completion-bin",
          new Metadata.BinaryStreamMarshaller<InputStream>() {
            @Override
            public InputStream toStream(InputStream value) {
              return value;
            }

            @Override
            public InputStream parseStream(InputStream stream) {
              return stream;
            }
          });

  private final Caller.Completion completion;

  private PassedCompletion(Caller.Completion completion) {
    super(new byte[0]);
    this.completion = completion;
  }

  public static void put(Metadata headers, Caller.Completion completion) {
    headers.put(KEY, new PassedCompletion(completion));
  }

  static Caller.@Nullable Completion of(Metadata headers) {
    return headers.get(KEY) instanceof PassedCompletion passed ? passed.completion : null;
  }
}
