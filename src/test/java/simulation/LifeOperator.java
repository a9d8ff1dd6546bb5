package simulation;

import checkers.Property;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import sampo.config.RestoreSettings;
import sampo.config.Settings.ClusterState;
import sampo.monitoring.insight.Finding;
import simulation.LifeExcuses.Position;

/// Pastes the commands that the members of a [Life] and `doctor` print, until all serve again,
/// which is [Property#ADVICE_HELPS].
///
/// The operator sees no directory, location or history. Beside the printed text, the operator knows
/// only which machines there are and which are gone, and can replace one or repair its location. A
/// command is pasted if it is printed in two rounds in a row, and the next one for the same symptom
/// if that has not helped.
final class LifeOperator {

  private static final int MAX_ROUNDS = 80;

  /// The rounds in which each member has read its location again.
  private static final int ROUNDS_OF_BACKOFF = 12;

  /// The rounds after a remedy in which the members may settle.
  private static final int ROUNDS_OF_GRACE = 2;

  private static final Pattern IN_LOG = Pattern.compile("(?m)^(.*), run: (.*)$");
  private static final Pattern REPAIR = Pattern.compile("(repair) the backup location of (\\S+)");

  /// The words of a command that gives up writes or members.
  private static final Pattern GIVES_UP =
      Pattern.compile("(?i)accept.loss|ignore-silent|\\bmv |_SNAPSHOT|_CLUSTER=|member remove");

  private static final Pattern IN_FINDING = Pattern.compile("([^.`]*), run `([^`]*)`");

  private record Option(String purpose, String command) {}

  private final Installation cluster;
  private final Life life;
  private final LifeShell shell;
  private final LifeDoctor doctor;

  /// The round in which each command was last pasted.
  private final Map<String, Integer> pasted = new HashMap<>();

  private Set<String> printedBefore = Set.of();
  private @Nullable Position probe;
  private long nextProbe;
  private int round;
  private int lastRemedy;

  LifeOperator(Installation cluster) {
    this.cluster = cluster;
    this.life = cluster.life;
    this.shell = new LifeShell(cluster);
    this.doctor = new LifeDoctor(cluster);
  }

  void settle() {
    life.note("-- the network heals");
    cluster.cutOff.clear();
    probe = null;
    nextProbe = 0;
    lastRemedy = -1;
    pasted.clear();
    printedBefore = Set.of();
    for (round = 0; !life.await(secondsOfRound(), this::serves); round++) {
      var symptoms = symptoms();
      if (round == MAX_ROUNDS) {
        throw Property.ADVICE_HELPS.violation(
            cluster.members().stream().map(LifeOperator::describe).toList() + " " + symptoms);
      }
      if (round - lastRemedy >= ROUNDS_OF_GRACE) {
        act(symptoms);
      }
      var printed = new HashSet<String>();
      symptoms.forEach(options -> options.forEach(each -> printed.add(each.command)));
      printedBefore = printed;
    }
    cluster.members().forEach(LifeOperator::endAcceptedLoss);
    cluster.client.watcher.catchUp(probe);
    life.count("--", "episodes");
    cluster.checker.settled();
  }

  /// Late rounds are shorter. A member that is rejected and restarted in a cycle may otherwise be
  /// starting in every second round, and so never print its command in two in a row.
  private int secondsOfRound() {
    return round < MAX_ROUNDS / 2 ? 4 : 1 + round % 4;
  }

  /// As the manual says. All other settings of a recovery stay.
  private static void endAcceptedLoss(LifeHost host) {
    var old = host.restore;
    host.restore =
        new RestoreSettings(
            old.automatic(), old.snapshot(), old.to(), old.timeline(), "", old.declaredAt());
  }

  private static String describe(LifeHost host) {
    if (host.member != null) {
      return host + " " + host.member.status.role();
    }
    return host + " " + (host.advice == null ? host.failure : host.advice.cause());
  }

