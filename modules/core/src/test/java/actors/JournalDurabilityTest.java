package actors;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.storage.Backend;
import sampo.storage.JavaLevelDb;
import sampo.storage.RecordLog;
import sampo.storage.Volumes;

/// The journal asks LevelDB to sync each write. [JournalSyncTest] follows that to the system call,
/// but needs a process and strace.
final class JournalDurabilityTest {

  @TempDir Path directory;

  /// For each write to a volume, whether it was to be synced.
  private final List<Object> synced = new ArrayList<>();

  /// Leaves the syncs out, which would take seconds.
  private Backend openVolume(Path volume, long bytes) {
    var rows = JavaLevelDb.openVolume(volume, bytes);
    InvocationHandler calls =
        (_, method, arguments) -> {
          if (method.getName().equals("write")) {
            synced.add(arguments[1]);
            return method.invoke(rows, arguments[0], false);
          }
          return method.invoke(rows, arguments);
        };
    return (Backend)
        Proxy.newProxyInstance(
            Backend.class.getClassLoader(), new Class<?>[] {Backend.class}, calls);
  }

  @Test
  void eachAppendIsASyncedWrite() throws IOException {
    try (var log = RecordLog.open(directory.resolve("journal"), this::openVolume, 40_000, true)) {
      for (long number = 1; number < LongRunTest.TIMES; number++) {
        log.append(List.of(new RecordLog.NumberedRecord(number, "T", new byte[50])));
        assertThat(synced).containsExactly(true);
        synced.clear();
      }
    }
    assertThat(new Volumes(directory.resolve("journal")).all()).hasSizeGreaterThan(1);
  }

  /// Only a log that syncs its records notes its end.
  @Test
  void thePluginOpensALogThatSyncs() {
    try (var node = JournalNode.start(directory, 0)) {
      node.recovered();
      node.write(null, JournalNode.entries(1, 1, 1));
      assertThat(directory.resolve("journal-end")).isNotEmptyFile();
    }
  }
}
