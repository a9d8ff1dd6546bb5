package sampo.api.ask;

import java.time.Duration;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/// The properties of the temporary actor that receives the response to one request.
///
/// They are part of its name, and not of the request: members of 0.1.0 and 0.2.0 drop a request
/// with an unknown field, but take any name. So client and member need not know each other's
/// release. A receiver without these properties waits for an unknown time, and takes no chunks.
///
/// @param timeout the time for which the receiver waits, from the sending of the request
/// @param chunkBytes the largest [AskProtocol.Chunk] that it takes
public record Receiver(Duration timeout, int chunkBytes) {

  /// Larger chunks would delay the small responses behind them.
  public static final int MAX_CHUNK_BYTES = 1 << 20;

  /// Pekko appends `$` and a counter to the name.
  private static final Pattern NAME = Pattern.compile("[^~]*~(\\d{1,11})ms~([1-9]\\d{0,8})B\\$.*");

  /// The end of the name of such a receiver.
  public String suffix() {
    return "~" + (timeout.toMillis() + 1) + "ms~" + chunkBytes + "B";
  }

  /// The properties of a receiver; null if its name has none.
  public static @Nullable Receiver of(ActorRef<?> replyTo) {
    var name = NAME.matcher(replyTo.path().name());
    return name.matches()
        ? new Receiver(
            Duration.ofMillis(Long.parseLong(name.group(1))), Integer.parseInt(name.group(2)))
        : null;
  }
}
