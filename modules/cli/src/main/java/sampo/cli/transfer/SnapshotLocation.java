package sampo.cli.transfer;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.MemberReports;
import sampo.cli.process.CommandFailed;
import sampo.history.Times;
import sampo.monitoring.insight.BackupState;
import sampo.monitoring.insight.Health;
import sampo.tools.init.Variables;
import sampo.util.text.Characters;

/// `sampo snapshot location`. It asks the members, because the machine of the command may see
/// neither their directories nor their failures, and findings must not name a location.
@Command(
    name = "location",
    description = {
      "Shows the --backup-dir of each member, its newest backup, and what fails there.",
      "With authentication, the user must have the role root."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
final class SnapshotLocation implements Callable<Integer> {

  @Mixin private ClientOptions options = new ClientOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    Map<String, List<String>> members = new TreeMap<>();
    try (var reports = new MemberReports(options)) {
      var all = reports.ask("health");
      String refusal = MemberReports.refusal(all);
      if (refusal != null) {
        throw new CommandFailed(CommandFailed.BAD_CONNECTION, refusal);
      }
      var saving = reports.ask("health", "backups");
      saving
          .silent()
          .forEach((name, why) -> members.put(name, List.of("unknown: " + why.reason())));
      for (var member : all.members()) {
        Health health = member.as("health", Health.class);
        if (health.setup() != null && !health.setup().backups()) {
          members.put(health.member(), List.of("has no --backup-dir"));
        }
      }
      for (var member : saving.members()) {
        members.put(
            member.as("health", Health.class).member(),
            lines(member.as("backups", BackupState.class)));
      }
    }
    var out = spec.commandLine().getOut();
    members.forEach((name, lines) -> {
      out.println(Characters.visible(name + ": " + lines.getFirst()));
      lines.stream().skip(1).forEach(line -> out.println("  " + Characters.visible(line)));
    });
    return 0;
  }

  /// @param state an older release leaves later fields null or 0
  static List<String> lines(BackupState state) {
    var lines = new ArrayList<>(List.of(state.destination()));
    lines.add("last backup: " + time(state.backupMillis(), state));
    lines.add("restorable until: " + time(state.restorableMillis(), state));
    addIfSet(lines, "failure: ", state.failure());
    addIfSet(lines, "expired files stay: ", state.deletionFailure());
    addIfSet(lines, "automatic restore: ", state.restoreFailure());
    lines.addAll(Objects.requireNonNullElse(state.rivals(), List.of()));
    if (state.autoRestore() == BackupState.AutoRestore.NEEDS_KEY) {
      lines.add(
          "verify the key where it is kept: sampo snapshot status "
              + Variables.quoted(state.destination()));
    }
    return lines;
  }

  private static String time(long millis, BackupState state) {
    if (millis > 0) {
      return Times.format(Instant.ofEpochMilli(millis));
    }
    return state.whyUnknown().isEmpty() ? "none yet" : "unknown, because " + state.whyUnknown();
  }

  private static void addIfSet(List<String> lines, String label, @Nullable String text) {
    if (text != null && !text.isEmpty()) {
      lines.add(label + text);
    }
  }
}
