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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Packages import in one direction, from the command line down to the values. A Raft role only
/// sends messages, sets timers and returns the next behavior, so that a test can run it step by
/// step.
final class ImportRulesTest {

  /// The top-level packages, a layer in each line. One imports only from the lines below its own,
  /// with all its subpackages. Names are below `sampo`, except for `sampo` and `actors`.
  private static final Layers TOP_LEVEL =
      Layers.of(
          """
          cluster junit spring
          cli
          sampo pekko tools
          node client
          health autobackup coordination
          components
          datadir
          startup peerport
          api wire
          service
          actors monitoring
          remedy
          config
          backup
          state
          memory raft
          history net remoting storage tls
          etcd fairness util
          """);

  /// The layers within the top-level packages that have subpackages.
  private static final Layers SUBPACKAGES =
      Layers.of(
          """
          cli
          cli.admin cli.diagnose cli.server cli.transfer
          cli.kv cli.move
          cli.syntax
          cli.connect
          cli.output
          cli.process
          cli.text

          pekko.ask pekko.journal pekko.state
          pekko.plugin
          pekko
          pekko.node

          tools.bench tools.copy tools.init tools.probe tools.proxy
          tools.client
          tools.verify.leases
          tools.verify.watches
          tools.verify

          node
          node.observe node.tasks

          client
          client.recipes
          client.requests
          client.transport

          api.dashboard api.gateway api.grpc
          api.grpc.port
          api.grpc.call api.http api.pekko
          api
          api.ask

          service.locks service.space
          service
          service.request

          actors
          actors.exchange actors.snapshot
          actors.peers actors.runtime

          monitoring.metrics
          monitoring.insight
          monitoring.audit

          config.flags
          config

          backup.past
          backup.archive
          backup.file
          backup.undo
          backup.destination
          backup.bolt

          state.apply
          state.integrity state.lease state.watch
          state.mvcc state.auth
          state.mvcc.read
          state.mvcc.index

          raft.journal
          raft.impairment
          raft.proposal
          raft

          util util.text util.threads
          util.time
          """);

  /// @param lines the number of each package's line
  private record Layers(Map<String, Integer> lines) {

    static Layers of(String text) {
      var lines = new HashMap<String, Integer>();
      for (String line : text.lines().filter(one -> !one.isEmpty()).toList()) {
        int number = lines.size();
        for (String name : line.split(" ", -1)) {
          lines.put(name.matches("sampo|actors.*") ? name : "sampo." + name, number);
        }
      }
      return new Layers(lines);
    }

    boolean forbids(String from, String to) {
      return !from.equals(to)
          && lines.containsKey(from)
          && lines.containsKey(to)
          && lines.get(to) <= lines.get(from);
    }
  }

  private static String topLevel(String name) {
    return name.replaceFirst("^(actors|sampo\\.\\w+)\\..*", "$1");
  }

  /// The messages of etcd's API and of the log. They are in no layer of [#SUBPACKAGES].
  private static final List<String> GENERATED =
      List.of(
          "sampo.api.ask.wire",
          "sampo.etcd.authpb",
          "sampo.etcd.etcdserverpb",
          "sampo.etcd.mvccpb",
          "sampo.etcd.v3electionpb",
          "sampo.etcd.v3lockpb",
          "sampo.history.wire",
          "sampo.monitoring.insight.wire",
          "sampo.raft.proposal.wire");

  /// The packages that start a member and look after it.
  private static final String OF_MEMBERS =
      "sampo.[node|health|autobackup|components|datadir|startup]..";

  /// Packages with public types that only some packages may import.
  private static final Map<String, List<String>> PRIVATE =
      Map.of(
          "sampo.state.mvcc.index",
          List.of("sampo.state.mvcc", "sampo.state.mvcc.read"),
          "sampo.client.[transport|requests|recipes]",
          List.of("sampo.client.."),
          OF_MEMBERS,
          List.of("sampo", "sampo.cli..", OF_MEMBERS),
          "sampo.service.request",
          List.of(
              "sampo.service..",
              "sampo.api..",
              "sampo.node..",
              "sampo.junit",
              "sampo.autobackup",
              "sampo.components",
              "sampo.health",
              "sampo.peerport"),
          "sampo.tools.bench",
          List.of("sampo.cli.."),
          "sampo.tools.client",
          List.of("sampo.cli..", "sampo.tools.."),
          "sampo.tools.copy",
          List.of("sampo.cli.."),
          "sampo.tools.init",
          List.of("sampo.cli.."),
          "sampo.tools.probe",
          List.of("sampo.cli.."),
          "sampo.tools.proxy",
          List.of("sampo.cli.."));

