package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import build.Modules;
import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import io.grpc.Channel;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.AgeKey;
import process.fixture.Backups;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Processes;
import process.fixture.Program;
import process.fixture.ReleasedJar;
import sampo.cli.Commands;
import sampo.client.SampoClient;
import sampo.datadir.StoredAges;
import sampo.etcd.authpb.Permission;
import sampo.etcd.authpb.UserAddOptions;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.MemberAddRequest;
import sampo.etcd.etcdserverpb.MemberRemoveRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Writes the files of a release that [ReleasedDataTest] opens. It runs by hand, once for each
/// release, in a checkout of that release; [compatibility] has the commands.
final class KeepRelease {

  /// The URL of the members in the files. Nobody connects to it.
  static final String PEER_URL = "http://127.0.0.1:2380";

  /// The file in the archive of the backup.
  static final String BACKUP = "backup.db";

  private static final int KILLED_AFTER = 300;
  private static final int YEARS = 1_000_000_000;

  private final Archive archive = new Archive(Archive.RELEASES.resolve(release()));
  private final List<Member> members = new ArrayList<>();
  private Path folder = Path.of("");

  private static String release() {
    return System.getProperty("release");
  }

  /// Names, commands and clients are those of this checkout, and not of the members' jar.
  @BeforeAll
  static void requireTheSourcesOfTheRelease() {
    String commit = ReleasedJar.values()[Integer.parseInt(release()) - 1].commit();
    var diff = List.of("git", "diff", "--name-only", "--exit-code", commit, "--", ":!src/test");
    var changed = Processes.run(Map.of(), "", diff);
    assertThat(changed.exitCode())
        .as("see compatibility/package-info.java: this is no checkout of %s: %s", commit, changed)
        .isZero();
  }

  @BeforeEach
  void createFolders() throws IOException {
    folder = Folders.create("KeepRelease-");
    Files.createDirectories(archive.folder());
  }

  @AfterEach
  void close() {
    members.forEach(Member::close);
    Folders.delete(folder);
  }

  /// A member that is a cluster of its own. Its passwords are cheap to check.
  private Member alone(String name, String... more) {
    var flags = flags("m1", name).with("--bcrypt-cost=4").with(more);
    return start(
        flags.inCluster("m1=" + PEER_URL).with("--initial-advertise-peer-urls=" + PEER_URL));
  }

  private MemberFlags flags(String member, String name) {
    return new MemberFlags(member, folder.resolve(name), Ports.free(), Ports.free(), "", List.of());
  }

