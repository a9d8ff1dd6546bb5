package sampo.cli.diagnose;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.MemberReports;
import sampo.cli.output.Answer;
import sampo.cli.output.OutputFormat;
import sampo.cli.process.CommandFailed;
import sampo.cli.process.Keyboard;
import sampo.monitoring.insight.Health;
import sampo.util.text.Characters;
import sampo.util.text.Durations;

/// `sampo top`.
@Command(
    name = "top",
    description = {
      "Shows the load of all members.",
      "Lists requests by kind, the busiest key prefixes and clients, and the slowest requests. On a"
          + " terminal it refreshes until you press q; in a pipe it prints once. With"
          + " authentication it needs the role root or the permission sampo:monitor."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class Top implements Callable<Integer> {

  private static final String[] REPORTS = {"load", "history", "health"};

  /// Goes to the first line, and turns wrapping off: a terminal may draw a character wider than
  /// [TerminalWidth] says.
  private static final String BEGIN_SCREEN = "\u001b[H\u001b[?7l";

  private static final String ERASE_LINE = "\u001b[2K";

  /// Erases the rest of the screen, and turns wrapping on.
  private static final String END_SCREEN = "\u001b[J\u001b[?7h";

  @Mixin private ClientOptions options = new ClientOptions();

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      defaultValue = "2",
      converter = Seconds.class,
      description = "Refresh interval, or a time such as 1m (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(names = "--once", description = "Print once, also on a terminal.")
  private boolean once;

  /// Converts a number of seconds, or a duration.
  static final class Seconds implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      var time = Durations.tryParse(text);
      return time.isPresent() ? Math.toIntExact(time.get().toSeconds()) : Integer.parseInt(text);
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    if (seconds < 1) {
      throw options.misuse("--interval must be at least 1");
    }
    try (var reports = new MemberReports(options)) {
      if (options.format() == OutputFormat.json) {
        var answers = ask(reports);
        answers
            .silent()
            .forEach((name, why) ->
                System.err.println(
                    Characters.visible("Warning: " + name + " is not included: " + why.reason())));
        options.print(Answer.ofMembers(json(answers)));
      } else if (options.format() != OutputFormat.simple) {
        throw options.format().unsupported();
      } else if (once || !Keyboard.isThere()) {
        var answers = ask(reports);
        (Keyboard.isThere() ? TopScreen.of(answers) : TopScreen.forPipe(answers))
            .lines(Integer.MAX_VALUE, Integer.MAX_VALUE)
            .forEach(System.out::println);
      } else {
        refresh(reports);
      }
    }
    return 0;
  }

  private void refresh(MemberReports reports) throws InterruptedException {
    try (var keyboard = Keyboard.open()) {
      do {
        var screen = new StringBuilder(BEGIN_SCREEN);
        for (var line : TopScreen.of(ask(reports)).lines(keyboard.rows() - 1, keyboard.columns())) {
          screen.append(ERASE_LINE).append(line).append('\n');
        }
        System.out.print(screen.append(END_SCREEN));
        System.out.flush();
      } while (!keyboard.quits(seconds));
    }
  }

  private static MemberReports.Answers ask(MemberReports reports) {
    var answers = reports.ask(REPORTS);
    var refusal = MemberReports.refusal(answers);
    if (refusal != null) {
      throw new CommandFailed(CommandFailed.BAD_CONNECTION, refusal);
    }
    return answers;
  }

  /// The load of each member, with the latest values of its history.
  private static String json(MemberReports.Answers answers) {
    List<JsonObject> members =
        answers.members().stream()
            .map(member -> {
              var one = member.report("load").deepCopy();
              one.addProperty("endpoint", member.endpoint());
              one.addProperty("stale", member.as("health", Health.class).leader() == null);
              one.add("now", latest(member.report("history")));
              return one;
            })
            .toList();
    return new GsonBuilder().disableHtmlEscaping().create().toJson(members);
  }

  private static JsonObject latest(JsonObject history) {
    var latest = new JsonObject();
    history
        .getAsJsonObject("series")
        .entrySet()
        .forEach(series -> {
          var values = series.getValue().getAsJsonArray();
          if (!values.isEmpty()) {
            latest.add(series.getKey(), values.get(values.size() - 1));
          }
        });
    return latest;
  }
}