  private static final String[] WITH_PEKKO = {
    "actors..",
    "sampo",
    "sampo.api.ask",
    "sampo.api.pekko",
    "sampo.client..",
    "sampo.cluster",
    "sampo.components",
    "sampo.junit",
    "sampo.node..",
    "sampo.health",
    "sampo.peerport",
    "sampo.pekko..",
    "sampo.remoting..",
    "sampo.wire"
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
        .withImportOption(file -> !file.contains(Source.ANCHOR))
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
    var byTop = packages.stream().collect(Collectors.groupingBy(ImportRulesTest::topLevel));
    assertThat(TOP_LEVEL.lines().keySet()).containsExactlyInAnyOrderElementsOf(byTop.keySet());
    assertThat(SUBPACKAGES.lines().keySet())
        .containsExactlyInAnyOrderElementsOf(
            byTop.values().stream().filter(all -> all.size() > 1).flatMap(List::stream).toList());
  }

  /// This rule and the next also exclude cycles of imports.
  @Test
  void topLevelPackagesImportOnlyFromLayersBelow() {
    assertThat(importsThat(i -> TOP_LEVEL.forbids(topLevel(i.from()), topLevel(i.to())))).isEmpty();
  }

  @Test
  void subpackagesImportOnlyFromLayersBelow() {
    assertThat(
            importsThat(i ->
                topLevel(i.from()).equals(topLevel(i.to()))
                    && SUBPACKAGES.forbids(i.from(), i.to())))
        .isEmpty();
  }

  @Test
  void theRuleFindsAnImportFromAboveOrFromTheSameLayer() {
    assertThat(TOP_LEVEL.forbids(topLevel("sampo.state.mvcc"), topLevel("sampo.backup.bolt")))
        .isTrue();
    assertThat(TOP_LEVEL.forbids(topLevel("actors.peers"), topLevel("sampo.monitoring"))).isTrue();
    assertThat(TOP_LEVEL.forbids("sampo.backup", "sampo.state")).isFalse();
  }

  @Test
  void privatePackagesAreImportedOnlyByTheirOwners() {
    PRIVATE.forEach((name, owners) ->
        assertThat(
                importsThat(i ->
                    PackageMatchers.of(name).test(i.to())
                        && !PackageMatchers.of(owners).test(i.from())))
            .isEmpty());
  }

  @Test
  void onlySomePackagesUsePekko() {
    assertThat(
            importsThat(i ->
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
        .resideOutsideOfPackages("sampo.config..", "sampo.startup", "sampo.cli.move")
        .and()
        .haveNameNotMatching(
            ".*\\.(ContainerNotice|DirectoryOwner|LostAdmin|RestoredMembers|MovedPeers"
                + "|SnapshotCommand\\$.*)")
        .should()
        .accessTargetWhere(
            target(fullNameMatching(".*\\.InitialCluster\\.(members|namesById|urls)\\(.*")))
        .check(OURS);
  }

  /// These methods say no if the disk fails. `Directories` has look-ups that fail instead.
  @Test
  void theDataDirectoryNeverTakesAFailedLookUpForAnAbsentFile() {
    noClasses()
        .that()
        .resideInAnyPackage("sampo.storage", "sampo.datadir", "sampo.raft.journal")
        .should()
        .accessTargetWhere(
            target(
                fullNameMatching(
                    "java\\.(nio\\.file\\.Files|io\\.File)"
                        + "\\.(exists|notExists|isDirectory|isRegularFile|isFile)\\(.*")))
        .check(OURS);
  }

  /// `SelfSigned` is in the client, which does not have that class.
  @Test
  void onlyDirectoriesRenamesAtomicallyAndCreatesWithPermissions() {
    noClasses()
        .that()
        .haveNameNotMatching("sampo\\.(storage\\.Directories|tls\\.SelfSigned)")
        .should()
        .accessTargetWhere(
            target(
                fullNameMatching(
                    ".*\\.(StandardCopyOption\\.ATOMIC_MOVE|File\\.renameTo\\(.*"
                        + "|PosixFilePermissions\\.asFileAttribute\\(.*)")))
        .check(OURS);
  }

  /// Windows cannot open a directory as a channel. The other classes named here sync regular files.
  @Test
  void onlyDirectoriesSyncsADirectory() {
    noClasses()
        .that()
        .haveNameNotMatching(
            ".*\\.(Directories|CheckedText|DirectoryDestination\\$PartFile|DiskProbe"
                + "|IndexCheckpoint|ManifestGuard|NeededFiles|SnapshotSave|UnsyncedLogs)")
        .should()
        .accessTargetWhere(target(fullNameMatching(".*FileChannel\\.force\\(.*")))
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
