package torture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import process.fixture.FaultyDisk;
import process.fixture.Member;

/// Cuts the power of members. SIGKILL alone keeps the page cache, so it cannot show a missing sync.
/// Here each member has a file system of its own on a loop device, which is shut down without a
/// flush.
///
/// 1. It brings a member into the phase that the cut aims at, and waits for a moment in it.
/// 2. In half of the cuts, random ranges of files reach the disks, although they were not synced.
/// 3. It looks which phase is running. The cut counts as one of that phase.
/// 4. It kills the processes, so that none of them sees an error, and shuts their file systems
///    down.
/// 5. It mounts the disks again, and starts the members.
///
/// All that was written to a loop device stays, so no cut tears a sector or empties a disk's cache.
/// So the cuts say nothing about disks that lose or reorder their cache. ext4 and XFS also hide
/// most missing syncs of a directory; `sampo.storage.SystemCallsTest` checks those of LevelDB.
final class PowerCuts {

  /// The longest wait for the beginning of a phase.
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final List<String> TRANSFERRED =
      List.of("store.partial", "store.received", "store.next");

  private final MemberProcesses processes;
  private final Disks disks;
  private final Ledger ledger;
  private final Random random;
  private final CutTimes times;
  private final SavedFiles saved;
  private final Reopenings reopenings;

  /// The member that the next cut finds killed during a reopening; else null.
  private @Nullable Member reopening;

  PowerCuts(MemberProcesses processes, Disks disks, Ledger ledger, long seed) {
    this.processes = processes;
    this.disks = disks;
    this.ledger = ledger;
    this.random = new Random(seed);
    this.times = new CutTimes(random);
    this.saved = new SavedFiles(SavedFiles.directory(disks));
    this.reopenings = new Reopenings(ledger.spaceReturns(), random);
  }

  /// Cuts the power once, or for a startup or a transfer several times. The members run again
  /// afterwards.
  ///
  /// @return the violations of the files that were reported as saved
  List<String> inject(Fault.PowerCut fault) throws IOException, InterruptedException {
    Phase aim = fault.phase();
    int target = aim == Phase.ARCHIVING ? SavedFiles.HOST : processes.indexOf(fault.target());
    List<Integer> hosts = processes.indexesOf(target, fault.scope());
    Member archiver = processes.members().get(SavedFiles.HOST);
    saved.noteReports(archiver);
    if (aim == Phase.TRANSFER) {
      loseStore(target);
    }
    aimAt(aim, members(hosts));
    cut(hosts, aim == Phase.STARTUP ? Phase.SERVING : aim);
    if (aim == Phase.STARTUP) {
      cutDuringStartup(hosts);
      cutDuringStartup(hosts);
    }
    List<String> violations =
        hosts.contains(SavedFiles.HOST) ? saved.check(archiver, aim == Phase.ARCHIVING) : List.of();
    Nemesis.waitFor(fault.lasts());
    members(hosts).forEach(Member::start);
    return violations;
  }

  private List<Member> members(List<Integer> hosts) {
    return hosts.stream().map(processes.members()::get).toList();
  }

  /// Makes a member need the store of another one. The startup that finds its store missing is cut.
  private void loseStore(int host) throws IOException, InterruptedException {
    Member member = processes.members().get(host);
    member.kill();
    DataFaults.delete(member.flags().dataDir().resolve("member/store"));
    cutDuringStartup(List.of(host));
    member.start();
  }

  /// @param members those that lose their power, the target first
  private void aimAt(Phase aim, List<Member> members) throws InterruptedException {
    Member target = members.getFirst();
    BooleanSupplier hasBegun = () -> members.stream().anyMatch(member -> isIn(aim, member));
    switch (aim) {
      case SERVING, STARTUP -> {
        ledger.hurry(true);
        times.await(Phase.SERVING, TIMEOUT, () -> true);
      }
      case TRANSFER ->
          times.await(aim, TIMEOUT, () -> hasBegun.getAsBoolean() || target.hasBeenReady());
      case COMPACTION -> {
        ledger.compactAll(target);
        members.forEach(ledger.spaceReturns()::defragment);
        times.await(aim, Duration.ofSeconds(2), hasBegun);
      }
      case SPACE_RETURN -> {
        ledger.hurry(true);
        // A look at all threads is too expensive for short intervals.
        var _ = Nemesis.await(TIMEOUT, hasBegun);
        times.await(aim, Duration.ZERO, hasBegun);
      }
      case ARCHIVING -> times.await(aim, TIMEOUT, hasBegun);
      case REOPENING -> {
        // The writers do not hurry: their compactions would keep a cursor of the archive open.
        reopenings.complete(target);
        // The phase is shorter than the steps before the kill of a cut, so that comes first.
        reopening = reopenings.interrupt(target) ? target : null;
      }
      case FIRST_STARTUP, RESTORE, AFTER_COMMAND ->
          throw new IllegalArgumentException(aim + " is a phase of the spare disk");
    }
  }

