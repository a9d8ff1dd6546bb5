package torture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import process.fixture.Member;

/// Injects faults into a cluster. For each fault:
///
/// 1. It begins the fault, waits, and undoes it.
/// 2. It waits until a write succeeds, all members follow one leader, and have applied what was
///    committed by then: a second member may lose its data only after the first one has all of them
///    again. If this takes too long, or if a member has ended by itself, the run fails.
/// 3. It lets the clients check what the members have.
final class Nemesis {

  /// Longer than any start or election of a correct member, even on a busy machine.
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  static final Duration POLL = Duration.ofMillis(50);

  /// The clients of a run.
  interface Clients {

    /// Returns a condition that holds once a write has succeeded after this call.
    BooleanSupplier nextWrite();

    /// Lets the clients use a new member in the place of one that was removed.
    default void replaceEndpoint(String old, String by) {}

    /// The violations that are known so far.
    List<String> violations();

    /// Looks for violations while all members serve.
    void check() throws InterruptedException;
  }

  private final MemberProcesses processes;
  private final Network network;
  private final DiskFaults disks;
  private final Clients clients;
  private final long started = System.nanoTime();
  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<String> errors = new ArrayList<>();

  Nemesis(MemberProcesses processes, Network network, DiskFaults disks, Clients clients) {
    this.processes = processes;
    this.network = network;
    this.disks = disks;
    this.clients = clients;
  }

  /// Returns how often each kind of fault occurred.
  Map<String, Integer> counts() {
    return counts;
  }

  /// Returns the errors of the run: members that ended by themselves, faults from which the cluster
  /// did not recover, and the violations that clients have found.
  List<String> errors() {
    return Stream.of(errors, disks.reopenings().violations(), clients.violations())
        .flatMap(List::stream)
        .toList();
  }

  /// Returns whether there is no error, and the run is shorter than a length.
  boolean goesOn(Duration length) {
    return errors().isEmpty() && Duration.ofNanos(now()).compareTo(length) < 0;
  }

  private long now() {
    return System.nanoTime() - started;
  }

  /// Injects a fault, and waits until the cluster has recovered.
  void apply(Fault fault, Consumer<String> log) throws InterruptedException {
    log.accept("%6.1f s  %s".formatted(now() / 1e9, fault));
    counts.merge(fault.getClass().getSimpleName(), 1, Integer::sum);
    inject(fault, log);
    long healedAt = now();
    awaitRecovery(fault, healedAt);
    if (errors().isEmpty()) {
      log.accept("          all serve %.1f s later".formatted((now() - healedAt) / 1e9));
      clients.check();
    }
  }

  private void inject(Fault fault, Consumer<String> log) throws InterruptedException {
    switch (fault) {
      case Fault.Kill(var target, var lasts) -> killFor(List.of(indexOf(target)), lasts);
      case Fault.KillTwice(var target, var lasts) -> killTwice(indexOf(target), lasts);
      case Fault.KillAll(var lasts) -> killFor(all(), lasts);
      case Fault.KillAtReopening(var target, var lasts) -> killAtReopening(indexOf(target), lasts);
      case Fault.Pause(var target, var lasts) -> pause(indexOf(target), lasts);
      case Fault.Terminate(var target, var lasts) -> terminate(indexOf(target), lasts);
      case Fault.LoseData(var target, var lasts) -> {
        Member member = processes.members().get(indexOf(target));
        killFor(member, lasts, () -> DataFaults.delete(member.flags().dataDir()));
      }
      case Fault.DamageData(var target, var seed, var lasts) -> {
        Member member = processes.members().get(indexOf(target));
        killFor(member, lasts, () -> log.accept(DataFaults.damage(member.flags().dataDir(), seed)));
      }
      case Fault.DeleteLogs deletion -> deleteLogs(deletion, log);
      case Fault.Replace(var target, var lasts) -> replace(indexOf(target), lasts);
      case Fault.Isolate(var target, var lasts) ->
          forAllOthers(indexOf(target), lasts, this::disconnect);
      case Fault.Mute(var target, var lasts) -> forAllOthers(indexOf(target), lasts, network::cut);
      case Fault.Deafen(var target, var lasts) ->
          forAllOthers(indexOf(target), lasts, (member, other) -> network.cut(other, member));
      case Fault.Part(var one, var other, var lasts) -> {
        disconnect(indexOf(one), indexOf(other));
        healAfter(lasts);
      }
      case Fault.Lose(var percent, var lasts) -> {
        network.lose(percent);
        healAfter(lasts);
      }
      case Fault.Slow(var link, var clientsToo, var lasts) -> {
        network.slow(link, clientsToo);
        healAfter(lasts);
      }
      case Fault.Move(var target, var lasts) -> move(indexOf(target), lasts);
      case Fault.OfDisks ofDisks -> errors.addAll(disks.inject(ofDisks));
    }
  }

  private void killTwice(int member, Duration lasts) throws InterruptedException {
    processes.members().get(member).kill();
    processes.startMissing();
    killFor(List.of(member), lasts);
  }

