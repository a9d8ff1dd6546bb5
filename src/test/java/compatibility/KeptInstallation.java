package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Program;
import sampo.autobackup.MemberRecords;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.cli.Commands;
import sampo.config.ApplicationConf;
import sampo.config.flags.Configuration;
import sampo.config.flags.Flags;
import sampo.datadir.StoreFiles;
import sampo.datadir.StoredMembers;
import sampo.fixture.Defaults;
import sampo.state.mvcc.Store;
import sampo.tls.CertifiedKey;
import sampo.tools.init.ClusterDirectory;
import sampo.tools.init.InitRequest;
import sampo.tools.init.Machine;

/// The files of `sampo init` for a cluster of one, with the data and the backups of its member.
/// [KeepRelease] writes them with a release, and [ReleasedInstallationTest] uses them.
///
/// The files of `init` exist twice, with the same keys, so that no test depends on the date: the
/// certificates in [#expired] and their CA have ended by 2011, and those in [#lasting] are valid
/// from 2001 for centuries.
record KeptInstallation(Path directory) {

  static final String NAME = "installation";

  private static final Instant CREATED = Instant.parse("2001-01-01T00:00:00Z");
  private static final Duration CENTURIES = Duration.ofDays(200_000);
  private static final String BACKUPS = "/mnt/backups";

  private static final String COMMANDS =
      """
      init m1=10.0.0.1 m2=10.0.0.2 m3=10.0.0.3 --backups /mnt/backups --client shop
      init
      init m4=10.0.0.4 --password-client gateway
      init --renew
      init --change-ca trust
      init --change-ca switch
      init --change-ca drop
      """;

  Path expired() {
    return directory.resolve("expired");
  }

  Path lasting() {
    return directory.resolve("lasting");
  }

  Path data() {
    return directory.resolve("data");
  }

  Path backups() {
    return directory.resolve("backups");
  }

  /// Runs the code of `sampo init` with dates that its flags do not allow.
  void create() throws IOException, GeneralSecurityException {
    var _ = ClusterDirectory.update(request(expired(), false, Duration.ofDays(730)), CREATED);
    try (Stream<Path> all = Files.walk(expired())) {
      for (Path each : all.toList()) {
        Files.copy(each, lasting().resolve(expired().relativize(each)));
      }
    }
    Path admin = lasting().resolve("admin");
    var settings = Configuration.parse("--config-file=" + lasting().resolve("m1/sampo.yml"));
    var ca =
        CertifiedKey.root(
            settings.settings().initialCluster().token(),
            CertifiedKey.read(admin.resolve("ca.pem"), admin.resolve("ca-key.pem")),
            CREATED,
            CREATED.plus(CENTURIES));
    Files.writeString(admin.resolve("ca.pem"), ca.certificates());
    Files.writeString(admin.resolve("client-ca.pem"), ca.certificate());
    var _ = ClusterDirectory.update(request(lasting(), true, CENTURIES), CREATED);
  }

