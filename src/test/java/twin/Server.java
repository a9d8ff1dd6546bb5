package twin;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Processes;
import process.fixture.Program;
import process.fixture.ShortLogs;

/// All that differs between etcd and the builds of Sampo: flags, restores, and their output.
record Server(Program program) {

  /// A command is on an indented line of its own, or ends a line after `run: `. Sampo 0.6.0 quotes
  /// it within a sentence.
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?m)(?:^ +|, run: )(\\S.*)$|\"(sampo snapshot restore [^\"]* --data-dir NEW)\"");

  private static final Pattern ENTRY =
      Pattern.compile("(?m)^(?=\\d{4}-\\d\\d-|\\{|sampo [a-z ]+: |Error|Exception in thread)");
  private static final Pattern FRAME = Pattern.compile("^\t");

  /// Entries that healthy members log too.
  private static final Pattern NO_CAUSE =
      Pattern.compile("\\S+ (INFO|DEBUG|WARN .* - (simple token is|request stats:)) ");

  private boolean isEtcd() {
    return program == Program.NEWEST_ETCD;
  }

  /// Sampo turns its journal over after few writes, and looks at its files often. Etcd commits each
  /// write to the file that `etcdutl` restores.
  String[] flags() throws IOException {
    if (isEtcd()) {
      return new String[] {"--backend-batch-limit=1"};
    }
    var limits =
        Stream.of(
            "-Dsampo.journal.keep-bytes=2MiB",
            "-Dsampo.journal.snapshot-bytes=1MiB",
            "-Dsampo.journal.tail-bytes=1MiB",
            "-Dsampo.journal.stall-after=30s",
            "-Dsampo.raft.store-sync-bytes=4MiB",
            "-Dsampo.integrity.file-check-interval=200ms",
            "-Dpekko.persistence.journal.leveldb.volume-bytes=1MiB");
    return Stream.concat(limits, cacheOptions().stream()).toArray(String[]::new);
  }

  /// The option for a release's AOT cache, which its first use creates. [Program#SAMPO] has its
  /// own.
  private List<String> cacheOptions() throws IOException {
    if (program == Program.SAMPO) {
      return List.of();
    }
    Path cache = Path.of("target", program + ".aot").toAbsolutePath();
    synchronized (Server.class) {
      if (!Files.exists(cache)) {
        Path directory = Folders.createInMemory("Twin-");
        var flags = MemberFlags.alone(directory, "m1").with("-XX:AOTCacheOutput=" + cache);
        try (var member = new Member(program, flags, directory.resolve("log"))) {
          member.start();
          member.awaitServing();
          ShortLogs.put(member, "key", 1, 0);
          member.terminate();
          member.awaitExit();
        } finally {
          Folders.delete(directory);
        }
      }
    }
    return List.of("-XX:AOTCache=" + cache);
  }

  /// The beginning of the command line of `etcdutl` or `sampo`.
  private List<String> tool() throws IOException {
    if (isEtcd()) {
      return List.of(System.getProperty("process.newest-etcdutl", Program.restorerOfEtcd()));
    }
    List<String> server = program.command(cacheOptions());
    return server.subList(0, server.size() - 1);
  }

  /// @param source a backup file, or a data directory
  Processes.Result restore(Path source, Path target, MemberFlags member) throws IOException {
    var words = new ArrayList<>(tool());
    words.addAll(List.of("snapshot", "restore"));
    words.addAll(
        isEtcd() && Files.isDirectory(source)
            ? List.of(source.resolve("member/snap/db").toString(), "--skip-hash-check")
            : List.of(source.toString()));
    words.add("--data-dir=" + target);
    words.add("--name=" + member.name());
    words.add("--initial-cluster=" + member.initialCluster());
    words.add("--initial-advertise-peer-urls=" + member.peerUrl());
    return Processes.run(Map.of(), "", words);
  }

  /// Runs a printed command in a shell. The output ends with the variables that it has left.
  Processes.Result paste(String command, Path directory) throws IOException {
    String sampo = tool().stream().map(word -> "'" + word + "'").collect(joining(" "));
    String script =
        "sampo() { %s \"$@\"; }\ncd \"$0\" && {\n%s\n} && env".formatted(sampo, command);
    return Processes.run(Map.of(), "", List.of("bash", "-c", script, directory.toString()));
  }

  /// The warnings and errors of a log or of a command, without stack frames.
  static List<String> complaints(List<String> log) {
    String text = log.stream().filter(FRAME.asPredicate().negate()).collect(joining("\n"));
    return ENTRY
        .splitAsStream(text)
        .map(String::strip)
        .filter(entry -> !entry.isEmpty() && !NO_CAUSE.matcher(entry).lookingAt())
        .toList();
  }

  /// The first command of the last complaint that has one.
  static Optional<String> command(List<String> complaints) {
    return complaints.reversed().stream()
        .flatMap(complaint -> COMMAND.matcher(complaint).results())
        .map(found -> found.group(1) == null ? found.group(2) : found.group(1))
        .findFirst();
  }

  @Override
  public String toString() {
    return isEtcd() ? "etcd" : program.name();
  }
}
