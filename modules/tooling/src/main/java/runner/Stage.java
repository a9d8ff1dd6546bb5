package runner;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The units in which tests are selected, run and reported.
enum Stage implements Order {
  SETUP(Tier.NONE, "installs the programs that tests use"),
  BUILD(Tier.NONE, "compiles; if a stage needs the jar, packages and checks the public classes"),
  CHECKS(Tier.GATE, "Error Prone, NullAway, the format, the rules for dependencies, and go vet"),
  UNITS(Tier.GATE, "units, models, architecture rules, and the released data and interfaces"),
  SIMULATOR(Tier.GATE, "100 seeds of the simulator, and a share of that for each other workload"),
  LINT(Tier.GATE, "ShellCheck, ESLint, tsc, Ruff, mypy and actionlint"),
  SMOKE(Tier.GATE, "the shipped program, one cluster at a time"),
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
  KUBERNETES(Tier.ALL, "the chart and kubeadm on Kubernetes nodes");

  /// Each tier includes those before it. A stage of `NONE` runs only when a run needs it.
  enum Tier {
    NONE,
    GATE,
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

  /// The others only prepare these.
  boolean hasTests() {
    return this == NAMED || tier != Tier.NONE;
  }

  /// Whether `--repeat` runs it again. The others depend only on the sources.
  boolean isRepeated() {
    return hasTests() && this != CHECKS && this != LINT;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
