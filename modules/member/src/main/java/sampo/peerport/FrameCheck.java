package sampo.peerport;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.protobufv3.internal.InvalidProtocolBufferException;
import org.apache.pekko.remote.ArteryControlFormats.HandshakeReq;
import org.apache.pekko.remote.ContainerFormats.SelectionEnvelope;

/// Follows the frames in the bytes that one connection of Pekko remoting sends, and refuses those
/// that are no messages.
///
/// Pekko itself keeps the bytes of a frame in memory until it is complete, whatever length the
/// sender has announced.
///
/// A connection begins with five bytes, which Pekko checks. Each frame begins with its length, then
/// a header of fixed fields, of which this class reads the number of the message's serializer. All
/// numbers are little-endian.
///
/// The message for an `ActorSelection` contains another message. It is taken if the serializer of
/// that message is. Only for this, the rest of a frame is kept and read (see Pekko's
/// `EnvelopeBuffer`).
final class FrameCheck {

  /// The magic number of remoting, and the number of the stream.
  static final int PREAMBLE_BYTES = 5;

  /// The first byte of a connection with TLS (RFC 8446, section 5.1).
  private static final int TLS_HANDSHAKE = 22;

  private static final int LENGTH_BYTES = 4;

  /// The least length of a frame: the fixed fields of its header.
  private static final int MIN_FRAME_BYTES = 28;

  /// The place of the serializer's number in a frame.
  private static final int SERIALIZER = LENGTH_BYTES + 12;

  /// The number of Pekko's `MessageContainerSerializer`, which writes the messages for selections.
  private static final int SELECTIONS = 6;

  /// The number of Pekko's `ArteryMessageSerializer`, which writes the messages of remoting itself.
  static final int REMOTING = 17;

  /// The maximum length of a frame whose message is for a selection. One with an `Identify` has
  /// some 200 bytes.
  private static final int MAX_SELECTION_BYTES = 2048;

  /// The places of the sender, the receiver and the manifest in a header.
  private static final int[] TEXTS = {16, 20, 24};

  /// The bits of such a field that are set if it has a number instead of a text.
  private static final int IS_NUMBER = 0xFF000000;

  /// The bytes are not those of a frame that this process takes.
  static final class Malformed extends Exception {

    private static final long serialVersionUID = 1;

    private Malformed(String why) {
      super(why, null, false, false);
    }
  }

  private final int maxFrameBytes;
  private final IntPredicate serializers;

  /// The length and the header of the current frame, up to the serializer.
  private final ByteBuffer head =
      ByteBuffer.allocate(SERIALIZER + Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);

  private int preamble = PREAMBLE_BYTES;

  /// The bytes that are missing from the current frame after its head.
  private int missing;

  /// The current frame, without its length, if its message is for a selection; otherwise empty.
  private ByteBuffer selection = ByteBuffer.allocate(0);

  /// @param maxFrameBytes the maximum length of a frame
  /// @param serializers the serializers whose messages are taken, by their numbers
  FrameCheck(int maxFrameBytes, IntPredicate serializers) {
    this.maxFrameBytes = maxFrameBytes;
    this.serializers = serializers;
  }

  /// Whether all frames from an index on are messages of remoting itself.
  ///
  /// @param frames whole ones
  static boolean areOfRemoting(ByteBuf frames, int from) {
    for (int at = from; at < frames.writerIndex(); at += LENGTH_BYTES + frames.getIntLE(at)) {
      if (frames.getIntLE(at + SERIALIZER) != REMOTING) {
        return false;
      }
    }
    return true;
  }

  /// Reads the next bytes of the connection.
  ///
  /// @throws Malformed if they are not taken; then this object must not be used again
  void accept(ByteBuffer bytes) throws Malformed {
    if (preamble == PREAMBLE_BYTES && bytes.hasRemaining()) {
      if (bytes.get(bytes.position()) == TLS_HANDSHAKE) {
        throw new Malformed("a TLS handshake, but this member uses no TLS with its peers");
      }
    }
    preamble -= skip(bytes, preamble);
    while (bytes.hasRemaining()) {
      if (selection.hasRemaining()) {
        selection.put(bytes.get());
        if (!selection.hasRemaining()) {
          checkSelection();
        }
      } else if (missing > 0) {
        missing -= skip(bytes, missing);
      } else {
        readHead(bytes);
      }
    }
  }

  /// The length of the frame of which a part has arrived; 0 between two frames.
  int unfinishedBytes() {
    if (selection.hasRemaining()) {
      return selection.capacity();
    }
    return missing > 0 || head.position() >= LENGTH_BYTES ? head.getInt(0) : 0;
  }

  private static int skip(ByteBuffer bytes, int most) {
    int count = Math.min(most, bytes.remaining());
    bytes.position(bytes.position() + count);
    return count;
  }

  private void readHead(ByteBuffer bytes) throws Malformed {
    head.put(bytes.get());
    if (head.position() == LENGTH_BYTES) {
      int length = head.getInt(0);
      if (length < MIN_FRAME_BYTES || length > maxFrameBytes) {
        throw new Malformed("a frame of " + Integer.toUnsignedString(length) + " bytes");
      }
    } else if (!head.hasRemaining()) {
      int length = head.getInt(0);
      int serializer = head.getInt(SERIALIZER);
      if (serializers.test(serializer)) {
        missing = LENGTH_BYTES + length - head.capacity();
      } else if (serializer == SELECTIONS && length <= MAX_SELECTION_BYTES) {
        selection = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        selection.put(head.position(LENGTH_BYTES));
      } else {
        throw new Malformed("a message of serializer " + serializer);
      }
      head.clear();
    }
  }

  private void checkSelection() throws Malformed {
    int serializer;
    try {
      serializer = selectedSerializer(selection);
    } catch (InvalidProtocolBufferException | RuntimeException malformed) {
      throw new Malformed("a malformed message for a selection");
    }
    if (!serializers.test(serializer)) {
      throw new Malformed("a message of serializer " + serializer + " for a selection");
    }
  }

  /// The serializer of the message that a message for a selection contains.
  private static int selectedSerializer(ByteBuffer frame) throws InvalidProtocolBufferException {
    return SelectionEnvelope.parseFrom(message(frame)).getSerializerId();
  }

  /// The actor system that asks for a handshake; empty for any other message.
  ///
  /// @param bytes a frame without its length
  static Optional<Address> senderOfHandshake(ByteBuffer bytes) {
    var frame = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
    try {
      if (frame.getInt(SERIALIZER - LENGTH_BYTES) != REMOTING) {
        return Optional.empty();
      }
      var from = HandshakeReq.parseFrom(message(frame)).getFrom().getAddress();
      return Optional.of(
          new Address(from.getProtocol(), from.getSystem(), from.getHostname(), from.getPort()));
    } catch (InvalidProtocolBufferException | RuntimeException other) {
      return Optional.empty();
    }
  }

  private static byte[] message(ByteBuffer frame) {
    frame.position(MIN_FRAME_BYTES);
    boolean hasMetadata = (frame.get(1) & 1) != 0;
    if (hasMetadata) {
      skipExactly(frame, frame.getInt());
    }
    for (int text : TEXTS) {
      if ((frame.getInt(text) & IS_NUMBER) == 0) {
        skipExactly(frame, frame.getShort());
      }
    }
    byte[] message = new byte[frame.remaining()];
    frame.get(message);
    return message;
  }

  private static void skipExactly(ByteBuffer frame, int count) {
    frame.position(frame.position() + Objects.checkIndex(count, MAX_SELECTION_BYTES));
  }
}
