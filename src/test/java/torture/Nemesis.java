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
import sampo.tools.probe.Probe;
import sampo.tools.probe.Recorder;

/// Injects the faults of a plan into a cluster. For each fault:
///
/// 1. It begins the fault, waits, and undoes it.
/// 2. It waits until a write succeeds, all members follow one leader, and have applied what was
///    committed by then: a second member may lose its data only after the first one has all of them
///    again. If this takes too long, or if a member has ended by itself, the run fails.
final class Nemesis {

  /// Longer than any start or election of a correct member, even on a busy machine.
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  static final Duration POLL = Duration.ofMillis(20);

  private final MemberProcesses processes;
  private final Network network;
  private final FaultPlan plan;
  private final Probe probe;
  private final Recorder recorder;
  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<String> errors = new ArrayList<>();

  Nemesis(MemberProcesses processes, Network network, FaultPlan plan, Probe probe) {
    this.processes = processes;
    this.network = network;
    this.plan = plan;
    this.probe = probe;
    this.recorder = probe.recorder();
  }

  /// Returns how often each kind of fault occurred.
  Map<String, Integer> counts() {
    return counts;
  }

  /// Returns the errors of the run: members that ended by themselves, and faults from which the
  /// cluster did not recover.
  List<String> errors() {
    return errors;
  }

  /// Injects faults for some time, or until the cluster does not recover.
  void run(Duration length, Consumer<String> log) throws InterruptedException {
    long end = recorder.now() + length.toNanos();
    while (recorder.now() < end && errors.isEmpty()) {
      waitFor(plan.pause());
      Fault fault = plan.next();
      log.accept("%6.1f s  %s".formatted(recorder.now() / 1e9, fault));
      counts.merge(fault.getClass().getSimpleName(), 1, Integer::sum);
      inject(fault, log);
      long healedAt = recorder.now();
      awaitRecovery(fault, healedAt);
      log.accept("          all serve %.1f s later".formatted((recorder.now() - healedAt) / 1e9));
    }
  }

  private void inject(Fault fault, Consumer<String> log) throws InterruptedException {
    switch (fault) {
      case Fault.Kill(var target, var lasts) -> killFor(List.of(indexOf(target)), lasts);
      case Fault.KillTwice(var target, var lasts) -> killTwice(indexOf(target), lasts);
      case Fault.KillAll(var lasts) -> killFor(all(), lasts);
      case Fault.Pause(var target, var lasts) -> pause(indexOf(target), lasts);
      case Fault.Terminate(var target, var lasts) -> terminate(indexOf(target), lasts);
      case Fault.LoseData(var target, var lasts) -> {
        MemberProcess member = processes.members().get(indexOf(target));
        killFor(member, lasts, () -> DataFaults.delete(member.data()));
      }
      case Fault.DamageData(var target, var seed, var lasts) -> {
        MemberProcess member = processes.members().get(indexOf(target));
        killFor(member, lasts, () -> log.accept(DataFaults.damage(member.data(), seed)));
      }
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
      case Fault.Delay(var by, var lasts) -> {
        network.delay((int) by.toMillis());
        healAfter(lasts);
      }
    }
  }

  private void killTwice(int member, Duration lasts) throws InterruptedException {
    processes.members().get(member).kill();
    processes.startMissing();
    killFor(List.of(member), lasts);
  }

  private static void killFor(MemberProcess member, Duration lasts, Runnable meanwhile)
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
    members.stream().map(processes.members()::get).forEach(MemberProcess::kill);
    waitFor(lasts.dividedBy(2));
    members.stream().map(processes.members()::get).forEach(MemberProcess::start);
  }

  private void pause(int member, Duration lasts) throws InterruptedException {
    processes.members().get(member).signal("STOP");
    waitFor(lasts);
    processes.members().get(member).signal("CONT");
  }

  private void terminate(int index, Duration lasts) throws InterruptedException {
    MemberProcess member = processes.members().get(index);
    if (!member.terminate(TIMEOUT)) {
      errors.add(member + " does not end when told to: " + member.lastLogLines());
    }
    waitFor(lasts);
    member.start();
  }

  private void replace(int index, Duration lasts) throws InterruptedException {
    MemberProcess old = processes.members().get(index);
    MemberProcess by = processes.joining(index);
    try {
      var replacement = new Replacement(processes.members(), old, by);
      replacement.join();
      waitFor(lasts);
      replacement.removeOld();
      probe.replaceEndpoint(old.endpoint(), by.endpoint());
      processes.replace(index, by);
    } catch (TimeoutException stuck) {
      errors.add(by + " does not replace " + old + ": " + stuck.getMessage());
      by.close();
    }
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

  /// Returns the index of the affected member. If there is no leader at the moment, the first
  /// member is used.
  private int indexOf(Fault.Target target) {
    return switch (target) {
      case Fault.Target.Number(var index) -> index;
      case Fault.Target.TheLeader _ -> processes.leader().orElse(0);
    };
  }

  private void awaitRecovery(Fault fault, long healedAt) throws InterruptedException {
    await(() -> recorder.lastWrite() >= healedAt && processes.allFollowOne(), fault, healedAt);
    long committed = processes.lastApplied();
    await(() -> processes.allHaveApplied(committed), fault, healedAt);
  }

  private void await(BooleanSupplier condition, Fault fault, long healedAt)
      throws InterruptedException {
    while (errors.isEmpty() && !condition.getAsBoolean()) {
      for (MemberProcess member : processes.members()) {
        if (!member.runs()) {
          errors.add(member + " ended by itself: " + member.lastLogLines());
        }
      }
      if (recorder.now() - healedAt > TIMEOUT.toNanos()) {
        errors.add("not all serve again within " + TIMEOUT + " after " + fault);
      }
      waitFor(POLL);
    }
  }

  static void waitFor(Duration time) throws InterruptedException {
    var _ = new CountDownLatch(1).await(time.toNanos(), TimeUnit.NANOSECONDS);
  }
}
