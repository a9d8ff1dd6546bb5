package torture;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import process.fixture.Program;

/// The run of `ops/torture --cuts`: only faults of disks, and only the [Ledger] as a client, so
/// that a cut takes seconds. The run fails if a write or a saved file is lost, if a member does not
/// serve again, or if it finds corruption.
///
/// The first startup of the cluster is cut. Then each round aims at the phases in the order of
/// [#ROUND], and ends with another fault of a disk.
final class PowerCutRun {

  private static final List<Phase> ROUND =
      List.of(
          Phase.SERVING,
          Phase.REOPENING,
          Phase.TRANSFER,
          Phase.COMPACTION,
          Phase.ARCHIVING,
          Phase.RESTORE,
          Phase.STARTUP,
          Phase.FIRST_STARTUP,
          Phase.SERVING,
          Phase.SPACE_RETURN,
          Phase.STARTUP,
          Phase.COMPACTION,
          Phase.REOPENING,
          Phase.TRANSFER,
          Phase.SERVING);

  private static final Duration LASTS = Duration.ofSeconds(3);

  private final Path folder;
  private final TortureOptions options;
  private final Network network;
  private final Disks disks;
  private final Random random;
  private final Deque<Fault.Scope> scopes = new ArrayDeque<>();
  private final List<String> errors = new ArrayList<>();

  PowerCutRun(Path folder, TortureOptions options, Network network, Disks disks) {
    this.folder = folder;
    this.options = options;
    this.network = network;
    this.disks = disks;
    this.random = new Random(options.seed);
  }

  /// Each recovery waits for a write, so only `--minutes` can make a run do too little.
  RunVerdict run() throws IOException, InterruptedException {
    if (!disks.abilities().contains(Disks.Ability.FAIL)) {
      return RunVerdict.violation("the run cannot start without loop devices");
    }
    int made;
    boolean hasReopened;
    try (var processes =
        new MemberProcesses(
            network,
            Program.SAMPO,
            options.members,
            folder,
            List.of(),
            disks::directory,
            this::flags)) {
      var ledger = new Ledger(processes.members(), "counters/", options);
      var cuts = new PowerCuts(processes, disks, ledger, options.seed);
      var faults = new DiskFaults(processes, disks, cuts);
      var nemesis = new Nemesis(processes, network, faults, ledger);
      cuts.cutDuringStartup(processes.indexesOf(0, Fault.Scope.ALL));
      processes.startMissing();
      if (processes.awaitAll()) {
        ledger.fill();
        var spare =
            new SpareMachine(
                processes, disks.spare(), cuts, ledger, options, folder.resolve("command.log"));
        injectFaults(nemesis, cuts, spare);
      } else {
        processes
            .members()
            .forEach(m ->
                errors.add(
                    "the cluster does not come up; " + m + " said last: " + m.lastLogLines()));
      }
      ledger.stop(errors.isEmpty() && nemesis.errors().isEmpty()).forEach(System.out::println);
      faults.summary().forEach(System.out::println);
      errors.addAll(nemesis.errors());
      made = cuts.times().count();
      hasReopened = cuts.reopenings().areReached();
    }
    errors.forEach(error -> System.out.println("NO: " + error));
    return RunVerdict.of(errors)
        .needs(made >= options.cuts, "some of its power cuts")
        .needs(hasReopened, Reopenings.WORK);
  }

  private List<String> flags(int host) {
    List<String> archive = host == SavedFiles.HOST ? SavedFiles.flags(disks) : List.of();
    return Stream.concat(archive.stream(), options.memberFlags().stream()).toList();
  }

  private void injectFaults(Nemesis nemesis, PowerCuts cuts, SpareMachine spare)
      throws IOException, InterruptedException {
    for (int step = 0;
        errors.isEmpty() && cuts.times().count() < options.cuts && nemesis.goesOn(options.length());
        step++) {
      Phase phase = ROUND.get(step % ROUND.size());
      try {
        if (phase == Phase.RESTORE) {
          spare.restoreMember();
        } else if (phase == Phase.FIRST_STARTUP) {
          spare.createMember();
        } else if (phase != Phase.TRANSFER || options.members > 1) {
          nemesis.apply(
              new Fault.PowerCut(target(), scope(), phase, Duration.ZERO), System.out::println);
        }
      } catch (SpareMachine.Violation violation) {
        errors.add(String.valueOf(violation.getMessage()));
      }
      if ((step + 1) % ROUND.size() == 0 && nemesis.goesOn(options.length())) {
        nemesis.apply(otherFault(step / ROUND.size()), System.out::println);
      }
      errors.addAll(cuts.repairs());
    }
  }

  private Fault otherFault(int round) {
    if (round % 2 == 0 || !disks.abilities().contains(Disks.Ability.DELAY_SYNCS)) {
      return new Fault.FailWrites(target(), LASTS.multipliedBy(3));
    }
    return round % 4 == 1
        ? new Fault.HungSyncs(target(), scope(), LASTS)
        : new Fault.SlowSyncs(target(), Duration.ofMillis(random.nextInt(1, 1000)), LASTS);
  }

  private Fault.Target target() {
    return random.nextBoolean()
        ? new Fault.Target.TheLeader()
        : new Fault.Target.Number(random.nextInt(options.members));
  }

  /// Any three scopes after a multiple of three are different, so that a short run has all.
  private Fault.Scope scope() {
    if (scopes.isEmpty()) {
      var all = new ArrayList<>(List.of(Fault.Scope.values()));
      Collections.shuffle(all, random);
      scopes.addAll(all);
    }
    return scopes.remove();
  }
}