  /// Starts members that are down, and cuts their power before they are ready.
  void cutDuringStartup(List<Integer> hosts) throws IOException, InterruptedException {
    List<Member> members = members(hosts);
    members.forEach(Member::start);
    times.await(Phase.STARTUP, TIMEOUT, members.getFirst()::hasClaimedData);
    cut(hosts, Phase.STARTUP);
  }

  private void cut(List<Integer> hosts, Phase aim) throws IOException {
    List<Member> members = members(hosts);
    List<FaultyDisk> theirs = hosts.stream().map(disks::of).toList();
    writeBackSometimes(theirs);
    Phase hit = phase(members, aim);
    reopening = null;
    members.forEach(Member::beginKill);
    for (FaultyDisk disk : theirs) {
      disk.cutPower();
    }
    ledger.hurry(false);
    members.forEach(Member::kill);
    theirs.forEach(FaultyDisk::remount);
    int all = processes.members().size();
    times.note(
        aim,
        hit,
        hosts.size() == all
            ? Fault.Scope.ALL
            : hosts.size() == 1 ? Fault.Scope.ONE : Fault.Scope.MAJORITY);
  }

  void writeBackSometimes(List<FaultyDisk> some) throws IOException {
    if (random.nextBoolean()) {
      for (FaultyDisk disk : some) {
        disk.writeBackRanges(random);
      }
    }
  }

  /// The phase of one of the members. If there are several, the aim is preferred.
  private Phase phase(List<Member> members, Phase aim) {
    return Stream.of(
            aim,
            Phase.TRANSFER,
            Phase.STARTUP,
            Phase.ARCHIVING,
            Phase.COMPACTION,
            Phase.SPACE_RETURN)
        .filter(phase -> members.stream().anyMatch(member -> isIn(phase, member)))
        .findFirst()
        .orElse(Phase.SERVING);
  }

  private boolean isIn(Phase phase, Member member) {
    return switch (phase) {
      case STARTUP -> member.hasClaimedData() && !member.hasBeenReady();
      case TRANSFER -> TRANSFERRED.stream().anyMatch(name -> isChanging(member, name));
      case COMPACTION, SPACE_RETURN ->
          ledger.spaceReturns().observe(member).equals(Optional.of(phase));
      case ARCHIVING ->
          member.equals(processes.members().get(SavedFiles.HOST)) && saved.isWriting(member);
      case REOPENING -> member.equals(reopening);
      case SERVING, FIRST_STARTUP, RESTORE, AFTER_COMMAND -> false;
    };
  }

  /// Files of an interrupted transfer stay for minutes, and do not count.
  private static boolean isChanging(Member member, String directory) {
    return member.hasChanged(member.flags().dataDir().resolve("member").resolve(directory));
  }

  /// The journals and stores that a member has found corrupt, and replaced. A single member could
  /// not have done so.
  List<String> repairs() {
    var found = new ArrayList<String>();
    for (Member member : processes.members()) {
      for (String name : List.of("journal.damaged", "store.damaged")) {
        Path aside = member.flags().dataDir().resolve("member").resolve(name);
        if (Files.exists(aside)) {
          found.add(member + " has found corruption, and keeps " + aside);
        }
      }
    }
    return found;
  }

  CutTimes times() {
    return times;
  }

  Reopenings reopenings() {
    return reopenings;
  }

  /// The lines for the summary of a run.
  List<String> summary() {
    return Stream.of(times.summary(), saved.summary(), List.of(reopenings.summary()))
        .flatMap(List::stream)
        .toList();
  }
}
