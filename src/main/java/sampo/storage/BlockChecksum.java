package sampo.storage;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the native LevelDB compute the CRC-32C of its log records and table blocks with the JDK.
///
/// The library computes it with lookup tables, for each byte that it writes or scans, which is a
/// quarter of its CPU time with large values. The JDK uses the CPU's instruction. The results are
/// the same, and so are the files.
///
/// The JVM attaches LevelDB's own thread as a daemon at its first call, so that thread neither
/// delays the end of the process nor runs Java after it.
final class BlockChecksum {

  /// `uint32_t leveldb::crc32c::Extend(uint32_t crc, const char* data, size_t length)`.
  static final String EXTEND = "_ZN7leveldb6crc32c6ExtendEjPKcm";

  /// The polynomial of CRC-32C, with the lowest bit first (RFC 3720, appendix B.4).
  private static final int POLYNOMIAL = 0x82F63B78;

  @SuppressWarnings("restricted")
  private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private BlockChecksum() {}

  /// Replaces the function in a library that this process has loaded. Another build of the library
  /// may not allow that, and keeps its own.
  ///
  /// @return whether it is replaced
  static boolean install(LibraryImports library) {
    try {
      requireAgreement();
      library.replace(EXTEND, MethodHandles.lookup(), "extend");
      return true;
    } catch (IOException other) {
      LOGGER.info("LevelDB computes its checksums itself, which is slower: {}", other.getMessage());
      return false;
    }
  }

  /// Also makes the JVM load and link all that [#extend] needs. A failure of that in a call from
  /// LevelDB, on a full heap for example, would end the process.
  private static void requireAgreement() throws IOException {
    try (Arena memory = Arena.ofConfined()) {
      MemorySegment text = memory.allocateFrom("123456789");
      int before = POLYNOMIAL;
      if (withJdk(before, text.address(), text.byteSize())
          != bitByBit(before, text.address(), text.byteSize())) {
        throw new IOException("the CRC-32C of this JVM is wrong");
      }
    }
  }

  /// The checksum of some bytes followed by those at an address. LevelDB calls this; an exception
  /// would end the process.
  ///
  /// @param before the checksum of the first bytes, in the lower 32 bits
  static int extend(long before, long address, long length) {
    if (length >= Integer.BYTES && length <= Integer.MAX_VALUE - Long.BYTES) {
      try {
        return withJdk((int) before, address, length);
      } catch (OutOfMemoryError _) {
        // The slow way needs no memory.
      }
    }
    return bitByBit((int) before, address, length);
  }

  /// The JDK cannot continue a checksum. But a CRC combines its state with the next four bytes by
  /// exclusive or, so the earlier checksum can be put into these bytes instead.
  private static int withJdk(int before, long address, long length) {
    var crc = new CRC32C();
    for (int i = 0; i < Integer.BYTES; i++) {
      crc.update(MEMORY.get(JAVA_BYTE, address + i) ^ (before >>> (i * Byte.SIZE)));
    }
    crc.update(MEMORY.asSlice(address + Integer.BYTES, length - Integer.BYTES).asByteBuffer());
    return (int) crc.getValue();
  }

  private static int bitByBit(int before, long address, long length) {
    int state = ~before;
    for (long i = 0; i < length; i++) {
      state ^= MEMORY.get(JAVA_BYTE, address + i) & 0xff;
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        state = (state >>> 1) ^ (POLYNOMIAL & -(state & 1));
      }
    }
    return ~state;
  }
}