  private Member start(MemberFlags flags) {
    var member = new Member(Program.SAMPO, flags, folder.resolve(members.size() + ".log"));
    members.add(member);
    member.start();
    return member;
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static PutRequest put(String key, String value, long lease) {
    return PutRequest.newBuilder()
        .setKey(bytes(key))
        .setValue(bytes(value))
        .setLease(lease)
        .build();
  }

  private static DeleteRangeRequest delete(String key) {
    return DeleteRangeRequest.newBuilder().setKey(bytes(key)).build();
  }

  @Test
  void keepThePublicClasses() {
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var kept =
        Processes.run(
            Map.of(),
            "",
            List.of(
                java,
                "-cp",
                System.getProperty("java.class.path"),
                "ops/build/PublicClasses.java",
                "--keep",
                release(),
                System.getProperty("process.classpath")));
    assertThat(kept.exitCode()).as("%s", kept).isZero();
  }

  @Test
  void keepTheNames() throws IOException {
    archive.describe("names", List.copyOf(Names.ofThisBuild()));
  }

  @Test
  void keepTheSettings() throws IOException {
    try (var jar = FileSystems.newFileSystem(Path.of(System.getProperty("process.classpath")))) {
      var settings = Files.readString(jar.getPath("application.conf"));
      Files.writeString(archive.folder().resolve("application.conf"), settings);
    }
  }

  @Test
  void keepTheOutputsOfCommands() throws Exception {
    var member = alone("outputs");
    member.awaitServing();
    archive.describe("outputs", Outputs.of(words -> command(member, words)));
  }

  /// Commands run in this JVM, which has the classes of the release too.
  private static Commands.Output command(Member member, List<String> words) throws Exception {
    var all = new ArrayList<>(words);
    all.addAll(List.of("--dial-timeout=60s", "--command-timeout=60s"));
    return KeptHistory.run(member.endpoint(), all);
  }

  @Test
  void keepTheFolderAndTheBackupOfAMember() throws IOException {
    var member = alone("folder");
    member.awaitServing();
    writeKeys(member);
    // A start moves the rows from LevelDB's log into a table.
    member.terminate();
    member.awaitExit();
    member.start();
    member.awaitServing();
    changeKeys(member);
    addUsers(member);
    var learner =
        MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:1").setIsLearner(true);
    var added = member.cluster().memberAdd(learner.build()).getMember();
    var saved = Files.createDirectories(folder.resolve("saved")).resolve(BACKUP);
    Backups.save(member, saved);
    archive.pack("backup", saved.getParent());
    var alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setMemberID(added.getID())
            .setAlarm(AlarmType.NOSPACE);
    var raised = MaintenanceGrpc.newBlockingStub(member.channel()).alarm(alarm.build());
    assertThat(raised.getAlarmsCount()).isEqualTo(1);
    enableAuth(member.channel());
    archive.describe("folder", Contents.of(member.channel()));
    member.terminate();
    member.awaitExit();
    archive.pack("folder", member.flags().dataDir());
    describeBackup(saved);
  }

  /// The release itself says what it finds in its backup.
  private void describeBackup(Path saved) throws IOException {
    List<String> restore = Program.client();
    restore.addAll(
        List.of(
            "snapshot",
            "restore",
            saved.toString(),
            "--bump-revision=0",
            "--data-dir=" + folder.resolve("restored")));
    var restored = Processes.run(Map.of(), "", restore);
    assertThat(restored.exitCode()).as("%s", restored).isZero();
    var member = alone("restored");
    member.awaitServing();
    enableAuth(member.channel());
    archive.describe("backup", Contents.of(member.channel()));
  }

  /// Lets the member want tokens, so that its passwords can be tried.
  static void enableAuth(Channel member) {
    var enabled =
        AuthGrpc.newBlockingStub(member).authEnable(AuthEnableRequest.getDefaultInstance());
    assertThat(enabled.hasHeader()).isTrue();
  }

  private static void writeKeys(Member member) {
    var kv = KVGrpc.newBlockingStub(member.channel());
    var leases = LeaseGrpc.newBlockingStub(member.channel());
    for (long lease = 1; lease <= 3; lease++) {
      var unused =
          leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(YEARS).build());
    }
    var large = new byte[1 << 20];
    new Random(1).nextBytes(large);
    for (int i = 4096; i < large.length; i++) {
      large[i] = large[i - 4096]; // so that the files are small
    }
    Stream.of(
            put("app/a", "1", 0),
            put("app/a", "2", 0),
            put("app/b", "1", 1),
            put("app/gone", "compacted", 0),
            put("лес/é", "", 2),
            put("of a revoked lease", "1", 3),
            PutRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[] {0, -1, 10}))
                .setValue(ByteString.copyFrom(new byte[] {-1, 0}))
                .build(),
            PutRequest.newBuilder()
                .setKey(bytes("large"))
                .setValue(ByteString.copyFrom(large))
                .build())
        .forEach(put -> assertThat(kv.put(put).hasHeader()).isTrue());
    long revision = kv.deleteRange(delete("app/gone")).getHeader().getRevision();
    var compaction = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true);
    assertThat(kv.compact(compaction.build()).hasHeader()).isTrue();
  }

  private static void changeKeys(Member member) {
    var kv = KVGrpc.newBlockingStub(member.channel());
    var leases = LeaseGrpc.newBlockingStub(member.channel());
    var revoked = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(3).build());
    assertThat(revoked.hasHeader()).isTrue();
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("app/a", "3", 1)))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("app/c", "1", 0)))
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete("app/b")));
    assertThat(kv.txn(txn.build()).getSucceeded()).isTrue();
    assertThat(kv.put(put("app/b", "created again", 0)).hasHeader()).isTrue();
    assertThat(kv.deleteRange(delete("app/c")).getDeleted()).isEqualTo(1);
  }

  /// `root` may do everything, `ann` reads the keys of the application, `cert` has no password.
  private static void addUsers(Member member) {
    var auth = AuthGrpc.newBlockingStub(member.channel());
    var right =
        Permission.newBuilder()
            .setPermType(Permission.Type.READ)
            .setKey(bytes("app/"))
            .setRangeEnd(bytes("app0"));
    for (String role : List.of("root", "reader")) {
      var unused = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
    }
    var granted =
        auth.roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder().setName("reader").setPerm(right).build());
    assertThat(granted.hasHeader()).isTrue();
    Map.of("root", "root", "ann", "reader", "cert", "reader")
        .forEach((name, role) -> {
          var user = AuthUserAddRequest.newBuilder().setName(name);
          if (name.equals("cert")) {
            user.setOptions(UserAddOptions.newBuilder().setNoPassword(true));
          } else {
            user.setPassword(Contents.PASSWORD);
          }
          assertThat(auth.userAdd(user.build()).hasHeader()).isTrue();
          var grant = AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role);
          assertThat(auth.userGrantRole(grant.build()).hasHeader()).isTrue();
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"archive", "encrypted-archive", KeptHistory.TIMELINES})
  void keepAMemberWithItsContinuousArchive(String name) throws Exception {
    var kept = new KeptHistory(Files.createDirectories(folder.resolve(name)));
    if (name.startsWith("encrypted")) {
      Files.writeString(kept.recipient(), AgeKey.generate(kept.identity()).recipient());
    }
    var member = alone(name + "/m1", kept.flags());
    member.awaitServing();
    awaitArchived(member, kept, 1);
    writeKeys(member);
    addUsers(member);
    Instant time = Instant.now().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
    Files.writeString(kept.time(), time.toString());
    Awaitility.await().until(() -> Instant.now().isAfter(time.plusMillis(1)));
    if (name.equals(KeptHistory.TIMELINES)) {
      beginSecondTimeline(member, kept);
    }
    changeKeys(member);
    succeed(member, List.of("user", "add", KeptHistory.ADMIN));
    succeed(member, List.of("user", "grant-role", "admin", "root"));
    enableAuth(member.channel());
    succeed(member, kept.expand(List.of("put", "app/d", "of a user", "ROOT")));
    awaitArchived(member, kept, KeptHistory.LAST_REVISION);
    member.terminate();
    member.awaitExit();
    archive.pack(name, kept.directory());

    var reader = alone(name + "/m1");
    var _ = awaitContents(reader);
    archive.describe(name + "-outputs", kept.outputs(words -> succeed(reader, words)));
    succeed(reader, kept.restore(folder.resolve("newest")));
    archive.describe(name, awaitContents(alone("newest")));
    succeed(reader, kept.restore(folder.resolve("then"), "--to", "TIME"));
    archive.describe(name + "-at-time", awaitContents(alone("then")));
    if (name.equals(KeptHistory.TIMELINES)) {
      succeed(reader, kept.restore(folder.resolve("parent"), "--timeline", "PARENT"));
      archive.describe(name + "-parent", awaitContents(alone("parent")));
    }
  }

  /// Restores the member to the kept time, after a write that only the first timeline then has.
  private static void beginSecondTimeline(Member member, KeptHistory kept) throws Exception {
    var _ = member.kv(Member.TIMEOUT).put(put("app/a", "only in the parent", 0));
    awaitArchived(member, kept, KeptHistory.REVISION_AT_TIME + 1);
    member.terminate();
    member.awaitExit();
    Folders.delete(member.flags().dataDir());
    succeed(member, kept.restore(member.flags().dataDir(), "--to", "TIME"));
    var status = kept.expand(List.of("snapshot", "status", "SAVED"));
    Files.writeString(
        kept.parent(), KeptHistory.timelines(succeed(member, status).out()).getFirst());
    member.start();
    member.awaitServing();
    // The later changes are to be in segments, and not in the first backup.
    Awaitility.await()
        .until(() -> KeptHistory.timelines(command(member, status).out()).size() == 2);
  }

  private static Commands.Output succeed(Member member, List<String> words) throws Exception {
    var output = command(member, words);
    assertThat(output.exitCode()).as("%s: %s", words, output).isZero();
    return output;
  }

  private static void awaitArchived(Member member, KeptHistory kept, long revision)
      throws IOException {
    var status = kept.expand(List.of("snapshot", "status", "SAVED"));
    Awaitility.await()
        .atMost(Member.TIMEOUT)
        .ignoreException(AssertionError.class) // before the first backup
        .until(() -> command(member, status).out().contains("(revision " + revision + ")"));
  }

  /// [Member#awaitServing] does not log in.
  private static List<String> awaitContents(Member member) {
    return Awaitility.await()
        .atMost(Member.TIMEOUT)
        .ignoreExceptions()
        .until(() -> Contents.of(member.channel()), lines -> lines.getLast().contains(" m1 at "));
  }

  /// Each write waits until the file has it, so that the revisions have different ages.
  @Test
  void keepTheAgesOfRevisions() throws IOException {
    var member = alone("ages", "--auto-compaction-retention=30s");
    member.awaitServing();
    Path data = member.flags().dataDir();
    for (int i = 0; i < 3; i++) {
      long revision = member.kv(Member.TIMEOUT).put(put("a", "", 0)).getHeader().getRevision();
      Awaitility.await()
          .until(() -> new StoredAges(data.resolve("member")).read().endsWith(revision + "\n"));
    }
    member.terminate();
    member.awaitExit();
    archive.pack("ages", data);
    archive.describe("ages", Contents.expiries(data));
  }

  @Test
  void keepALocationWithATimelineThatIsGivenUp() throws Exception {
    var kept = new KeptRival(folder.resolve(KeptRival.NAME));
    for (String name : List.of("trial", KeptRival.NAME + "/m1")) {
      var member = alone(name, kept.flag(), "--initial-cluster-token=" + name);
      member.awaitServing();
      succeed(member, List.of("put", "cluster", name));
      var saved = Commands.output(member.endpoint(), List.of("snapshot", "now", "--make-current"));
      assertThat(saved.exitCode()).as("%s", saved).isZero();
      member.terminate();
      member.awaitExit();
    }
    archive.pack(KeptRival.NAME, kept.directory());
    archive.describe(KeptRival.NAME + "-marks", kept.marks());
    var member = alone(KeptRival.NAME + "/m1", kept.flag());
    member.awaitServing();
    archive.describe(KeptRival.NAME + "-outputs", kept.outputs(member.endpoint()));
  }

  @Test
  void keepAnInstallationOfInit() throws Exception {
    String name = KeptInstallation.NAME;
    var kept = new KeptInstallation(Files.createDirectories(folder.resolve(name)));
    kept.create();
    var member = kept.member(kept.lasting(), folder);
    members.add(member);
    Path admin = kept.lasting().resolve("admin");
    // Each startup begins a term.
    KeptInstallation.start(member, kept.lasting());
    member.terminate();
    member.awaitExit();
    KeptInstallation.start(member, kept.lasting());
    for (String command :
        List.of(
            "role add shop",
            "role grant-permission shop readwrite shop/ --prefix",
            "user add shop --no-password",
            "user grant-role shop shop",
            "put shop/a kept",
            "snapshot now")) {
      var _ = KeptInstallation.run(member, admin, command);
    }
    member.terminate();
    member.awaitExit();
    kept.removeOwnPath();
    archive.pack(name, kept.directory());
    archive.describe(name + "-terms", kept.termMarks());
    archive.describe(name + "-members", kept.members());
    archive.describe(name + "-outputs", KeptInstallation.outputs(folder.resolve("cluster")));
  }

  /// The jar of the release lacks Pekko Persistence, which therefore follows it on the class path.
  /// Pekko Discovery is left out, because its version is another one than that of Pekko.
  @Test
  void keepTheValuesOfTheDurableStateStore() throws IOException {
    var member = alone("states");
    member.awaitServing();
    var words = Program.SAMPO.application(DurableStates.class);
    int path = words.indexOf("-cp") + 1;
    var libraries =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> Modules.isLibrary(entry) && !entry.contains("pekko-discovery"));
    words.set(
        path,
        String.join(
            File.pathSeparator, Stream.concat(Stream.of(words.get(path)), libraries).toList()));
    words.add(String.valueOf(member.flags().clientPort()));
    words.add(archive.folder().resolve("states.txt").toString());
    var written = Processes.run(Map.of(), "", words);
    assertThat(written.exitCode()).as("%s", written).isZero();
    member.terminate();
    member.awaitExit();
    archive.pack("states", member.flags().dataDir());
  }

  /// The description has the peer URL, and the writes that the member has acknowledged. The client
  /// numbers its writes, so that the files have these numbers too.
  @Test
  void keepTheFolderOfAMemberThatWasKilled() throws IOException {
    var flags = flags("m1", "killed");
    var member = start(flags.inCluster("m1=" + flags.peerUrl()));
    member.awaitServing();
    var acknowledged = new ConcurrentSkipListMap<String, Long>();
    var config =
        ConfigFactory.parseString("pekko.remote.artery.canonical.hostname = 127.0.0.1")
            .withFallback(ConfigFactory.parseString("sampo.client.timeout = 90 s"))
            .withFallback(SampoClient.config());
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "writer", config);
    try (var client = SampoClient.create(system, "127.0.0.1:" + member.flags().peerPort())) {
      for (int i = 0; i < 2 * KILLED_AFTER; i++) {
        var key = "key-%04d".formatted(i);
        var unused =
            client
                .put(key, "value of " + key)
                .thenAccept(done -> acknowledged.put(key, done.getHeader().getRevision()));
      }
      Awaitility.await().atMost(Member.TIMEOUT).until(() -> acknowledged.size() >= KILLED_AFTER);
      member.kill();
    } finally {
      system.terminate();
    }
    archive.pack("killed", member.flags().dataDir());
    var lines = new ArrayList<>(List.of(flags.peerUrl()));
    acknowledged.forEach((key, revision) -> lines.add(key + " " + revision));
    archive.describe("killed", lines);
  }

  @Test
  void keepTheFolderOfAMemberThatWasRemoved() throws IOException {
    var flags = Stream.of("m1", "m2").map(name -> flags(name, name)).toList();
    var all = "m1=%s,m2=%s".formatted(flags.getFirst().peerUrl(), flags.getLast().peerUrl());
    var both = flags.stream().map(each -> start(each.inCluster(all))).toList();
    both.forEach(Member::awaitServing);
    var removed = both.getLast();
    long id = removed.status().getHeader().getMemberId();
    var unused =
        both.getFirst().cluster().memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
    removed.awaitExit();
    archive.pack("removed", removed.flags().dataDir());
  }
}