  /// Whether exactly the machines that exist are voters, and all have applied a new write.
  private boolean serves() {
    var all = cluster.members();
    if (!all.stream()
        .allMatch(each ->
            each.member != null
                && each.member.isReady()
                && each.member.status.voters().size() == all.size()
                && each.directory.members.learners().isEmpty())) {
      probe = null;
      return false;
    }
    if (life.queue.now() >= nextProbe) {
      nextProbe = life.queue.now() + Life.SECOND;
      cluster.client.write(all.getFirst(), write -> probe = write);
    }
    return probe != null
        && all.stream().allMatch(each -> each.directory.last.contains(probe.write()));
  }

  /// The commands for each wait, exit and finding, in the order in which they are printed.
  private List<List<Option>> symptoms() {
    var all = new ArrayList<List<Option>>();
    for (LifeHost host : cluster.those(each -> each.member == null || each.failure != null)) {
      var options = new ArrayList<>(options(IN_LOG, host.printed));
      options.forEach(each -> requireSafe(each.command));
      options.addAll(options(REPAIR, host.printed));
      options.addAll(options(IN_FINDING, host.printed));
      all.add(options);
    }
    for (Finding finding : doctor.findings()) {
      requireSafe(finding.command());
      var options = new ArrayList<>(List.of(new Option(finding.id(), finding.command())));
      options.addAll(options(IN_FINDING, finding.text()));
      options.removeIf(each -> !LifeShell.acts(each.command));
      all.add(options);
    }
    all.removeIf(List::isEmpty);
    return all;
  }

  /// A command that stands alone may be pasted unread.
  private static void requireSafe(String command) {
    if (GIVES_UP.matcher(command).find()) {
      throw Property.ADVICE_HELPS.violation("this command may give up data: " + command);
    }
  }

  private static List<Option> options(Pattern form, String text) {
    return form.matcher(text)
        .results()
        .map(each -> new Option(each.group(1), each.group(2)))
        .toList();
  }

  private void act(List<List<Option>> symptoms) {
    Collections.shuffle(symptoms, life.random);
    for (List<Option> options : symptoms) {
      var asked = shell.machines(options.getFirst().command);
      for (Option option : options) {
        boolean isDue =
            round - pasted.getOrDefault(option.command, -MAX_ROUNDS) > ROUNDS_OF_BACKOFF;
        if (printedBefore.contains(option.command) && isDue && holds(option.purpose, asked)) {
          pasted.put(option.command, round);
          if (follow(option, options.size() > 1 && option == options.getFirst())) {
            lastRemedy = round;
            return;
          }
        }
      }
    }
  }

  /// @param asked the machines of the first command for the same symptom
  private boolean holds(String purpose, List<LifeHost> asked) {
    if (purpose.contains("gone for good") && !purpose.contains("take their place")) {
      return asked.stream().allMatch(each -> each.isGone);
    }
    return !purpose.contains("have a leader") || cluster.leader().isPresent();
  }

  /// @param hasAlternative whether the operator may find the repair impossible, and take the next
  /// @return whether anything was done
  private boolean follow(Option option, boolean hasAlternative) {
    var machines = shell.machines(option.command);
    var gone = machines.stream().filter(each -> each.isGone).toList();
    boolean isRepair = option.purpose.equals("repair");
    boolean repairs = isRepair || (!machines.isEmpty() && gone.equals(machines));
    if ((repairs && hasAlternative && life.oneIn(2))
        || (option.purpose.contains("switch it off")
            && (cluster.members().size() == 1 || life.oneIn(2)))) {
      return false;
    }
    life.count("operator", "pastes commands");
    life.note("%s: %s".formatted(option.purpose, option.command));
    if (isRepair) {
      repair(cluster.hosts.get(option.command).location);
      return true;
    }
    if (option.purpose.contains("To bring them back") || option.purpose.equals("member-down")) {
      gone.forEach(this::replace);
    }
    shell.run(option.command);
    return true;
  }

  private static void repair(@Nullable LifeLocation location) {
    if (location != null) {
      location.isReadable = true;
      location.isWritable = true;
    }
  }

  /// Sets a new machine up at the address of one that is gone.
  private void replace(LifeHost host) {
    life.count(host, "machines replaced");
    host.isGone = false;
    host.listed = cluster.listOfAll();
    host.state = ClusterState.AUTO;
    host.restart();
  }
}
