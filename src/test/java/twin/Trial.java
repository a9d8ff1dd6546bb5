package twin;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import process.fixture.Backups;
import process.fixture.Member;
import process.fixture.MemberFlags;
import sampo.etcd.etcdserverpb.TxnRequest;
import twin.Step.Load;
import twin.Step.Members;
import twin.Step.Place;

/// One sequence on the processes of one server.
final class Trial implements AutoCloseable {

  /// A member that listens for its peers and has not served for so long counts as waiting, if it
  /// names a cause. Otherwise the machine may only be busy.
  private static final Duration WAITING = Duration.ofSeconds(30);

  /// The time between a swap and the restart, in which a member looks at its files several times.
  private static final Duration UNNOTICED = Duration.ofSeconds(1);

  private static final Outcome RIGHT = new Outcome.Right();

  private final Model model = new Model();
  private final List<Machine> machines = new ArrayList<>();
  private final Path backup;
  private String firstValue = "";
  private int index;

  Trial(Server server, int size, Path data, Path logs) throws IOException {
    backup = data.resolve("backup.db");
    var alone = IntStream.rangeClosed(1, size).mapToObj(i -> MemberFlags.alone(data, "m" + i));
    for (var flags : MemberFlags.together(alone.toList())) {
      machines.add(
          new Machine(
              server,
              flags.with(server.flags()),
              logs.resolve(server + "-" + flags.name() + ".log")));
    }
  }

  /// The index of the step at which the trial has ended.
  int index() {
    return index;
  }

  /// Takes the remaining steps, up to the first that is not right.
  Outcome run(Sequence sequence) {
    try {
      for (; index < sequence.steps().size(); index++) {
        Outcome outcome = take(sequence.steps().get(index));
        if (!outcome.equals(RIGHT)) {
          return outcome;
        }
      }
      index--;
      return check();
    } catch (AssertionError | IOException | StatusRuntimeException failed) {
      return new Outcome.Wrong(failed.toString());
    }
  }

  /// Runs the commands of a refusal, and goes on until the members have started.
  Outcome follow(Outcome.Refused refused, Sequence sequence) throws IOException {
    if (refused.commands().isEmpty()) {
      return new Outcome.Wrong("no command was printed");
    }
    for (Machine machine : machines) {
      for (Place place : Place.values()) {
        String command = refused.commands().get(machine.at(place));
        if (command != null) {
          if (place == Place.DATA) {
            stop(List.of(machine), false);
          }
          if (machine.follow(command, machine.at(place)) instanceof Outcome.Wrong failed) {
            return failed;
          }
        }
      }
    }
    Step step = sequence.steps().get(index);
    if (step instanceof Step.RestoreCopy || step instanceof Step.RestoreBackup) {
      return run(sequence.through(++index));
    }
    return start();
  }

  private Outcome take(Step step) throws IOException {
    switch (step) {
      case Step.Start() -> {
        return start();
      }
      case Step.Stop(Members members, boolean kills) -> {
        Outcome before = check();
        if (!before.equals(RIGHT)) {
          return before;
        }
        stop(only(members), kills);
      }
      case Step.Write(Load load) -> {
        firstValue = model.nextValue();
        IntStream.range(0, load.transactions).forEach(i -> write(model.next(load, i == 0)));
      }
      case Step.SaveBackup() -> {
        Backups.save(machines.getFirst().member(), backup);
        model.savedBackup();
      }
      case Step.RestoreBackup() -> {
        model.restoredBackup();
        return restore(backup);
      }
      case Step.RestoreCopy() -> {
        model.restoredCopy();
        return restore(machines.getFirst().at(Place.COPY));
      }
      case Step.Copy copy -> copy(copy);
      case Step.HotCopy copy -> {
        return copyHot(copy);
      }
      case Step.Swap swap -> swap(swap);
      case Step.EmptyDisk(Members members) -> {
        each(members, machine -> Trees.empty(machine.at(Place.DATA)));
        each(members, machine -> machine.at(Place.DATA).resolve("lost+found").toFile().mkdir());
        if (members == Members.ALL) {
          model.emptied();
        }
      }
      case Step.AddStrays(Place place, int seed) ->
          each(Members.ALL, machine -> Trees.addStrays(machine.at(place), new Random(seed)));
      case Step.DeleteOldLog() ->
          each(Members.ALL, machine -> Trees.deleteOldLog(machine.at(Place.DATA)));
      case Step.FlipBit() -> Trees.flipBit(machines.getFirst().at(Place.COPY), firstValue);
      case Step.ChangeOwner() -> machines.forEach(Machine::changeOwner);
    }
    return RIGHT;
  }

  /// A member that joins running ones has to open its files before it can learn that they do not
  /// fit, so only the members of a stopped cluster must leave them unchanged.
  private Outcome start() throws IOException {
    boolean isWholeCluster = up().isEmpty();
    if (isWholeCluster) {
      model.starting();
    }
    for (Machine machine : machines) {
      if (!machine.isUp()) {
        machine.start(isWholeCluster);
      }
    }
    return check();
  }

  private void stop(List<Machine> some, boolean kills) {
    some.stream().map(Machine::member).forEach(kills ? Member::beginKill : Member::terminate);
    some.forEach(Machine::awaitStop);
  }

