package runner;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import runner.Stage.Tier;

/// The command line of `ops/test`. It does not change after its constructor.
final class Options {

  private static final String USAGE =
      """
      Builds Sampo and tests it. A run continues after a failure, and ends with a summary.

        ops/test               the gate, which every change must pass
        ops/test --ci          also the linters that need Go, as .ci/run does
        ops/test --all         also the second tier
        ops/test --release     also the packages, Kubernetes, the tag long, and larger sizes
        ops/test --stage A,B   only these stages; gate names all stages of the gate
        ops/test -Dtest=NAME   only these test classes, whatever their tags are. If one module
                               has them all, the modules after it are not built

        --continue      leaves out the stages that have passed, unless a file that they read has
                        changed since. In a release, every stage reads every file
        --may-skip A,B  any other skipped test fails the run; names as in the summary, or none.
                        A run with --release may skip none unless it names them

      To find flaky tests:

        --repeat N      runs the tests N times, and counts the failures of each
        --busy          keeps one core busy meanwhile
        --locale NAME   uses a locale such as de_DE.UTF-8, for the JVM and the C library
        --suspend       suspends the JVMs of units, simulator and -Dtest for 2 s at random

      Without a selection, --suspend runs units and simulator, and the others units and slow.
      Other options are for Maven. Logs are in target/test-logs. A run first installs the programs
      that tests use, some of them only for root. Tests that lack root or a program are skipped
      and listed.
      The stages and their tiers; setup, build, tools and aot run when a stage needs them:

      """;

  /// The selected stages and their prerequisites.
  final Set<Stage> stages = EnumSet.noneOf(Stage.class);

  final List<String> forMaven = new ArrayList<>();

  /// The value of `-Dtest`.
  Optional<String> namedTests = Optional.empty();

  Optional<String> locale = Optional.empty();

  /// The tests that may be skipped; empty if all may.
  Optional<Set<String>> maySkip = Optional.empty();

  int rounds = 1;
  boolean continues;
  boolean isBusy;
  boolean suspends;
  private Tier requested = Tier.NONE;
  private boolean repeats;
  private boolean isCi;

  /// @throws IllegalArgumentException with a message for the user
  Options(String... arguments) {
    var rest = new ArrayDeque<>(List.of(arguments));
    while (!rest.isEmpty()) {
      read(rest.remove(), rest);
    }
    if (stages.isEmpty()) {
      stages.addAll(defaultStages());
    }
    if (isRelease() && maySkip.isEmpty()) {
      maySkip = Optional.of(Set.of());
    }
    if (continues && repeats) {
      throw new IllegalArgumentException("--repeat runs stages again: leave out --continue");
    }
    if (continues && isCi) {
      throw new IllegalArgumentException("--ci runs every stage: leave out --continue");
    }
    List.copyOf(stages).forEach(stage -> stages.addAll(stage.prerequisites()));
  }

  private void read(String word, ArrayDeque<String> rest) {
    switch (word) {
      case "--ci" -> {
        isCi = true;
        requested = requested == Tier.NONE ? Tier.CI : requested;
      }
      case "--all" -> requested = isRelease() ? Tier.RELEASE : Tier.ALL;
      case "--release" -> requested = Tier.RELEASE;
      case "--continue" -> continues = true;
      case "--may-skip" -> {
        String names = value(word, rest, "[^-].*", "none, or names such as manual.LifeTest");
        maySkip = Optional.of(Set.copyOf(List.of(names.strip().split(" *, *"))));
      }
      case "--busy" -> isBusy = true;
      case "--suspend" -> suspends = true;
      case "--stage" -> {
        for (String name : Objects.requireNonNullElse(rest.poll(), "").split(",", -1)) {
          stages.addAll(named(name.strip().toLowerCase(Locale.ROOT)));
        }
      }
      case "--repeat" -> {
        rounds = Integer.parseInt(value(word, rest, "[1-9]\\d{0,5}", "a number such as 20"));
        repeats = true;
      }
      case "--locale" ->
          locale =
              Optional.of(
                  value(word, rest, "[a-z]{2,3}_[A-Z]{2}\\.[-\\w]+", "a name such as de_DE.UTF-8"));
      case String _ when word.matches("--(stage|repeat|locale|may-skip)=.*") ->
          List.of(word.split("=", 2)).reversed().forEach(rest::push);
      case String _ when word.startsWith("-Dtest=") -> {
        namedTests = Optional.of(word.substring("-Dtest=".length()));
        stages.add(Stage.NAMED);
      }
      case String _ when !word.startsWith("-") && forMaven.isEmpty() ->
          throw new IllegalArgumentException(
              "\"%s\" is no option: select tests with --stage A,B or -Dtest=NAME".formatted(word));
      default -> forMaven.add(word);
    }
  }

  private static String value(String flag, Queue<String> rest, String pattern, String expected) {
    String value = Objects.requireNonNullElse(rest.poll(), "");
    if (!value.matches(pattern)) {
      throw new IllegalArgumentException(
          "%s takes %s, not \"%s\"".formatted(flag, expected, value));
    }
    return value;
  }

  private static List<Stage> named(String name) {
    if (name.equals("gate")) {
      return Stage.upTo(Tier.GATE);
    }
    var all = Stage.upTo(Tier.RELEASE);
    var found = all.stream().filter(stage -> stage.toString().equals(name)).toList();
    if (found.isEmpty()) {
      throw new IllegalArgumentException(
          "--stage takes gate or some of %s, not \"%s\"".formatted(all, name));
    }
    return found;
  }

  private List<Stage> defaultStages() {
    if (requested != Tier.NONE) {
      return Stage.upTo(requested);
    }
    if (suspends) {
      return List.of(Stage.UNITS, Stage.SIMULATOR);
    }
    return repeats || isBusy || locale.isPresent()
        ? List.of(Stage.UNITS, Stage.SLOW)
        : Stage.upTo(Tier.GATE);
  }

  boolean isRelease() {
    return requested == Tier.RELEASE;
  }

  /// The options that change what a stage does, as opposed to those that select and judge stages.
  String variant() {
    return List.of(isRelease(), locale, suspends, forMaven).toString();
  }

  /// A skipped test becomes a failed one, unless `--may-skip` names it or its class.
  Result judge(Result result) {
    String type = result.name().replaceFirst("[#$].*", "");
    boolean isAllowed =
        maySkip.map(names -> names.contains(result.name()) || names.contains(type)).orElse(true);
    return result.kind() != Result.Kind.SKIPPED || isAllowed
        ? result
        : new Result(
            Result.Kind.FAILED, result.name(), "skipped without --may-skip: " + result.detail());
  }

  /// The tier whose programs the selected tests may need.
  Tier tier() {
    return isRelease()
        ? Tier.RELEASE
        : stages.stream()
            .map(stage -> stage == Stage.NAMED ? Tier.ALL : stage.tier)
            .max(Comparator.naturalOrder())
            .orElseThrow();
  }

  static String help() {
    var text = new StringBuilder(USAGE);
    for (var stage : Stage.upTo(Tier.RELEASE)) {
      String tier = stage.tier.name().toLowerCase(Locale.ROOT);
      text.append("  %-11s %-8s %s%n".formatted(stage, tier, stage.description));
    }
    return text.toString();
  }
}
