package runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import runner.Step.Command;
import runner.Step.Role;

/// The commands of each stage. They run in the root of the checkout.
///
/// @param due the stages of this run, for which the build prepares
record Steps(Options options, Set<Stage> due) {

  static final Path TARGET = Path.of("target").toAbsolutePath();
  private static final Path GO_SOURCES = Path.of("src/test/go");

  /// The optimizing compiler (C2) would take half of the CPU time of short programs.
  private static final String WITHOUT_C2 = "-XX:TieredStopAtLevel=1";

  /// Programs that run briefly are built faster without inlining and without data for debuggers.
  /// Git would refuse to tell Go the version of a checkout that another user owns.
  private static final String GO_FLAGS =
      "GOFLAGS=%s -buildvcs=false '-gcflags=all=-l -dwarf=false' '-ldflags=-s -w'"
          .formatted(System.getenv().getOrDefault("GOFLAGS", ""));

  private static final String WITH_BUILD_LOCK =
      "source ops/lib.sh; mkdir -p target; exec 9>target/.build-lock; lock_descriptor 9;";

  /// Runs its arguments with the locks and marks of `build_if_needed` in `ops/lib.sh`, because the
  /// user's own cluster may run meanwhile. Its members keep the jar that they have opened.
  private static final String AS_THE_LAUNCHER_BUILDS =
      "source ops/lib.sh; await_training; exec 9>target/.build-lock; lock_descriptor 9;"
          + " touch target/.building; rm -rf target/sampo.jar target/repository;"
          + " \"$@\" 9>&-; mv target/.building target/.built";

  private static final String GATE_SIZES =
      "-Dsimulation.seeds=20 -Ddifferential.requests=1000 -Ddifferential.steps=100";
  private static final String RELEASE_SIZES =
      "-Dsimulation.seeds=5000 -Dleases=100000 -Dtorture.minutes=5 -Ddifferential.requests=5000"
          + " -Ddifferential.steps=5000 -Ddifferential.member-changes=300 -Dflips.count=40"
          + " -Dmanual.procedures=all -Dmanual.seed=2 -Dpekko-leases=10000"
          + " -Dfaults.sample=large -Dchains.count=300 -Dimport.seeds=12 -Dcommands.seeds=6"
          + " -Dbootstrap.nodes=10 -Dtwin.seeds=63";

  /// A program of the module `src/test/go`, and the property by which tests find it.
  private record Tool(String name, String source, String property) {
    String path() {
      return TARGET.resolve("test-tools", name).toString();
    }
  }

  private static final Tool ETCD =
      new Tool("etcd", "go.etcd.io/etcd/server/v3", "process.newest-etcd");
  private static final List<Tool> TOOLS =
      List.of(
          ETCD,
          new Tool("etcdctl", "go.etcd.io/etcd/etcdctl/v3", "process.newest-etcdctl"),
          new Tool("etcdutl", "go.etcd.io/etcd/etcdutl/v3", "process.newest-etcdutl"),
          new Tool("rows", "./rows", "process.bolt-rows"),
          new Tool("links", "./links/command", "torture.links"));

  List<Step> of(Stage stage) {
    return switch (stage) {
      case SETUP -> setup();
      case BUILD -> build();
      case CHECKS -> checks();
      case UNITS -> List.of(junit(stage, 3));
      case SIMULATOR, SMOKE -> List.of(junit(stage, 1));
      case LINT -> List.of(prepare("ops/dev/test-linters"), junit(stage, 1));
      case VET -> vet();
      case NAMED, PROCESSES, LONG, TORTURE -> List.of(junit(stage, 2));
      case TOOLS -> TOOLS.stream().map(Steps::buildTool).toList();
      case SLOW -> List.of(junit(stage, 3));
      case SEEDS -> List.of(junit(stage, 1), replay());
      case AOT -> List.of(prepare("ops/dev/aot", "--quick"));
      case GO -> goTests();
      case SCRIPTS ->
          List.of(
              script("setup"),
              script("cluster"),
              script("portable"),
              script("etcd"),
              script("moving", hasGo() ? ETCD.path() : "etcd"));
      case SAMPLES -> List.of(script("samples", options.isRelease() ? "--release" : "--all"));
      case PACKAGES -> List.of(script("package"));
      case MANUAL -> List.of(prepare("src/test/sh/machines", "package"), junit(stage, 1));
      case KUBERNETES -> List.of(script("kubernetes", "-test.short=" + !options.isRelease()));
    };
  }

