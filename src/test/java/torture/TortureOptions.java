package torture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import process.fixture.Program;

/// The flags of `ops/torture`.
final class TortureOptions {

  /// A store is synced less often than LevelDB begins a new log, so that a power cut can leave
  /// holes in two logs. A member that was down for some seconds catches up from the log, and one
  /// without a store needs a transfer.
  private static final List<String> LARGE_VALUES =
      List.of(
          "-Dsampo.journal.index-interval=512 KiB",
          "-Dsampo.journal.keep-bytes=8 MiB",
          "-Dsampo.raft.log-memory=8 MiB",
          "-Dsampo.raft.store-sync-bytes=20 MiB");

  /// The file systems that can be shut down.
  enum FileSystem {
    ext4,
    xfs
  }

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description = "Minutes (default: 5; no limit with --cuts).")
  private @Nullable Double minutes;

  @Option(names = "--members", paramLabel = "N", description = "Members (default: 3).")
  int members = 3;

  @Option(names = "--seed", paramLabel = "N", description = "Seed of faults and workload.")
  long seed = ThreadLocalRandom.current().nextInt(100_000);

  @Option(names = "--etcd", description = "Torture the real etcd instead.")
  private boolean etcd;

  @Option(names = "--auth", description = "With users, whose rights change meanwhile.")
  boolean auth;

  @Option(
      names = "--large",
      description = "With stores above 32 MB, whose keys are replaced all the time.")
  boolean large;

  @Option(names = "--java-leveldb", description = "With LevelDB in Java instead of the native one.")
  private boolean javaLevelDb;

  @Option(
      names = "--cuts",
      paramLabel = "N",
      description = "Only faults of disks, until at least N power cuts have happened.")
  int cuts;

  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "N short runs of applications with the Java client, each with the next seed.")
  int clients;

  @Option(
      names = "--coordination",
      paramLabel = "N",
      description = "N rounds of faults for JVMs with the blocking lock, the latch and the cache.")
  int coordination;

  @Option(names = "--slow", description = "With --coordination: all links are slow.")
  boolean slow;

  @Option(
      names = "--within",
      paramLabel = "SECONDS",
      description = "With --clients or --coordination: the time for a recovery (default: 120).")
  private int within = 120;

  @Option(names = "--file-system", paramLabel = "TYPE", description = "ext4 (default) or xfs.")
  FileSystem fileSystem = FileSystem.ext4;

  @Option(
      names = "--flag",
      paramLabel = "FLAG",
      description = "A flag or a -Dproperty for all members, such as --flag=--unsafe-no-fsync.")
  private List<String> flags = new ArrayList<>();

  /// @throws ParameterException if the flags contradict each other
  void validate(CommandLine command) {
    if (members < 1 || cuts < 0) {
      throw new ParameterException(command, "--members and --cuts must be positive");
    }
    if (etcd && (large || javaLevelDb || cuts > 0)) {
      throw new ParameterException(
          command, "--large, --java-leveldb and --cuts are for Sampo: omit --etcd");
    }
    if (clients < 0 || within < 1) {
      throw new ParameterException(command, "--clients and --within must be positive");
    }
    if (clients > 0 && (auth || large || cuts > 0 || minutes != null)) {
      throw new ParameterException(
          command, "--clients excludes --auth, --large, --cuts and --minutes");
    }
    if (coordination < 0 || (slow && coordination == 0)) {
      throw new ParameterException(command, "--coordination must be positive; --slow needs it");
    }
    if (coordination > 0 && (clients > 0 || auth || large || cuts > 0 || minutes != null)) {
      throw new ParameterException(
          command, "--coordination excludes --clients, --auth, --large, --cuts and --minutes");
    }
    if (auth && cuts > 0) {
      throw new ParameterException(command, "--cuts runs without users: omit --auth");
    }
  }

  Duration length() {
    double length = minutes != null ? minutes : cuts > 0 ? Duration.ofDays(365).toMinutes() : 5;
    return Duration.ofMillis(Math.round(length * Duration.ofMinutes(1).toMillis()));
  }

  Duration within() {
    return Duration.ofSeconds(within);
  }

  Program program() {
    return etcd ? Program.ETCD : Program.SAMPO;
  }

  /// The system properties that select LevelDB, for members and for commands.
  List<String> backend() {
    return javaLevelDb ? List.of("-Dsampo.store.native=false") : List.of();
  }

  /// The flags and system properties that all members get in addition to the usual ones.
  List<String> memberFlags() {
    var all = new ArrayList<>(backend());
    if (large || cuts > 0) {
      all.addAll(LARGE_VALUES);
    }
    all.addAll(flags);
    return all;
  }

  @Override
  public String toString() {
    return "%d members (%s), seed %d%s%s"
        .formatted(
            members,
            program(),
            seed,
            auth ? ", with users" : "",
            javaLevelDb ? ", LevelDB in Java" : "");
  }
}
