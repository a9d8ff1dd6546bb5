package runner;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The units in which tests are selected, run and reported.
enum Stage implements Order {
  SETUP(Tier.NONE, "installs the programs that tests use"),
  BUILD(Tier.NONE, "compiles; if a stage needs the jar, packages and checks the public classes"),
  CHECKS(Tier.GATE, "Error Prone, NullAway, the format, and the rules for dependencies"),
  UNITS(Tier.GATE, "units, models, architecture rules, and the released data and interfaces"),
  SIMULATOR(Tier.GATE, "20 seeds of the simulator, and a share of that for each other workload"),
  LINT(Tier.GATE, "ShellCheck, ESLint, tsc, Ruff and mypy"),
  SMOKE(Tier.GATE, "the shipped program, one cluster at a time"),
  VET(Tier.CI, "the linters that need Go: go vet and actionlint"),
  NAMED(Tier.NONE, "the classes of -Dtest"),
  TOOLS(Tier.NONE, "builds the newest etcd and other programs with Go"),
  SLOW(Tier.ALL, "tests without processes that are costly or need real time"),
  SEEDS(Tier.ALL, "500 seeds of the simulator, and the mutations that it must find"),
  PROCESSES(Tier.ALL, "members as processes: clients, attacks, backups, upgrades, the web page"),
  LONG(Tier.RELEASE, "the rarer and larger cases of processes, and the tests of the last release"),
  TORTURE(Tier.ALL, "members under load and faults, and power cuts"),
  AOT(Tier.NONE, "trains the JVM for the members that scripts start"),
  GO(Tier.ALL, "etcd's Go client and robustness tests, the alerts and the chart"),
  SCRIPTS(Tier.ALL, "ops/cluster, the setup, and the move from etcd"),
  SAMPLES(Tier.ALL, "the samples, and applications with other versions of libraries"),
  PACKAGES(Tier.RELEASE, "the archive, the Debian package and the image"),
  MANUAL(Tier.ALL, "one cluster from the package, through the procedures of the manual"),
  KUBERNETES(Tier.RELEASE, "the chart, the cluster sample and kubeadm on Kubernetes nodes");

  /// Each tier includes those before it. A stage of `NONE` runs only when a run needs it.
  enum Tier {
    NONE,
    GATE,
    CI,
    ALL,
    RELEASE
  }

  final Tier tier;
  final String description;

  Stage(Tier tier, String description) {
    this.tier = tier;
    this.description = description;
  }

  static List<Stage> upTo(Tier last) {
    return Arrays.stream(values())
        .filter(stage -> stage.tier != Tier.NONE && stage.tier.compareTo(last) <= 0)
        .toList();
  }

  /// The stages that prepare this one. If one of them fails, this one does not run.
  List<Stage> prerequisites() {
    return switch (this) {
      case SETUP, BUILD, CHECKS, TOOLS -> List.of();
      case UNITS,
          SIMULATOR,
          LINT,
          VET,
          SMOKE,
          NAMED,
          SEEDS,
          AOT,
          SAMPLES,
          PACKAGES,
          MANUAL,
          KUBERNETES ->
          List.of(SETUP, BUILD);
      case SLOW, PROCESSES, LONG, TORTURE -> List.of(SETUP, BUILD, TOOLS);
      case GO, SCRIPTS -> List.of(SETUP, BUILD, TOOLS, AOT);
    };
  }

  /// Selects its JUnit tests; empty if it has none. Only a release and the stages `long` and
  /// `named` run those with the tag `long`.
  Optional<Tags> tags() {
    return Optional.ofNullable(
        switch (this) {
          case UNITS -> Tags.of("", "slow long seeds process torture");
          case SIMULATOR -> Tags.of("seeds", "slow long");
          case LINT -> Tags.of("lint", "vet");
          case SMOKE -> Tags.of("smoke", "slow long");
          case VET -> Tags.of("vet", "");
          case NAMED -> Tags.of("", "");
          case SLOW -> Tags.of("slow long", "seeds process torture");
          case SEEDS -> Tags.of("seeds", "");
          case PROCESSES -> Tags.of("process", "long torture lint manual");
          case LONG -> Tags.of("process&long", "torture lint manual");
          case TORTURE -> Tags.of("torture", "");
          case MANUAL -> Tags.of("manual", "");
          case SETUP, BUILD, CHECKS, TOOLS, AOT, GO, SCRIPTS, SAMPLES, PACKAGES, KUBERNETES -> null;
        });
  }

  /// The others only prepare these.
  boolean hasTests() {
    return this == NAMED || tier != Tier.NONE;
  }

  /// Whether `--repeat` runs it again. The others depend only on the sources.
  boolean isRepeated() {
    return hasTests() && this != CHECKS && this != LINT && this != VET;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
