package manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// All that a procedure works with.
record Site(Machines machines, Ledger ledger, Writer writer, Operator operator) {

  static final List<Integer> FIRST_MACHINES = List.of(1, 2, 3);

  /// The administrator's shell.
  Shell shell() {
    return operator.shell();
  }

  /// Runs a command on the usual machines, and returns its outputs.
  List<String> onEach(String command) {
    return FIRST_MACHINES.stream().map(machine -> machines.run(machine, command)).toList();
  }

  /// Checks all rules, for the usual members.
  void check() {
    check(FIRST_MACHINES, List.of());
  }

  void check(List<Integer> voters, List<Integer> learners) {
    checkWithoutDoctor(voters, learners);
    followDoctor();
  }

  /// Pastes the commands that `doctor` prints, until it exits with 0.
  void followDoctor() {
    withChecks(Checks::doctor);
  }

  /// Waits until `doctor` offers a command with some words, and pastes that.
  void pasteFromDoctor(String words) {
    withChecks(checks -> checks.pasteOffer(words));
  }

  /// Runs an action while the application is stopped, and some members have all of its writes.
  ///
  /// @return those writes
  List<Ledger.Write> whileAllHaveTheWrites(List<Integer> members, Runnable action) {
    var state = new ArrayList<Ledger.Write>();
    writer.paused(() -> {
      withChecks(checks -> members.forEach(checks::hasTheWrites));
      state.addAll(ledger.state());
      action.run();
    });
    return state;
  }

  /// Waits until a member responds, which needs no quorum.
  void awaitStatus(int machine) {
    String endpoint = machines.endpoints(List.of(machine));
    shell().await("ETCDCTL_ENDPOINTS=%s etcdctl endpoint status".formatted(endpoint));
  }

  /// Checks a state in the middle of a procedure, of which `doctor` rightly warns.
  void checkWithoutDoctor(List<Integer> voters, List<Integer> learners) {
    var all = Stream.concat(voters.stream(), learners.stream()).toList();
    writer.use(machines.endpoints(all));
    withChecks(checks -> {
      checks.members(voters, learners);
      checks.writes(all);
    });
  }

  /// A new shell has nothing that the operator has set.
  private void withChecks(Consumer<Checks> some) {
    try (var shell = machines.open("check", Trace.COMMANDS)) {
      some.accept(new Checks(this, shell));
    }
  }

  /// Does some steps, and expects that the application can write after each of their commands.
  void withoutDowntime(Runnable steps) {
    operator.checking(_ -> writer.awaitWrite(), steps);
  }

  /// The same, and no member gets another process.
  void withoutRestarts(Runnable steps) {
    var processes = onEach("systemctl show --property=MainPID sampo");
    withoutDowntime(steps);
    assertThat(onEach("systemctl show --property=MainPID sampo")).isEqualTo(processes);
  }

  /// Waits until a member has archived a new write, and returns its revision.
  long awaitArchived(int machine) {
    long revision = writer.awaitWrite().revision();
    shell()
        .await(
            ("curl -fs http://%s:2381/metrics"
                    + " | awk '$1 == \"sampo_archive_revision\" && $2 >= %d' | grep .")
                .formatted(machines.address(machine), revision));
    return revision;
  }
}
