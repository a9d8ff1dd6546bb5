package fuzz;

import com.sun.management.ThreadMXBean;
import java.io.NotSerializableException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import sampo.api.ask.AskSerializer;
import sampo.client.Application;
import sampo.raft.journal.JournalDamaged;
import sampo.wire.JournalSerializer;
import sampo.wire.RaftSerializer;

/// The messages of other members and of applications, and the events of the journal. An input has a
/// byte that chooses the serializer, the manifest, a space, and the message.
///
/// For any bytes, a serializer returns a message or fails with its declared exception, and
/// allocates no more than a multiple of their length.
final class PeerMessages implements Target.Reader {

  private static final int BYTES_PER_BYTE = 200;

  /// An exception with its stack trace.
  private static final int FREE_BYTES = 1 << 20;

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final ActorSystem<Void> system = Application.start("local");
  private final List<SerializerWithStringManifest> serializers =
      List.of(
          new RaftSerializer(),
          new AskSerializer((ExtendedActorSystem) Adapter.toClassic(system)),
          new JournalSerializer());

  @Override
  public void read(byte[] input) {
    int space = 1;
    while (space < input.length && input[space] != ' ') {
      space++;
    }
    if (space >= input.length) {
      return;
    }
    var serializer = serializers.get((input[0] & 0xff) % serializers.size());
    var manifest = new String(input, 1, space - 1, StandardCharsets.ISO_8859_1);
    var bytes = Arrays.copyOfRange(input, space + 1, input.length);
    if (serializer instanceof JournalSerializer) {
      bytes = sealed(bytes);
    }
    long most = FREE_BYTES + (long) BYTES_PER_BYTE * bytes.length;
    // The first time may load classes.
    if (allocated(serializer, manifest, bytes) > most) {
      long again = allocated(serializer, manifest, bytes);
      if (again > most) {
        throw new AssertionError(again + " bytes of memory for " + bytes.length + " bytes");
      }
    }
  }

  private static long allocated(
      SerializerWithStringManifest serializer, String manifest, byte[] bytes) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    try {
      serializer.fromBinary(bytes, manifest);
    } catch (NotSerializableException | JournalDamaged declared) {
      // A refusal must not cost more memory than a message either.
    }
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  /// Adds the checksum that each event has.
  private static byte[] sealed(byte[] body) {
    var crc = new CRC32C();
    crc.update(body);
    return ByteBuffer.allocate(Integer.BYTES + body.length)
        .putInt((int) crc.getValue())
        .put(body)
        .array();
  }

  @Override
  public void close() {
    system.terminate();
  }
}
