package sampo.remoting;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/// A serializer of messages between actor systems. A subclass defines the layout of each message;
/// this class reads and writes the buffers of Pekko remoting, and checks that a message uses all of
/// its bytes.
///
/// Anybody who can connect to the port can send bytes. So a subclass must check each length against
/// the bytes that are left before it allocates memory.
public abstract class MessageSerializer extends SerializerWithStringManifest
    implements ByteBufferSerializer {

  private static final int SHARED_BYTES = 64 << 10;

  protected abstract void write(CodedOutputStream out, Object message) throws IOException;

  /// @throws NotSerializableException if the manifest is unknown
  /// @throws IOException if the bytes are not a message of this manifest
  /// @throws IllegalArgumentException if a value is not allowed
  protected abstract Object read(CodedInputStream in, String manifest) throws IOException;

  @Override
  public final byte[] toBinary(Object message) {
    var bytes = new ByteArrayOutputStream();
    write(message, CodedOutputStream.newInstance(bytes));
    return bytes.toByteArray();
  }

  /// Writes to `buffer` from its position on.
  ///
  /// @throws BufferOverflowException if the message is larger than a frame of remoting
  @Override
  public final void toBinary(Object message, ByteBuffer buffer) {
    write(message, CodedOutputStream.newInstance(buffer));
  }

  private void write(Object message, CodedOutputStream out) {
    try {
      write(out, message);
      out.flush();
    } catch (CodedOutputStream.OutOfSpaceException e) {
      var overflow = new BufferOverflowException();
      overflow.initCause(e);
      throw overflow;
    } catch (IOException e) {
      throw new IllegalStateException("writing to memory failed", e);
    }
  }

  /// @throws NotSerializableException if the manifest is unknown or the bytes are not its message
  @Override
  public final Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    return read(CodedInputStream.newInstance(bytes), bytes.length, manifest);
  }

  /// @throws NotSerializableException if the manifest is unknown or the bytes are not its message
  @Override
  public final Object fromBinary(ByteBuffer buffer, String manifest)
      throws NotSerializableException {
    if (!isWorthSharing(buffer) || !mayShare(manifest)) {
      return read(CodedInputStream.newInstance(buffer), buffer.remaining(), manifest);
    }
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(buffer).newCodedInput();
    in.enableAliasing(true);
    return read(in, buffer.remaining(), manifest);
  }

  /// Whether a large message may refer to its frame instead of copying its bytes. Each value of it
  /// then keeps the whole frame in memory.
  protected boolean mayShare(String manifest) {
    return false;
  }

  /// Remoting over TCP makes an array for each frame, of exactly its size, and never changes it.
  /// The buffers that it uses again are direct, and have the size of the largest frame.
  private static boolean isWorthSharing(ByteBuffer buffer) {
    return buffer.remaining() >= SHARED_BYTES
        && buffer.hasArray()
        && buffer.array().length == buffer.arrayOffset() + buffer.limit();
  }

  private Object read(CodedInputStream in, int length, String manifest)
      throws NotSerializableException {
    try {
      in.pushLimit(length);
      Object message = read(in, manifest);
      if (!in.isAtEnd()) {
        throw new NotSerializableException(
            message.getClass().getSimpleName()
                + " with "
                + in.getBytesUntilLimit()
                + " bytes too many");
      }
      return message;
    } catch (NotSerializableException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      var malformed = new NotSerializableException("malformed " + manifest + ": " + e.getMessage());
      malformed.initCause(e);
      throw malformed;
    }
  }
}
