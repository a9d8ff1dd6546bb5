package sampo.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import process.fixture.Folders;
import process.fixture.Ports;
import sampo.cli.Call.Result;
import sampo.cli.CommandGrammar.Generated;
import sampo.cli.process.Logging;
import sampo.cli.syntax.LeadingOptions;
import sampo.cli.text.RawText;
import sampo.config.LogSettings;

/// Runs generated commands with the real etcdctl and with `sampo`, each against one of two equal
/// stores, and compares the exit code, the output and the resulting store. Only a [Difference] is
/// tolerated.
///
/// A seed begins with fresh stores and has [#COMMANDS] commands. `ops/fuzz` runs [#main].
final class Comparison implements AutoCloseable {

  static final int COMMANDS = 50;

  private static final int REJECTED = 128;
  private static final int UNSUPPORTED = 4;

  /// How often each command and each outcome has occurred.
  final Map<String, Integer> counts = new TreeMap<>();

  private final Path directory = Folders.createInMemory("commands-");
  private final String etcdctl;
  private final Shell shell = new Shell(directory);
  private final String launcher = shell.installLauncher();
  private final Map<String, String> variables = new TreeMap<>();
  private final Map<String, CommandLine> parsers = new TreeMap<>();
  private TwinStore theirs;
  private TwinStore ours;
  private int generation;

  Comparison(String etcdctl) throws IOException, InterruptedException {
    this.etcdctl = Path.of(etcdctl).toAbsolutePath().toString();
    String peerUrl = "http://127.0.0.1:" + Ports.free();
    theirs = new TwinStore(directory.resolve("theirs"), peerUrl);
    ours = new TwinStore(directory.resolve("ours"), peerUrl);
  }

  /// Arguments: the path of etcdctl, the first seed, the number of seeds, and the most minutes.
  public static void main(String[] args) throws Exception {
    Main.setProperties();
    Logging.start(LogSettings.Format.CONSOLE);
    long first = Long.parseLong(args[1]);
    long begin = System.nanoTime();
    int failures = 0;
    try (var comparison = new Comparison(args[0])) {
      long seed = first;
      for (; seed - first < Long.parseLong(args[2]); seed++) {
        if (Duration.ofNanos(System.nanoTime() - begin).toSeconds()
            > Double.parseDouble(args[3]) * 60) {
          break;
        }
        var failure = comparison.run(seed, seed % 200 == 199 ? 4 : 0);
        failure.ifPresent(System.out::println);
        failures += failure.isPresent() ? 1 : 0;
        if (seed % 20 == 19) {
          System.out.println(
              "seed "
                  + seed
                  + ": "
                  + comparison.counts.get("all")
                  + " commands, "
                  + failures
                  + " differences");
        }
      }
      System.out.println(comparison.counts);
      System.out.printf(
          "seeds %d to %d: %d commands, %d differences that are not listed%n",
          first, seed - 1, comparison.counts.get("all"), failures);
    }
    System.exit(failures == 0 ? 0 : 1);
  }

  /// @param launched how many of the commands run through `ops/sampo`, and not in this JVM
  /// @return the first difference that is not listed
  Optional<String> run(long seed, int launched) throws IOException, InterruptedException {
    var random = new SplittableRandom(seed);
    reset(random.nextInt(4) == 0);
    var before = ours.content();
    for (int i = 0; i < COMMANDS; i++) {
      var draw = new Draw(random.split(), before.revision());
      var command = new CommandGrammar(draw, before.hasAuthentication()).command();
      boolean isRejected =
          command.differences().stream().anyMatch(it -> it.kind == Difference.Kind.REJECTED);
      var call = ours.addressed(command.sampo());
      var actual = i < launched ? launch(call, i) : inThisJvm(call);
      var expected = isRejected ? actual : shell.run(etcdctl, theirs.addressed(command.etcdctl()));
      var after = ours.content();
      String wrong = isRejected ? checkRejection(actual) : checkResult(command, expected, actual);
      if (!after.equals(theirs.content()) || !haveEqualAccounts(command, after)) {
        wrong = "the stores differ";
      }
      if (!wrong.isEmpty()) {
        replaceStores();
        return Optional.of(
            "seed %d, command %d: %s%n  %s%n  tolerated: %s%n  etcdctl: %s%n  sampo:   %s"
                .formatted(
                    seed,
                    i,
                    wrong,
                    shortened(command.sampo().toString()),
                    command.differences(),
                    shown(expected),
                    shown(actual)));
      }
      count("all");
      count(command.command() + (actual.exit() == 0 ? "" : " fails"));
      command.differences().forEach(it -> count(it.name()));
      before = after;
    }
    return Optional.empty();
  }

  /// Whether the two programs do something else for the same call.
  boolean differ(Call call) throws IOException, InterruptedException {
    reset(false);
    replaceStores();
    reset(true);
    var expected = shell.run(etcdctl, theirs.addressed(call));
    var actual = inThisJvm(ours.addressed(call));
    boolean isEqual = ours.content().equals(theirs.content());
    isEqual &= ours.accounts(true).equals(theirs.accounts(true));
    // The next comparison needs equal revisions again.
    shell.run(etcdctl, ours.addressed(call));
    inThisJvm(theirs.addressed(call));
    return !isEqual
        || expected.exit() != actual.exit()
        || !expected.out().equals(actual.out())
        || expected.err().isEmpty() != actual.err().isEmpty();
  }