  private void killAtReopening(int index, Duration lasts) throws InterruptedException {
    Member member = processes.members().get(index);
    disks.reopenings().complete(member);
    waitFor(lasts.dividedBy(2));
    var _ = disks.reopenings().interrupt(member);
    waitFor(lasts.dividedBy(2));
    member.start();
  }

  /// A running member saves its logs again, or ends and names one. A stopped one is repaired.
  private void deleteLogs(Fault.DeleteLogs fault, Consumer<String> log)
      throws InterruptedException {
    Member member = processes.members().get(indexOf(fault.target()));
    if (!fault.whileRunning()) {
      member.kill();
    }
    int known = member.log().size();
    int deleted = DataFaults.deleteLogs(member.flags().dataDir().toFile());
    log.accept("          %d logs of %s are deleted".formatted(deleted, member));
    waitFor(fault.lasts());
    if (deleted == 0) {
      errors.add(member + " has no file *.log, so this fault tests nothing");
    } else if (fault.whileRunning()
        && !member.isRunning()
        && member.log().stream().skip(known).noneMatch(line -> line.matches(".*\\d\\.log\\b.*"))) {
      errors.add(member + " ended without naming a deleted log: " + member.lastLogLines());
    }
    member.kill();
    member.start();
  }

  private static void killFor(Member member, Duration lasts, Runnable meanwhile)
      throws InterruptedException {
    member.kill();
    meanwhile.run();
    waitFor(lasts);
    member.start();
  }

  private void forAllOthers(int member, Duration lasts, BiConsumer<Integer, Integer> fault)
      throws InterruptedException {
    others(member).forEach(other -> fault.accept(member, other));
    healAfter(lasts);
  }

  private void killFor(List<Integer> members, Duration lasts) throws InterruptedException {
    waitFor(lasts.dividedBy(2));
    members.stream().map(processes.members()::get).forEach(Member::kill);
    waitFor(lasts.dividedBy(2));
    members.stream().map(processes.members()::get).forEach(Member::start);
  }

  private void pause(int member, Duration lasts) throws InterruptedException {
    processes.members().get(member).pause();
    waitFor(lasts);
    processes.members().get(member).resume();
  }

  private void terminate(int index, Duration lasts) throws InterruptedException {
    Member member = processes.members().get(index);
    member.terminate();
    if (!await(TIMEOUT, () -> !member.isRunning())) {
      errors.add(member + " does not end when told to: " + member.lastLogLines());
    }
    member.kill();
    waitFor(lasts);
    member.start();
  }

  private void replace(int index, Duration lasts) throws InterruptedException {
    Member old = processes.members().get(index);
    Member by = processes.joining(index);
    try {
      var replacement = new Replacement(processes.members(), old, by);
      replacement.join();
      waitFor(lasts);
      replacement.removeOld();
      clients.replaceEndpoint(old.endpoint(), by.endpoint());
      processes.replace(index, by);
    } catch (TimeoutException stuck) {
      errors.add(by + " does not replace " + old + ": " + stuck.getMessage());
      by.close();
    }
  }

  /// The address changes before the kill, which would close the connections to it.
  private void move(int index, Duration lasts) throws InterruptedException {
    network.move(index);
    killFor(processes.members().get(index), lasts, network::heal);
  }

  private void disconnect(int one, int other) {
    network.cut(one, other);
    network.cut(other, one);
  }

  private void healAfter(Duration lasts) throws InterruptedException {
    waitFor(lasts);
    network.heal();
  }

  private List<Integer> all() {
    var all = new ArrayList<Integer>();
    for (int i = 0; i < processes.members().size(); i++) {
      all.add(i);
    }
    return all;
  }

  private List<Integer> others(int member) {
    return all().stream().filter(other -> other != member).toList();
  }

  private int indexOf(Fault.Target target) {
    return processes.indexOf(target);
  }

  private void awaitRecovery(Fault fault, long healedAt) throws InterruptedException {
    BooleanSupplier hasWritten = clients.nextWrite();
    await(() -> hasWritten.getAsBoolean() && processes.allFollowOne(), fault, healedAt);
    long committed = processes.lastApplied();
    await(() -> processes.allHaveApplied(committed), fault, healedAt);
  }

  private void await(BooleanSupplier condition, Fault fault, long healedAt)
      throws InterruptedException {
    while (errors().isEmpty() && !condition.getAsBoolean()) {
      for (Member member : processes.members()) {
        if (!member.isRunning()) {
          errors.add(member + " ended by itself: " + member.lastLogLines());
        }
      }
      if (now() - healedAt > TIMEOUT.toNanos()) {
        errors.add("not all serve again within " + TIMEOUT + " after " + fault);
      }
      waitFor(POLL);
    }
  }

  /// @return false if the condition does not hold in time
  static boolean await(Duration timeout, BooleanSupplier condition) throws InterruptedException {
    return await(timeout, POLL, condition);
  }

  static boolean await(Duration timeout, Duration interval, BooleanSupplier condition)
      throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      waitFor(interval);
    }
    return true;
  }

  static void waitFor(Duration time) throws InterruptedException {
    var _ = new CountDownLatch(1).await(time.toNanos(), TimeUnit.NANOSECONDS);
  }
}
