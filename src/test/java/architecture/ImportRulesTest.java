package architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.AndFullName.Predicates.fullNameMatching;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import build.Modules;
import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.PackageMatchers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Packages import in one direction, from the command line down to the values. A Raft role only
/// sends messages, sets timers and returns the next behavior, so that a test can run it step by
/// step.
final class ImportRulesTest {

  /// The layers, from the top down. A package imports from layers below its own only.
  private static final List<List<String>> LAYERS =
      List.of(
          List.of("sampo.cli"),
          List.of(
              "sampo.cli.admin",
              "sampo.cli.diagnose",
              "sampo.cli.server",
              "sampo.cli.transfer",
              "sampo.junit"),
          List.of("sampo.cli.kv"),
          List.of("sampo.cli.syntax"),
          List.of("sampo.cli.connect"),
          List.of("sampo.cli.output"),
          List.of("sampo.cli.process"),
          List.of(
              "sampo",
              "sampo.cli.text",
              "sampo.pekko.state",
              "sampo.tools.bench",
              "sampo.tools.copy",
              "sampo.tools.init",
              "sampo.tools.probe",
              "sampo.tools.proxy"),
          List.of("sampo.node", "sampo.pekko", "sampo.tools.client"),
          List.of("sampo.node.observe", "sampo.node.tasks"),
          List.of("sampo.node.components"),
          List.of("sampo.node.datadir"),
          List.of("sampo.node.startup"),
          List.of(
              "sampo.api.dashboard",
              "sampo.api.gateway",
              "sampo.api.grpc",
              "sampo.client",
              "sampo.config.flags"),
          List.of("sampo.api.grpc.port"),
          List.of(
              "sampo.api.grpc.call",
              "sampo.api.http",
              "sampo.api.pekko",
              "sampo.client.transport",
              "sampo.remoting.peerport"),
          List.of("sampo.api"),
          List.of("sampo.service.locks", "sampo.service.space"),
          List.of("sampo.service"),
          List.of("sampo.monitoring.metrics", "sampo.service.request", "sampo.remoting.wire"),
          List.of("actors"),
          List.of("actors.exchange", "actors.snapshot"),
          List.of("actors.peers", "actors.runtime", "sampo.backup.past"),
          List.of("sampo.backup.archive"),
          List.of("sampo.backup.file"),
          List.of("sampo.state.apply"),
          List.of("sampo.state.integrity", "sampo.state.lease", "sampo.state.watch"),
          List.of("sampo.state.mvcc", "sampo.state.auth", "sampo.raft.journal"),
          List.of("sampo.monitoring.insight", "sampo.memory", "sampo.state.mvcc.read"),
          List.of("sampo.monitoring.audit", "sampo.config", "sampo.raft.impairment"),
          List.of("sampo.state.mvcc.index", "sampo.raft.proposal", "sampo.storage", "sampo.tls"),
          List.of("sampo.tools.verify.leases"),
          List.of("sampo.tools.verify.watches"),
          List.of("sampo.tools.verify"),
          List.of("sampo.api.ask", "sampo.backup.undo"),
          List.of("sampo.backup.history", "sampo.raft"),
          List.of("sampo.backup.destination", "sampo.net", "sampo.remoting"),
          List.of(
              "sampo.backup.bolt",
              "sampo.etcd",
              "sampo.fairness",
              "sampo.util",
              "sampo.util.text",
              "sampo.util.threads"),
          List.of("sampo.util.time"));

  /// The messages of etcd's API and of the log. Every package may import them.
  private static final List<String> GENERATED =
      List.of(
          "sampo.api.ask.wire",
          "sampo.etcd.authpb",
          "sampo.etcd.etcdserverpb",
          "sampo.etcd.mvccpb",
          "sampo.etcd.v3electionpb",
          "sampo.etcd.v3lockpb",
          "sampo.backup.history.wire",
          "sampo.monitoring.insight.wire",
          "sampo.raft.proposal.wire");

