package torture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import process.fixture.FaultyDisk;
import process.fixture.Member;

/// Injects the faults of disks.
///
/// Syncs are delayed by `strace`. A frozen file system would write all its data first, and would
/// stay frozen if this process were killed.
final class DiskFaults {

  private static final String SYNCS = "fsync,fdatasync,msync";
  private static final Duration FOR_EVER = Duration.ofMinutes(30);

  private final MemberProcesses processes;
  private final Disks disks;
  private final PowerCuts cuts;
  private long delayedSyncs;
  private int failedDisks;
  private int endedMembers;

  DiskFaults(MemberProcesses processes, Disks disks, PowerCuts cuts) {
    this.processes = processes;
    this.disks = disks;
    this.cuts = cuts;
  }

  /// Begins a fault, waits, and undoes it.
  ///
  /// @return the violations that were found meanwhile
  List<String> inject(Fault.OfDisks fault) throws InterruptedException {
    try {
      switch (fault) {
        case Fault.PowerCut cut -> {
          return cuts.inject(cut);
        }
        case Fault.SlowSyncs(var target, var by, var lasts) ->
            delaySyncs(List.of(processes.indexOf(target)), by, lasts);
        case Fault.HungSyncs(var target, var scope, var lasts) ->
            delaySyncs(processes.indexesOf(processes.indexOf(target), scope), FOR_EVER, lasts);
        case Fault.FailWrites(var target, var lasts) ->
            failWrites(processes.indexOf(target), lasts);
      }
      return List.of();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void delaySyncs(List<Integer> hosts, Duration by, Duration lasts)
      throws IOException, InterruptedException {
    var tracers = new ArrayList<Process>();
    var traces = new ArrayList<Path>();
    for (int host : hosts) {
      traces.add(Files.createTempFile("syncs", ".txt"));
      tracers.add(delaySyncs(processes.members().get(host), by, traces.getLast()));
    }
    Nemesis.waitFor(lasts);
    tracers.forEach(Process::destroy);
    tracers.forEach(tracer -> tracer.onExit().join());
    for (Path trace : traces) {
      delayedSyncs +=
          Files.readAllLines(trace).stream().filter(line -> line.contains("sync(")).count();
      Files.delete(trace);
    }
  }

  /// Delays each sync of a member until the returned process is destroyed.
  ///
  /// @param trace the file that gets a line for each sync
  static Process delaySyncs(Member member, Duration by, Path trace) throws IOException {
    String command =
        "strace -f -qq -e signal=none -e trace=%s -e inject=%s:delay_enter=%d -p %d"
            .formatted(SYNCS, SYNCS, by.toNanos() / 1000, member.processId());
    return new ProcessBuilder(command.split(" ")).redirectError(trace.toFile()).start();
  }

  private void failWrites(int host, Duration lasts) throws IOException, InterruptedException {
    Member member = processes.members().get(host);
    FaultyDisk disk = disks.of(host);
    disk.fail();
    failedDisks++;
    endedMembers += Nemesis.await(lasts, () -> !member.isRunning()) ? 1 : 0;
    member.kill();
    disk.repair();
    disk.remount();
    member.start();
  }

  Reopenings reopenings() {
    return cuts.reopenings();
  }

  /// The lines for the summary of a run.
  List<String> summary() {
    String line =
        "disks         %d syncs were delayed; %d disks failed, which ended %d members"
            .formatted(delayedSyncs, failedDisks, endedMembers);
    return Stream.concat(Stream.of(line), cuts.summary().stream()).toList();
  }
}
