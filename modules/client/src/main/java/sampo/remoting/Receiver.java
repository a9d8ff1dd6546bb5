package sampo.remoting;

import java.time.Duration;

/// The properties of the temporary actor that receives the response to one request of an
/// application. A receiver without them waits for an unknown time, and takes no chunks.
///
/// @param timeout the time for which the receiver waits, from the sending of the request
/// @param chunkBytes the largest chunk of a response that it takes; positive
public record Receiver(Duration timeout, int chunkBytes) {

  /// Larger chunks would delay the small responses behind them.
  public static final int MAX_CHUNK_BYTES = 1 << 20;

  public Receiver {
    if (chunkBytes < 1) {
      throw new IllegalArgumentException("chunks of " + chunkBytes + " bytes");
    }
  }
}