  /// Packages with public types that only some packages may import.
  private static final Map<String, List<String>> PRIVATE =
      Map.of(
          "sampo.state.mvcc.index", List.of("sampo.state.mvcc", "sampo.state.mvcc.read"),
          "sampo.client.transport", List.of("sampo.client"),
          "sampo.node..", List.of("sampo", "sampo.cli..", "sampo.node.."),
          "sampo.service.request",
              List.of("sampo.service..", "sampo.api..", "sampo.node..", "sampo.remoting.peerport"),
          "sampo.tools.bench", List.of("sampo.cli.."),
          "sampo.tools.client", List.of("sampo.cli..", "sampo.tools.."),
          "sampo.tools.copy", List.of("sampo.cli.."),
          "sampo.tools.init", List.of("sampo.cli.."),
          "sampo.tools.probe", List.of("sampo.cli.."),
          "sampo.tools.proxy", List.of("sampo.cli.."));

  private static final String[] WITH_PEKKO = {
    "actors..",
    "sampo",
    "sampo.api.ask",
    "sampo.api.pekko",
    "sampo.client..",
    "sampo.junit",
    "sampo.node..",
    "sampo.pekko..",
    "sampo.remoting..",
    "sampo.remoting.wire"
  };

  private static final String[] WITH_GRPC = {
    "sampo.api",
    "sampo.api.gateway",
    "sampo.api.grpc..",
    "sampo.api.pekko",
    "sampo.cli..",
    "sampo.client..",
    "sampo.net",
    "sampo.node..",
    "sampo.tools.bench",
    "sampo.tools.client",
    "sampo.tools.copy",
    "sampo.tools.probe"
  };

  private static final String ROLE =
      "actors\\.(Recovering|Bootstrapping|Follower|PreCandidate|Candidate|Leader|Role"
          + "|FollowerReads|LeaderReads|LeadershipTransfer|Replicator)(\\$.*)?";

  /// Static methods that read the clock or return random values.
  private static final String WORLD_CALLS =
      "java\\.lang\\.System\\.(nanoTime|currentTimeMillis)\\(.*"
          + "|java\\.time\\.\\w+\\.now\\(.*"
          + "|java\\.lang\\.Math\\.random\\(.*"
          + "|java\\.util\\.UUID\\.randomUUID\\(.*";

  static final JavaClasses OURS = handWrittenClasses();

  private static final JavaClasses ROLES = OURS.that(nameMatching(ROLE));

  /// The import takes most of the time of this test, so it leaves out all that no rule needs: the
  /// classes of libraries, and generated code, which imports no other code of ours.
  private static JavaClasses handWrittenClasses() {
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
    return new ClassFileImporter()
        .withImportOption(file -> GENERATED.stream().noneMatch(name -> isIn(name, file)))
        .importPaths(Modules.CLASSES);
  }

  private static boolean isIn(String name, Location file) {
    return file.contains("/" + name.replace('.', '/') + "/");
  }

  /// A package that imports another one.
  private record Import(String from, String to) {}

  /// All imports, each with an example of a class that needs it.
  private static final Map<Import, String> IMPORTS = imports();

  private static Map<Import, String> imports() {
    var imports = new HashMap<Import, String>();
    for (var type : OURS) {
      for (var dependency : type.getDirectDependenciesFromSelf()) {
        var target = dependency.getTargetClass().getBaseComponentType().getPackageName();
        if (!target.equals(type.getPackageName())) {
          imports.putIfAbsent(
              new Import(type.getPackageName(), target), dependency.getDescription());
        }
      }
    }
    return imports;
  }

  private static Stream<String> importsThat(Predicate<Import> rule) {
    return IMPORTS.entrySet().stream()
        .filter(entry -> rule.test(entry.getKey()))
        .map(Map.Entry::getValue);
  }

  /// Without classes, all other tests would pass.
  @Test
  void classesAreRead() {
    assertThat(OURS.contain("sampo.raft.Entry")).isTrue();
    assertThat(ROLES).containsAll(OURS.get("actors.Role").getAllSubclasses());
    assertThat(ROLES.contain("actors.Leader")).isTrue();
    assertThat(IMPORTS).containsKey(new Import("actors", "sampo.raft"));
  }

  @Test
  void everyPackageIsInOneLayer() {
    var packages =
        OURS.stream()
            .filter(type -> !type.getSimpleName().equals("package-info"))
            .map(JavaClass::getPackageName)
            .collect(Collectors.toSet());
    assertThat(LAYERS.stream().flatMap(List::stream)).containsExactlyInAnyOrderElementsOf(packages);
  }