  /// Reads all keys from each member that is up, which has then also applied all writes.
  private Outcome check() throws IOException {
    var silent = new ArrayList<>(up());
    var outcomes = new ArrayList<Outcome>();
    within(
        Member.TIMEOUT,
        () -> silent.stream().allMatch(each -> !each.member().isRunning() || each.listens()));
    Callable<Boolean> allServeOrEnd =
        () -> {
          for (Machine machine : List.copyOf(silent)) {
            var keys = machine.read();
            if (keys.isPresent()) {
              outcomes.add(model.served(machine.member().name(), keys.get()));
              silent.remove(machine);
            }
          }
          return silent.stream().noneMatch(each -> each.member().isRunning());
        };
    if (!within(WAITING, allServeOrEnd)
        && silent.stream().anyMatch(each -> each.complaints().isEmpty())) {
      within(Member.TIMEOUT, allServeOrEnd);
    }
    for (Machine machine : silent) {
      outcomes.add(machine.refusal());
    }
    return worst(outcomes);
  }

  private static Outcome worst(List<Outcome> outcomes) {
    var causes = new ArrayList<String>();
    var commands = new HashMap<Path, String>();
    for (Outcome outcome : outcomes) {
      switch (outcome) {
        case Outcome.Right _ -> {}
        case Outcome.Refused refused -> {
          causes.add(refused.cause());
          commands.putAll(refused.commands());
        }
        case Outcome.Wrong wrong -> {
          return wrong;
        }
      }
    }
    return causes.isEmpty() ? RIGHT : new Outcome.Refused(String.join("\n", causes), commands);
  }

  private void write(TxnRequest txn) {
    Member member = machines.getFirst().member();
    if (!within(Member.TIMEOUT, () -> tryWrite(member, txn) || !member.isRunning())
        || !member.isRunning()) {
      throw new AssertionError("a write fails: " + member.lastLogLines());
    }
    model.written(txn);
  }

  private static boolean tryWrite(Member member, TxnRequest txn) {
    try {
      return member.kv(WAITING).txn(txn).getSucceeded();
    } catch (StatusRuntimeException failed) {
      return false;
    }
  }

  private Outcome restore(Path source) throws IOException {
    var outcomes = new ArrayList<Outcome>();
    each(Members.ALL, machine -> outcomes.add(machine.restore(source)));
    return worst(outcomes);
  }

  private void copy(Step.Copy copy) throws IOException {
    for (Machine machine : only(copy.members())) {
      if (copy.deletes()) {
        Trees.empty(machine.at(copy.to()));
      }
      Trees.copy(machine.at(copy.from()), machine.at(copy.to()));
    }
    if (copy.members() == Members.ALL) {
      model.copied(copy.from(), copy.to(), copy.deletes());
    }
  }

  private Outcome copyHot(Step.HotCopy copy) throws IOException {
    Outcome before = check();
    var targets = new HashMap<Path, Path>();
    for (Machine machine : machines) {
      Path data = machine.at(Place.DATA);
      if (copy.deletes()) {
        Trees.empty(machine.at(Place.COPY));
      }
      for (Path entry : Trees.list(data)) {
        targets.put(entry, machine.at(Place.COPY).resolve(data.relativize(entry)));
      }
    }
    var order = new ArrayList<>(targets.entrySet());
    order.sort(Map.Entry.comparingByKey());
    Collections.shuffle(order, new Random(copy.seed()));
    model.beginHotCopy();
    for (int i = 0, written = 0; i < order.size() && before.equals(RIGHT); i++) {
      Trees.copyEntry(order.get(i).getKey(), order.get(i).getValue());
      for (; written < copy.load().transactions * (i + 1) / order.size(); written++) {
        write(model.next(copy.load(), written == 0));
      }
    }
    model.endHotCopy();
    return before;
  }

  /// The writes after a swap of all members are given up with the old directories. They may fail,
  /// and must leave no trace in the new ones.
  private void swap(Step.Swap swap) throws IOException {
    var running = only(swap.members()).stream().filter(Machine::isUp).toList();
    each(swap.members(), machine -> machine.swap(swap.from(), swap.onlyMember()));
    if (swap.members() == Members.ALL) {
      for (int i = 0; i < swap.load().transactions && !running.isEmpty(); i++) {
        var txn = model.next(swap.load(), i == 0);
        if (!tryWrite(running.getFirst().member(), txn)) {
          break;
        }
        model.written(txn);
      }
      model.copied(swap.from(), Place.DATA, true);
    }
    within(UNNOTICED, () -> running.stream().noneMatch(each -> each.member().isRunning()));
    stop(running, false);
  }

  private static boolean within(Duration timeout, Callable<Boolean> condition) {
    try {
      Awaitility.await()
          .atMost(timeout)
          .dontCatchUncaughtExceptions()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(50))
          .until(condition);
      return true;
    } catch (ConditionTimeoutException late) {
      return false;
    }
  }

  private List<Machine> up() {
    return machines.stream().filter(Machine::isUp).toList();
  }

  private List<Machine> only(Members members) {
    return IntStream.range(0, machines.size())
        .filter(members::includes)
        .mapToObj(machines::get)
        .toList();
  }

  private interface Action {
    void on(Machine machine) throws IOException;
  }

  private void each(Members members, Action action) throws IOException {
    for (Machine machine : only(members)) {
      action.on(machine);
    }
  }

  @Override
  public void close() {
    machines.forEach(machine -> machine.member().close());
  }
}
