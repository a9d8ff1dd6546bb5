package actors;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.MemberId;

/// Kills a real process while it writes to its journal, then reads the journal. This class finds a
/// confirmed write that is still in a buffer of the process.
@Tag("process")
@Tag("slow")
final class JournalKillTest {

  @TempDir Path directory;

  @Test
  @Timeout(120)
  void confirmedWritesSurviveAKillOfTheProcess() throws IOException, InterruptedException {
    for (int round = 1; round <= 4; round++) {
      EntryId stored = writeAndKill(round, 60 * round);
      try (var node = JournalNode.start(directory, 0)) {
        Raft.Recovered recovered = node.recovered();
        List<Entry> log = recovered.entries();
        assertThat(log.getLast().id().isAtLeastAsUpToDateAs(stored)).isTrue();
        assertThat(recovered.hardState().term()).isGreaterThanOrEqualTo(stored.term());
        assertThat(recovered.hardState())
            .isEqualTo(
                new HardState(
                    recovered.hardState().term(), new MemberId(recovered.hardState().term())));
        for (int i = 0; i < log.size(); i++) {
          Entry entry = log.get(i);
          long index = recovered.start().index() + 1 + i;
          assertThat(entry).isEqualTo(JournalNode.entry(index, entry.term(), entry.data().size()));
        }
      }
    }
  }

  /// @return the last entry that the process has reported as durable
  private EntryId writeAndKill(int seed, int writes) throws IOException, InterruptedException {
    Process process =
        ChildJvm.of(JournalWriter.class, directory.toString(), Integer.toString(seed))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    EntryId stored = EntryId.ZERO;
    try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
      for (int i = 0; i < writes; i++) {
        stored = stored(out.readLine());
      }
      process.destroyForcibly().waitFor();
    }
    return stored;
  }

  private static EntryId stored(String line) {
    String[] fields = line.split(" ");
    return new EntryId(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
  }
}
