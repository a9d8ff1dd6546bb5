package sampo.storage;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.channels.FileChannel;
import org.iq80.leveldb.impl.FileChannelLogWriter;
import org.iq80.leveldb.impl.LogConstants;
import org.iq80.leveldb.impl.LogWriter;
import org.jspecify.annotations.Nullable;

/// Access to the private fields of LevelDB in Java, which has no options for what must be changed.
final class PortFields {

  private static final Field CHANNEL = of(FileChannelLogWriter.class, "fileChannel");
  private static final Field BLOCK_OFFSET = of(FileChannelLogWriter.class, "blockOffset");

  private PortFields() {}

  static Field of(Class<?> type, String name) {
    try {
      Field field = type.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException missing) {
      throw unexpected(missing);
    }
  }

  static Object get(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException denied) {
      throw unexpected(denied);
    }
  }

  static void set(Field field, Object owner, @Nullable Object value) {
    try {
      field.set(owner, value);
    } catch (IllegalAccessException denied) {
      throw unexpected(denied);
    }
  }

  private static LinkageError unexpected(ReflectiveOperationException cause) {
    return new LinkageError("LevelDB in Java has other fields than expected", cause);
  }

  /// Checks that a log has all bytes of its last record. A disk that becomes full takes only the
  /// first bytes of a write, without an error, and the library ignores their number.
  static void requireWhole(LogWriter log) throws IOException {
    if (log instanceof FileChannelLogWriter) {
      long lacking = (int) get(BLOCK_OFFSET, log) - ((FileChannel) get(CHANNEL, log)).position();
      if (lacking % LogConstants.BLOCK_SIZE != 0) {
        throw new IOException(log.getFile() + " was written only in part: No space left on device");
      }
    }
  }
}