  private List<Step> setup() {
    var steps = new ArrayList<Step>();
    steps.add(prepare("ops/dev/test-tools", options.tier().name().toLowerCase(Locale.ROOT)));
    options.locale.ifPresent(
        name -> steps.add(prepare("ops/dev/test-locale", name, TARGET + "/locales")));
    // Maven's incremental build keeps deleted resources, and tests with the old values of
    // constants. Only a run of named tests, whose results are not kept, may rely on it.
    String forget = (isOnlyNamed() ? "" : " rm -f target/.built-pom;") + " forget_other_builds";
    steps.add(prepare("bash", "-ec", WITH_BUILD_LOCK + forget));
    steps.add(prepare("rm", "-rf", "target/process", "target/surefire-reports"));
    return steps;
  }

  private boolean isOnlyNamed() {
    return options.stages.stream().allMatch(one -> one.tier == Stage.Tier.NONE);
  }

  /// The user's options for Maven, and those that select the module of the named tests.
  private List<String> forMaven() {
    var module =
        options
            .namedTests
            .filter(_ -> isOnlyNamed())
            .flatMap(names -> NamedModule.of(Path.of(""), names));
    return concat(module.map(NamedModule::options).orElse(List.of()), options.forMaven);
  }

  /// Maven builds in a directory of its own, so that tests need not wait for Error Prone.
  private List<Step> checks() {
    return List.of(
        maven(Role.TEST, "clean prepare-package -DskipTests -Doutput.directory=target/checks"));
  }