  private void reset(boolean withAuthentication) {
    theirs.reset(withAuthentication);
    ours.reset(withAuthentication);
  }

  /// Stores that have differed once have different revisions for ever.
  private void replaceStores() throws InterruptedException {
    if (!ours.content().equals(theirs.content())) {
      theirs.close();
      ours.close();
      String peerUrl = "http://127.0.0.1:" + Ports.free();
      theirs = new TwinStore(directory.resolve("theirs" + ++generation), peerUrl);
      ours = new TwinStore(directory.resolve("ours" + generation), peerUrl);
    }
  }

  private boolean haveEqualAccounts(Generated command, TwinStore.Content content) {
    boolean setsPassword = command.command().matches("user (add|passwd)");
    boolean withPasswords = setsPassword && content.hasAuthentication();
    return !command.command().matches("(user|role) (?!get|list).*|auth enable")
        || ours.accounts(withPasswords).equals(theirs.accounts(withPasswords));
  }

  private static String checkRejection(Result actual) {
    return (actual.exit() == REJECTED || actual.exit() == UNSUPPORTED) && !actual.err().isEmpty()
        ? ""
        : "the command is not rejected";
  }

  /// @return what is wrong; empty if nothing is
  private String checkResult(Generated command, Result expected, Result actual) {
    var differences = command.differences();
    // etcdctl leaves an empty user name to the member, and may authenticate (exit code 2) before it
    // has read all arguments.
    boolean reachedMember =
        expected.err().matches("(?s)(.*\n)?Error: [^\n]*etcdserver: (?!user name is empty).*");
    if (actual.exit() == REJECTED
        && expected.exit() != 0
        && (!reachedMember || expected.exit() == 2)) {
      count(expected.exit() == REJECTED ? "rejected" : Difference.REJECTION_CODE.name());
      return "";
    }
    if (actual.exit() != REJECTED
        && ((differences.contains(Difference.READ_FLAGS) && expected.exit() != 2)
            || (differences.contains(Difference.MORE_FORMATS)
                && actual.exit() == 0
                && (expected.exit() == 0 || expected.exit() == UNSUPPORTED)))) {
      return "";
    }
    if (expected.exit() == 2
        && actual.exit() == 1
        && expected.err().contains("Error: etcdserver: ")) {
      count(Difference.AUTHENTICATION_CODE.name());
    } else if (expected.exit() != actual.exit()) {
      return "the exit codes differ";
    }
    if (actual.exit() != 0) {
      // etcdctl prints prompts only after it has authenticated.
      var error =
          actual.err().strip().replaceFirst("^Error: (failed to \\w+ lease \\((.*)\\)$)?", "$2");
      return expected.err().contains(error) && !error.isEmpty() ? "" : "the errors differ";
    }
    return comparable(command, expected).equals(comparable(command, actual))
        ? ""
        : "the outputs differ";
  }

  private static String comparable(Generated command, Result result) {
    return switch (command.command()) {
      case "lease grant" ->
          result.out().replaceFirst("(lease |\"ID\" : |\"ID\":)\\p{XDigit}+", "$1ID");
      // A member lists leases in the order of their expiry, which depends on its clock.
      case "lease list" -> Stream.of(result.out().split("[],\\[\n]")).sorted().toList().toString();
      case "lease timetolive" ->
          result.out().replaceFirst("(remaining\\(|\"TTL\" : |\"ttl\":)\\d+", "$1SECONDS");
      default ->
          command.differences().contains(Difference.KEYS_ONLY)
              ? result.out().replaceAll("\n+", "\n")
              : result.out();
    };
  }

  /// Takes turns with locales that are missing, not UTF-8, or missing in one category.
  private Result launch(Call call, int turn) throws IOException {
    var locales = List.of("LANG=zz_ZZ.UTF-8", "LC_ALL=C", "LANG=C.UTF-8 LC_TIME=zz_ZZ", "");
    count("through the launcher");
    var locale = locales.get(turn % locales.size());
    return shell.run(locale + " " + call.inBash(launcher), call.input());
  }

  /// Uses the parser of a command again, because creating it takes most of the time.
  private Result inThisJvm(Call call) {
    var out = new ByteArrayOutputStream();
    var err = new StringWriter();
    var keyboard = System.in;
    var console = System.out;
    try {
      System.setIn(new ByteArrayInputStream(RawText.bytes(call.input()).toByteArray()));
      System.setOut(new PrintStream(out, true, UTF_8));
      String[] words = call.words().toArray(String[]::new);
      variables.clear();
      variables.putAll(call.variables());
      var parser =
          parsers.computeIfAbsent(
              LeadingOptions.command(words), _ -> Main.commandLine(variables, words));
      int exit = parser.setErr(new PrintWriter(err, true)).execute(words);
      return new Result(exit, RawText.of(ByteString.copyFrom(out.toByteArray())), err.toString());
    } finally {
      System.setIn(keyboard);
      System.setOut(console);
    }
  }

  private void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  private static String shown(Result result) {
    String error = result.err().replaceAll("(?m)^\\{\"level\":\"warn.*\n|(?s)\nUsage:.*", "");
    return "%d %s %s"
        .formatted(
            result.exit(), shortened(Call.quoted(result.out())), shortened(Call.quoted(error)));
  }

  private static String shortened(String text) {
    return text.length() > 1000 ? text.substring(0, 1000) + "..." : text;
  }

  @Override
  public void close() {
    shell.close();
    theirs.close();
    ours.close();
    Folders.delete(directory);
  }
}