  /// Removes the directory from the files `env`, which would tell of the machine that wrote them.
  void removeOwnPath() throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path env : all.filter(file -> file.endsWith("env")).toList()) {
        Files.writeString(env, Files.readString(env).replace(directory.toString(), "/" + NAME));
      }
    }
  }

  private static InitRequest request(Path files, boolean renews, Duration validity) {
    return new InitRequest(
        files,
        Machine.parse("m1=127.0.0.1"),
        "kept",
        BACKUPS,
        Map.of("AWS_REGION", "a region"),
        List.of("shop"),
        List.of("gateway"),
        renews,
        validity,
        null,
        null,
        null,
        null);
  }

  /// The member, which has not started. Its settings differ from those of `init` only in the paths
  /// and in the addresses at which it listens.
  ///
  /// @param files [#expired] or [#lasting]
  /// @param scratch a directory for those settings and for the log
  Member member(Path files, Path scratch) throws IOException {
    var flags = MemberFlags.alone(directory, "data");
    String settings =
        Files.readString(files.resolve("m1/sampo.yml"))
            .replace("/etc/sampo", files.resolve("m1").toString())
            .replace("/var/lib/sampo/data", data().toString())
            .replace(BACKUPS, backups().toString())
            .replace("0.0.0.0:2379", flags.endpoint())
            .replace("0.0.0.0:2380", "127.0.0.1:" + flags.peerPort())
            .replace("0.0.0.0:2381", "127.0.0.1:" + Ports.free());
    Path file = Files.writeString(scratch.resolve("sampo.yml"), settings);
    return new Member(
        Program.SAMPO, flags.with("--config-file=" + file), scratch.resolve("installed.log"));
  }

  /// Starts a member, and waits until it has enabled authentication.
  static void start(Member member, Path files) {
    member.start();
    Awaitility.await()
        .failFast(() -> assertThat(member.isRunning()).as(member.lastLogLines()).isTrue())
        .until(member::hasBeenReady);
    Awaitility.await()
        .untilAsserted(
            () -> assertThat(run(member, files.resolve("admin"), "auth status")).contains("true"));
  }

  /// The output of a command that must succeed.
  ///
  /// @param client the directory with the certificate of the command
  static String run(Member member, Path client, String command) throws Exception {
    var words = new ArrayList<>(List.of(command.split(" ")));
    Stream.of("cacert=%s/ca.pem", "cert=%s/cert.pem", "key=%s/key.pem")
        .forEach(flag -> words.add("--" + flag.formatted(client)));
    var output = Commands.output("https://" + member.endpoint(), words);
    assertThat(output.exitCode()).as("%s; %s", command, member.lastLogLines()).isZero();
    return output.out();
  }

  /// The marks of terms in the store of the stopped member.
  List<String> termMarks() {
    try (var backend = new StoreFiles(store()).open(ApplicationConf.load())) {
      return Store.open(backend, Defaults.storeLimits()).termMarks().all().stream()
          .map(mark ->
              "term %d begins at %d, after term %d, with the id %x"
                  .formatted(mark.term(), mark.index(), mark.previousTerm(), mark.id()))
          .toList();
    }
  }

  private Path store() {
    return data().resolve("member/store");
  }

  /// The members according to the backups, and to the file `members`. It deletes the store, which
  /// would stand in for that file.
  List<String> members() throws IOException {
    var lines = new ArrayList<String>();
    try (var location = Location.parse(backups().toString()).open(Encryption.NONE)) {
      for (var each : MemberRecords.list(location).newest()) {
        lines.add(
            "backups: cluster %x with the token %x at %s, revision %d, time %d"
                .formatted(
                    each.clusterId(),
                    each.token(),
                    each.addresses(),
                    each.revision(),
                    each.millis()));
      }
    }
    Folders.delete(store());
    var stored =
        Objects.requireNonNull(
            StoredMembers.find(Flags.parse("--data-dir=" + data())), "no file names the members");
    assertThat(stored.members().contains(stored.self())).isTrue();
    lines.add(
        "data: member %x of cluster %x is %s, with the flag %s, reached at %s"
            .formatted(
                stored.self().value(),
                stored.clusterId(),
                stored.name(),
                stored.usedFlag(),
                stored.reachedAt()));
    return lines;
  }

  /// The output of `sampo init` for another cluster, without dates and warnings.
  ///
  /// @param files a directory that does not exist
  static List<String> outputs(Path files) throws Exception {
    return Outputs.of(
        words -> {
          var all = Stream.concat(words.stream(), Stream.of("--dir=" + files));
          String printed = Commands.run(all.toArray(String[]::new));
          return new Commands.Output(0, printed.replaceAll("(?m)^Warning: .*\n", ""));
        },
        COMMANDS,
        (_, line) ->
            line.replace(files.toString(), "DIR").replaceAll("\\d{4}-\\d\\d-\\d\\d", "DATE"));
  }
}
