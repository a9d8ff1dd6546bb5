package sampo.api.ask;

import org.apache.pekko.actor.typed.ActorSystem;

/// The largest message that fits into one frame of an actor system's remoting. Remoting drops
/// larger messages without an error on either side.
///
/// @param maxPayload bytes of request or response
public record FrameLimit(int maxPayload) {

  /// Bytes for the actor paths of sender and receiver and for other headers.
  private static final int ENVELOPE = 4 << 10;

  public static FrameLimit of(ActorSystem<?> system) {
    long frame =
        system.settings().config().getBytes("pekko.remote.artery.advanced.maximum-frame-size");
    return new FrameLimit(Math.toIntExact(frame) - ENVELOPE);
  }
}