  private List<Step> vet() {
    var steps = new ArrayList<Step>(List.of(junit(Stage.VET, 1)));
    try (var modules = Files.find(GO_SOURCES, 2, (file, _) -> file.endsWith("go.mod"))) {
      modules.forEach(
          file -> steps.add(go(Role.TEST, file.getParent(), List.of(), split("vet ./..."))));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return steps;
  }

  private List<Step> build() {
    var withoutJar =
        List.of(
            Stage.CHECKS,
            Stage.UNITS,
            Stage.SIMULATOR,
            Stage.LINT,
            Stage.VET,
            Stage.SLOW,
            Stage.SEEDS);
    if (due.stream()
        .allMatch(stage -> stage.tier == Stage.Tier.NONE || withoutJar.contains(stage))) {
      return List.of(maven(Role.PREPARATION, "test-compile -Dfast"));
    }
    String goal =
        due.contains(Stage.SAMPLES) || due.contains(Stage.KUBERNETES)
            ? "deploy -DaltDeploymentRepository=tests::file:target/repository"
            : "verify";
    var maven = maven(Role.PREPARATION, goal + " -Dfast -DskipTests");
    var words = concat(List.of("bash", "-ec", AS_THE_LAUNCHER_BUILDS, "build"), maven.words());
    return List.of(new Command(Role.PREPARATION, maven.name(), words));
  }

  /// @param forks the number of JVMs, which take the classes from one queue. Tests that mostly wait
  ///   need more than two to keep two cores busy
  private Command junit(Stage stage, int forks) {
    String tags = stage.tags().orElseThrow().expression();
    boolean withLong = options.isRelease() || stage == Stage.NAMED || stage == Stage.LONG;
    var words = new ArrayList<String>();
    if (stage == Stage.SEEDS) {
      // It takes only the CPU time that the tests in real time leave.
      words.addAll(split("nice -n 19"));
    }
    options.locale.ifPresent(name ->
        words.addAll(
            List.of("env", "LOCPATH=" + TARGET + "/locales", "LC_ALL=" + name, "LANGUAGE=")));
    words.addAll(mavenWords("test -Dbuilt -Dfast -Dsurefire.failIfNoSpecifiedTests=false"));
    words.addAll(List.of("-Dgroups=" + tags, "-DexcludedGroups=" + (withLong ? "none" : "long")));
    // The longest classes begin early, so that no core is idle at the end.
    boolean longestFromA = stage == Stage.UNITS || stage == Stage.LONG;
    String order = longestFromA ? "alphabetical" : "reversealphabetical";
    words.addAll(List.of("-DforkCount=" + forks, "-Dsurefire.runOrder=" + order));
    var hidden = String.join(",", Environment.hiddenFromJunit(System.getenv()));
    words.add("-Dsurefire.excludedEnvironmentVariables=" + hidden);
    words.addAll(properties(stage));
    words.addAll(forMaven());
    return new Command(Role.JUNIT, "mvn test", words);
  }

  private List<String> properties(Stage stage) {
    var words = new ArrayList<String>();
    boolean usesJar =
        List.of(Stage.SMOKE, Stage.PROCESSES, Stage.LONG, Stage.TORTURE).contains(stage);
    boolean needsC2 = List.of(Stage.SEEDS, Stage.NAMED).contains(stage) || options.isRelease();
    if (usesJar) {
      words.add("-Dprocess.classpath=" + TARGET.resolve("sampo.jar"));
    }
    if (usesJar || !needsC2) {
      words.add("-Dtest.jvm=-XX:+UseSerialGC " + WITHOUT_C2);
    }
    words.add("-DtempDir=surefire-" + stage); // it may run beside another Surefire
    words.add("-Dtest.run=" + Leftovers.RUN);
    if (stage == Stage.NAMED) {
      words.add("-Dtest=" + options.namedTests.orElseThrow());
    }
    if (stage.tier == Stage.Tier.GATE) {
      words.addAll(split(GATE_SIZES + " -Dprocess.aot=false -Dsurefire.timeout=3600"));
      return words;
    }
    if (options.isRelease()) {
      words.addAll(split(RELEASE_SIZES));
    }
    TOOLS.stream()
        .filter(tool -> Files.exists(Path.of(tool.path())))
        .forEach(tool -> words.add("-D" + tool.property() + "=" + tool.path()));
    return words;
  }

  private Command maven(Role role, String arguments) {
    return new Command(role, "mvn " + arguments, concat(mavenWords(arguments), forMaven()));
  }

  /// Two runs of Maven may download the same library. Without resumption they share no file.
  private static List<String> mavenWords(String arguments) {
    return split("mvn -B -ntp -Daether.connector.resumeDownloads=false " + arguments);
  }

  /// The command that each failure of the simulator advises. It must not compile, because other
  /// stages use the classes meanwhile. A property of the JVM activates a profile only with a value.
  private static Step replay() {
    var own = Environment.forCommands(System.getenv()).get("MAVEN_OPTS");
    var built = "MAVEN_OPTS=-Dbuilt=true " + own;
    var words = concat(List.of("env", built), split("ops/simulate --seeds 1 --from 1"));
    return new Command(Role.TEST, "ops/simulate", words);
  }

  private static Step buildTool(Tool tool) {
    var arguments = List.of("build", "-o", tool.path(), tool.source());
    return go(Role.PREPARATION, GO_SOURCES, List.of(), arguments);
  }

  private List<Step> goTests() {
    var variables =
        options.isRelease() ? List.<String>of() : List.of("SAMPO_JAVA_OPTS=" + WITHOUT_C2);
    // Only a verbose run names the tests that it skips.
    String size = options.isRelease() ? "-v" : "-short";
    var test = split("test -vet=off -count=1 -timeout=45m " + size + " .");
    return split("verdict links bench clients robustness alerts helm").stream()
        .map(name -> go(Role.TEST, GO_SOURCES.resolve(name), variables, test))
        .toList();
  }

  private static Step go(
      Role role, Path directory, List<String> variables, List<String> arguments) {
    String name = "go " + arguments.getFirst() + " in " + directory;
    if (!hasGo()) {
      return new Step.Skip(name, "Go is not installed in the version of src/test/go/go.mod");
    }
    var environment = concat(List.of("env", GO_FLAGS), variables);
    var command = concat(List.of("go", "-C", directory.toString()), arguments);
    return new Command(role, name, concat(environment, command));
  }

  /// Whether Go is installed, and has or can download the version that the module needs.
  private static boolean hasGo() {
    try {
      var version = new ProcessBuilder(split("go -C src/test/go version"));
      return Children.start(version).onExit().join().exitValue() == 0;
    } catch (IOException notInstalled) {
      return false;
    }
  }

  private static Command script(String name, String... arguments) {
    String path = "src/test/sh/" + name;
    return new Command(Role.TEST, path, concat(List.of("env", GO_FLAGS, path), List.of(arguments)));
  }

  private static Command prepare(String... words) {
    return new Command(Role.PREPARATION, String.join(" ", words), List.of(words));
  }

  private static List<String> split(String words) {
    return List.of(words.split(" "));
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
