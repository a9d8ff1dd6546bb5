package sampo.cli.diagnose;

import com.google.gson.GsonBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.ExitCodes;
import sampo.cli.connect.MemberReports;
import sampo.cli.output.Answer;
import sampo.cli.output.Table;
import sampo.cli.output.Tabular;
import sampo.cli.process.Invocation;
import sampo.cli.text.GoText;
import sampo.monitoring.insight.ClusterDiagnosis;
import sampo.monitoring.insight.Contact;
import sampo.monitoring.insight.Finding;
import sampo.monitoring.insight.Health;
import sampo.tools.client.NoMemberResponds;
import sampo.util.text.Characters;
import sampo.util.time.Time;

/// `sampo doctor`.
@Command(
    name = "doctor",
    description = {
      "Diagnoses the cluster.",
      "Queries all members, and reports current and upcoming problems with what to do about each."
          + " With authentication it needs the role root or the permission sampo:monitor.",
      "Exit code: 0 if no action is needed, 1 for a warning or a critical finding, 2 if no member"
          + " responds."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class Doctor implements Callable<Integer>, Tabular {

  private static final Duration INTERVAL = Duration.ofSeconds(2);

  @Mixin private ClientOptions options = new ClientOptions();

  @Option(
      names = "--production",
      description =
          "Also warn of what a production cluster lacks: authentication, TLS, compaction, backups,"
              + " a spare member.")
  private boolean production;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      converter = ClientOptions.GoTime.class,
      description = "Ask again for up to this time until no action is needed, as after a startup.")
  private Duration wait = Duration.ZERO;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    var survey = awaitHealth(Invocation.time());
    var failure = survey.failure();
    if (failure != null) {
      throw withoutReports(survey.contacts(), failure);
    }
    members(survey).stream()
        .map(ClusterDiagnosis.Answer::health)
        .filter(health -> health.leader() == null)
        .forEach(health -> options.warnOfStale(health.member()));
    var result = diagnosis(survey);
    options.print(answer(result));
    return needingAction(result).isEmpty() ? 0 : 1;
  }

  /// The first survey that needs no action, or the last one of `--wait`.
  private MemberReports.Survey awaitHealth(Time time) {
    long began = time.nanoTime();
    String shown = "";
    while (true) {
      MemberReports.Survey survey;
      try (var reports = new MemberReports(options)) {
        survey = reports.survey();
      }
      var failure = survey.failure();
      String awaited =
          failure == null
              ? String.join(", ", needingAction(diagnosis(survey)))
              : withoutMembers(survey.contacts(), failure);
      if ((failure == null && awaited.isEmpty()) || time.nanoTime() - began >= wait.toNanos()) {
        return survey;
      }
      if (!awaited.equals(shown)) {
        spec.commandLine().getErr().println("Waiting: " + awaited);
        shown = awaited;
      }
      try {
        time.sleep(INTERVAL);
      } catch (InterruptedException interrupt) {
        Thread.currentThread().interrupt();
        return survey;
      }
    }
  }

  /// The failure of a connection guesses at its cause, which a member that waits has told.
  private static String withoutMembers(List<Contact> contacts, RuntimeException failure) {
    var result = ClusterDiagnosis.result(List.of(), Map.of(), contacts, false);
    return isCritical(result)
        ? String.join(", ", needingAction(result))
        : ExitCodes.reason(failure);
  }

  private static boolean isCritical(ClusterDiagnosis.Result result) {
    return result.findings().stream().anyMatch(one -> one.severity() == Finding.Severity.critical);
  }

  private static List<ClusterDiagnosis.Answer> members(MemberReports.Survey survey) {
    return survey.answers().members().stream()
        .map(one -> new ClusterDiagnosis.Answer(one.as("health", Health.class), one.clockMillis()))
        .toList();
  }

  private ClusterDiagnosis.Result diagnosis(MemberReports.Survey survey) {
    return ClusterDiagnosis.result(
        members(survey), survey.answers().silent(), survey.contacts(), production);
  }

  private static List<String> needingAction(ClusterDiagnosis.Result result) {
    return result.findings().stream()
        .filter(one -> one.severity() != Finding.Severity.info)
        .map(Finding::id)
        .distinct()
        .toList();
  }

  /// Prints what the endpoints show although no member reports: that they wait, or are two
  /// clusters.
  ///
  /// @return the error of the command
  private RuntimeException withoutReports(List<Contact> contacts, RuntimeException failure) {
    var result = ClusterDiagnosis.result(List.of(), Map.of(), contacts, false);
    if (!isCritical(result)) {
      return failure;
    }
    options.print(answer(result));
    return failure instanceof NoMemberResponds
        ? new NoMemberResponds(
            "no member answers at " + String.join(", ", options.endpoints()) + ": see the findings")
        : failure;
  }

  private static Answer answer(ClusterDiagnosis.Result result) {
    var findings = result.findings();
    var json = new GsonBuilder().disableHtmlEscaping().create().toJson(result);
    var answer =
        Answer.ofMembers(json)
            .table(
                new Table(
                    List.of("severity", "member", "finding", "what to do"),
                    findings.stream().map(Doctor::row).toList()));
    lines(findings).forEach(answer::line);
    for (var one : findings) {
      answer
          .field("Finding", one.id())
          .field("Severity", one.severity())
          .field("Member", GoText.quoted(one.member()))
          .field("Text", GoText.quoted(one.text()))
          .field("Command", GoText.quoted(one.command()))
          .endOfFields();
    }
    return answer.line(
        "Members asked: %d. Findings: %s."
            .formatted(result.members(), findings.isEmpty() ? "none" : findings.size()));
  }

  /// Each finding has a line, which scripts look for. Neighbours of one kind share a command, so
  /// that nobody runs it twice, and members that wait for one reason share its long text.
  static List<String> lines(List<Finding> findings) {
    var lines = new ArrayList<String>();
    for (int i = 0; i < findings.size(); i++) {
      var one = findings.get(i);
      boolean isRepeated =
          i > 0
              && one.id().equals(Finding.WAITS)
              && findings.get(i - 1).text().startsWith(one.text());
      lines.add(
          Characters.visible(
              "%s  %s: %s (%s)"
                  .formatted(
                      one.severity().name().toUpperCase(Locale.ROOT),
                      one.member().isEmpty() ? "the cluster" : one.member(),
                      isRepeated ? "It runs, and waits for the same reason." : one.text(),
                      one.id())));
      var next = i + 1 < findings.size() ? findings.get(i + 1) : null;
      boolean isShared =
          next != null && next.id().equals(one.id()) && next.command().equals(one.command());
      if (!isShared && !one.command().isEmpty()) {
        lines.add("    " + one.command());
      }
    }
    return lines;
  }

  private static List<String> row(Finding one) {
    return List.of(one.severity().name(), one.member(), one.id(), Characters.visible(one.text()));
  }
}
