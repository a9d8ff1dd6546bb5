package torture;

import java.util.ArrayList;
import java.util.List;

/// The program that the members run.
enum Program {
  /// Sampo, as the other tests of processes start it.
  SAMPO {
    @Override
    List<String> command(int member, List<String> flags) {
      List<String> words = new ArrayList<>(SHORT_LOG);
      // Both layouts of the threads are tested, however many CPUs the machine has.
      words.add("-Dsampo.raft.remoting-thread-cpus=" + (member % 2 == 0 ? 1 : Integer.MAX_VALUE));
      words.add("--watch-progress-notify-interval=" + PROGRESS_INTERVAL);
      words.addAll(flags);
      return process.fixture.Program.SAMPO.command(words);
    }
  },

  /// The etcd on the `PATH`, to compare its behavior under the same faults.
  ETCD {
    /// Before 3.6 the flag has another name.
    private static final String EXPERIMENTAL = "experimental-";

    private static final String INTERVAL = "watch-progress-notify-interval=" + PROGRESS_INTERVAL;

    @Override
    List<String> command(int member, List<String> flags) {
      List<String> arguments =
          new ArrayList<>(List.of("etcd", "--logger=zap", "--log-level=error"));
      boolean isNew = Shell.succeeds("etcd --%s --version".formatted(INTERVAL));
      arguments.add("--" + (isNew ? "" : EXPERIMENTAL) + INTERVAL);
      arguments.addAll(flags);
      return arguments;
    }
  };

  /// Short, so that watchers receive progress notifications while there are faults.
  private static final String PROGRESS_INTERVAL = "500ms";

  /// Settings with which a member that was down for some seconds lacks entries that the others have
  /// compacted, so that it takes a snapshot.
  private static final List<String> SHORT_LOG =
      List.of(
          "-Dsampo.journal.index-interval=4 KiB",
          "-Dsampo.journal.keep-bytes=16 KiB",
          "-Dsampo.raft.log-memory=16 KiB",
          "-Dsampo.raft.store-sync-bytes=16 KiB");

  /// Whether members replace data that are lost or damaged.
  boolean repairsItself() {
    return this == SAMPO;
  }

  /// @param member the number of members that were created before this one
  abstract List<String> command(int member, List<String> flags);
}
