package torture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import process.fixture.FaultyDisk;
import process.fixture.Member;
import process.fixture.Program;

/// Cuts the power of a machine beside the cluster, on which an operator creates a new member or
/// restores a backup. The operator repairs no files: an interrupted restore is only run again.
final class SpareMachine {

  private static final String NAME = "spare";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final MemberProcesses processes;
  private final FaultyDisk disk;
  private final PowerCuts cuts;
  private final Ledger ledger;
  private final TortureOptions options;
  private final Path log;

  /// A step has failed after a cut.
  static final class Violation extends Exception {
    private static final long serialVersionUID = 1;

    Violation(String message) {
      super(message);
    }
  }

  /// @param log the file for the output of commands
  SpareMachine(
      MemberProcesses processes,
      FaultyDisk disk,
      PowerCuts cuts,
      Ledger ledger,
      TortureOptions options,
      Path log) {
    this.processes = processes;
    this.disk = disk;
    this.cuts = cuts;
    this.ledger = ledger;
    this.options = options;
    this.log = log;
  }

  /// Cuts the first two startups of a member without data. The third one must succeed.
  void createMember() throws IOException, InterruptedException, Violation {
    try (Member member = processes.alone(NAME, disk.folder(), options.memberFlags())) {
      cutDuringStartup(member);
      cutDuringStartup(member);
      start(member);
    }
    DataFaults.delete(disk.folder().resolve(NAME));
  }

  /// Saves a backup of the cluster and restores it, with a cut after the save, during the restore,
  /// after it, and during the first startup. The member must then have all writes that were
  /// acknowledged before the save.
  void restoreMember() throws IOException, InterruptedException, Violation {
    Path backup = disk.folder().resolve("backup.db");
    Member source = processes.members().getLast();
    List<Long> acknowledged = ledger.acknowledged();
    ledger.check(); // after a linearizable read, the source has these writes
    finishAndCut(
        command("snapshot", "save", backup.toString(), "--endpoints=" + source.endpoint()));
    try (Member member = processes.alone(NAME, disk.folder(), options.memberFlags())) {
      var restore =
          command(
              "snapshot", "restore", backup.toString(), "--data-dir=" + member.flags().dataDir());
      Process first = restore.start();
      Path unfinished = member.flags().dataDir().resolve("member.restoring");
      cuts.times()
          .await(
              Phase.RESTORE,
              TIMEOUT,
              () -> Files.exists(unfinished.resolve("store")) || !first.isAlive());
      cut(
          Phase.RESTORE,
          () -> Files.exists(unfinished),
          Phase.AFTER_COMMAND,
          () -> first.toHandle().destroyForcibly(),
          () -> first.onExit().join());
      if (!Files.exists(member.flags().dataDir().resolve("member"))) {
        if (first.exitValue() == 0) {
          throw new Violation("a finished restore is lost");
        }
        finishAndCut(restore);
      }
      cutDuringStartup(member);
      start(member);
      ledger.checkAll(member, acknowledged);
    }
    if (ledger.violations().isEmpty()) {
      Files.delete(backup);
      DataFaults.delete(disk.folder().resolve(NAME));
    }
  }

  private ProcessBuilder command(String... arguments) {
    var words = new ArrayList<>(Program.client());
    words.addAll(1, options.backend());
    words.addAll(List.of(arguments));
    return new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(log.toFile());
  }

  private void finishAndCut(ProcessBuilder command)
      throws IOException, InterruptedException, Violation {
    if (command.start().waitFor() != 0) {
      throw new Violation("a command fails on the spare machine: " + Files.readString(log).strip());
    }
    disk.cutPower();
    disk.remount();
    cuts.times().note(Phase.AFTER_COMMAND, Phase.AFTER_COMMAND, Fault.Scope.ONE);
  }

  private void cutDuringStartup(Member member) throws IOException, InterruptedException, Violation {
    member.start();
    cuts.times()
        .await(
            Phase.FIRST_STARTUP,
            Nemesis.TIMEOUT,
            () -> member.hasClaimedData() || !member.isRunning());
    requireRunning(member);
    cut(
        Phase.FIRST_STARTUP,
        () -> !member.hasBeenReady(),
        Phase.SERVING,
        member::beginKill,
        member::kill);
  }

  /// @param afterwards the phase that follows the aim
  private void cut(
      Phase aim, BooleanSupplier isInAim, Phase afterwards, Runnable kill, Runnable awaitEnd)
      throws IOException {
    cuts.writeBackSometimes(List.of(disk));
    Phase hit = isInAim.getAsBoolean() ? aim : afterwards;
    kill.run();
    disk.cutPower();
    awaitEnd.run();
    disk.remount();
    cuts.times().note(aim, hit, Fault.Scope.ONE);
  }

  private static void start(Member member) throws InterruptedException, Violation {
    member.start();
    if (!Nemesis.await(Nemesis.TIMEOUT, () -> member.hasBeenReady() || !member.isRunning())) {
      throw new Violation(member + " does not become ready: " + member.lastLogLines());
    }
    requireRunning(member);
  }

  private static void requireRunning(Member member) throws Violation {
    if (!member.isRunning()) {
      throw new Violation(member + " ended by itself: " + member.lastLogLines());
    }
  }
}