  @Test
  void noPackageHasMoreThan45Files() throws IOException {
    for (Path root : Modules.MAIN_SOURCES) {
      try (var files = Files.walk(root)) {
        var counts =
            files
                .filter(Files::isRegularFile)
                .collect(Collectors.groupingBy(Path::getParent, Collectors.counting()));
        assertThat(counts)
            .isNotEmpty()
            .allSatisfy((name, count) -> assertThat(count).as("%s", name).isLessThanOrEqualTo(45));
      }
    }
  }

  /// This rule also excludes circles of imports.
  @Test
  void packagesImportOnlyFromLayersBelow() {
    var layers = new HashMap<String, Integer>();
    IntStream.range(0, LAYERS.size()).forEach(i -> LAYERS.get(i).forEach(p -> layers.put(p, i)));
    assertThat(
            importsThat(
                i ->
                    layers.containsKey(i.from())
                        && layers.containsKey(i.to())
                        && layers.get(i.to()) <= layers.get(i.from())))
        .isEmpty();
  }

  @Test
  void privatePackagesAreImportedOnlyByTheirOwners() {
    PRIVATE.forEach(
        (name, owners) ->
            assertThat(
                    importsThat(
                        i ->
                            PackageMatchers.of(name).test(i.to())
                                && !PackageMatchers.of(owners).test(i.from())))
                .isEmpty());
  }

  @Test
  void onlySomePackagesUsePekko() {
    assertThat(
            importsThat(
                i ->
                    i.to().startsWith("org.apache.pekko")
                        && !PackageMatchers.of(WITH_PEKKO).test(i.from())))
        .isEmpty();
  }

  @Test
  void onlySomePackagesUseGrpc() {
    assertThat(
            importsThat(
                i -> i.to().startsWith("io.grpc") && !PackageMatchers.of(WITH_GRPC).test(i.from())))
        .isEmpty();
  }

  /// Members change while a process runs. Other code asks `PeerAddresses`, the Raft status or the
  /// `MemberTable` at each use.
  @Test
  void onlyTheStartupReadsTheMembersOfTheFlags() {
    noClasses()
        .that()
        .resideOutsideOfPackages("sampo.config..", "sampo.node.startup")
        .and()
        .haveNameNotMatching(
            ".*\\.(DirectoryOwner|RestoredMembers|MovedPeers|SnapshotCommand\\$.*)")
        .should()
        .accessTargetWhere(
            target(fullNameMatching(".*\\.InitialCluster\\.(members|namesById|urls)\\(.*")))
        .check(OURS);
  }

  @Test
  void rolesUseNoConcurrency() {
    noClasses()
        .should()
        .dependOnClassesThat(
            resideInAPackage("java.util.concurrent..")
                .and(not(equivalentTo(TimeUnit.class)))
                .or(resideInAPackage("scala.concurrent..")))
        .check(ROLES);
  }

  @Test
  void rolesReceiveTimeAndRandomnessFromOutside() {
    noClasses()
        .should()
        .dependOnClassesThat(
            resideInAPackage("java.util.random..")
                .or(nameMatching("java\\.util\\.(Splittable)?Random"))
                .or(nameMatching("java\\.security\\.SecureRandom"))
                .or(nameMatching("java\\.time\\.(Clock|InstantSource)")))
        .orShould()
        .accessTargetWhere(target(fullNameMatching(WORLD_CALLS)))
        .check(ROLES);
  }

  @Test
  void rolesDoNotLog() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("org.slf4j..", "java.util.logging..")
        .orShould()
        .accessTargetWhere(
            target(fullNameMatching(".*\\.(getLog\\(\\)|System\\.(out|err|getLogger.*))")))
        .check(ROLES);
  }

  @Test
  void rolesNeitherAskNorUseTheActorSystem() {
    noClasses()
        .should()
        .accessTargetWhere(
            target(owner(assignableTo("org.apache.pekko.actor.typed.javadsl.ActorContext")))
                .and(target(nameMatching("ask.*|pipeToSelf|getSystem|getExecutionContext"))))
        .orShould()
        .dependOnClassesThat()
        .haveSimpleName("AskPattern")
        .check(ROLES);
  }
}
