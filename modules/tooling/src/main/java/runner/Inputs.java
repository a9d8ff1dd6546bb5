package runner;

import static runner.Stage.CHECKS;
import static runner.Stage.GO;
import static runner.Stage.KUBERNETES;
import static runner.Stage.LINT;
import static runner.Stage.MANUAL;
import static runner.Stage.PACKAGES;
import static runner.Stage.SAMPLES;
import static runner.Stage.SCRIPTS;
import static runner.Stage.SEEDS;
import static runner.Stage.SIMULATOR;
import static runner.Stage.UNITS;
import static runner.Stage.VET;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Which files a stage may read. In doubt it reads a file: **every stage reads every file that no
/// rule names**, such as the product, the build and the fixtures of tests.
///
/// A file that a rule names is read by
///
/// 1. `units`, whose tests of the architecture read whole directories,
/// 2. the stages of its rule,
/// 3. the stages whose [Tags] may select it, if it is a test class, and
/// 4. the stages that run a test which [names][References] it, also through other files.
///
/// The simulator starts no program. So its stages read the [commands][#COMMANDS] only if one of
/// their tests names a package of these.
final class Inputs {

  /// @param runners the stages that run such a file, and so read what it names
  /// @param checkers the stages that only read its text
  private record Rule(Pattern path, Set<Stage> runners, Set<Stage> checkers) {
    Rule(String path, Set<Stage> runners, Stage... checkers) {
      this(Pattern.compile(path), runners, Set.of(checkers));
    }
  }

  /// The first one that matches a path holds.
  private static final List<Rule> RULES =
      List.of(
          new Rule("docs/.*[.](md|png|svg)|[A-Z]+[.]md", Set.of(), PACKAGES),
          new Rule("(modules/\\w+/)?src/test/java/.*Test[.]java", Set.of(), CHECKS),
          new Rule("src/test/go/(kubernetes|kubeadm)/.*[.]go", Set.of(KUBERNETES), VET),
          new Rule("src/test/go/(bench/.*|.*_test)[.]go", Set.of(GO), VET),
          new Rule("src/test/sh/(cluster|etcd|moving|portable|setup)", Set.of(SCRIPTS), LINT),
          new Rule("src/test/sh/(image|package|service)", Set.of(PACKAGES), LINT),
          new Rule("src/test/sh/kubernetes", Set.of(KUBERNETES), LINT),
          new Rule("src/test/sh/machines", Set.of(MANUAL), LINT),
          new Rule("src/test/sh/samples", Set.of(SAMPLES), LINT));

  /// The sources of the commands and tools, except for the checkers that the simulator shares.
  private static final Pattern COMMANDS =
      Pattern.compile("modules/(cli|packaging)/src/main/(?!java/sampo/tools/verify/).*");

  private static final Pattern PACKAGE_OF_COMMANDS =
      Pattern.compile("sampo[.](cli|tools[.](?!verify\\b))");

  private static final Pattern TAG = Pattern.compile("@(?:[\\w.]+[.])?Tag\\(\"(\\w+)\"\\)");

  /// The formatter indents the annotations of methods and nested classes.
  private static final Pattern TAG_OF_CLASS = Pattern.compile("(?m)^" + TAG);

  private final Snapshot snapshot;
  private final References references;
  private final Map<String, Set<String>> tagsOfFiles = new HashMap<>();
  private final Map<String, Set<String>> possibleTags = new HashMap<>();

  Inputs(Snapshot snapshot) {
    this.snapshot = snapshot;
    this.references = new References(snapshot);
  }

  /// The paths, in their order.
  List<String> of(Stage stage) {
    var paths = snapshot.files().keySet();
    if (stage == UNITS) {
      return List.copyOf(paths);
    }
    var named = references.from(paths.stream().filter(path -> mayRun(stage, path)).toList());
    boolean readsCommands =
        (stage != SIMULATOR && stage != SEEDS)
            || named.stream().map(references::codeOf).anyMatch(PACKAGE_OF_COMMANDS.asPredicate());
    return paths.stream()
        .filter(path -> readsCommands || !COMMANDS.matcher(path).matches())
        .filter(path ->
            named.contains(path)
                || ruleOf(path).map(rule -> rule.checkers.contains(stage)).orElse(true))
        .toList();
  }

  private static Optional<Rule> ruleOf(String path) {
    return RULES.stream().filter(rule -> rule.path.matcher(path).matches()).findFirst();
  }

  private boolean mayRun(Stage stage, String path) {
    if (!References.isTestCode(path)) {
      return false;
    }
    if (References.isClass(path)) {
      return stage.tags().filter(tags -> maySelect(tags, path)).isPresent();
    }
    return ruleOf(path).map(rule -> rule.runners.contains(stage)).orElse(true);
  }

  /// A class inherits the tags of its supertypes and annotations, which are among the files that it
  /// names.
  private boolean maySelect(Tags tags, String path) {
    var possible = possibleTags.computeIfAbsent(path, this::tagsNamedBy);
    return tags.maySelect(possible.isEmpty() ? Set.of() : find(TAG_OF_CLASS, path), possible);
  }

  private Set<String> tagsNamedBy(String path) {
    var all = new HashSet<String>();
    for (String file : references.from(List.of(path))) {
      all.addAll(tagsOfFiles.computeIfAbsent(file, _ -> find(TAG, file)));
    }
    return all;
  }

  private Set<String> find(Pattern tag, String path) {
    var found = tag.matcher(references.codeOf(path)).results();
    return found.map(match -> match.group(1)).collect(Collectors.toSet());
  }
}
