package twin;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import process.fixture.Bytes;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import twin.Step.Place;

/// One member with its directories.
final class Machine {

  private static final RangeRequest ALL_KEYS =
      RangeRequest.newBuilder().setKey(Bytes.of("a")).setRangeEnd(Bytes.of("z")).build();
  private static final Pattern DATA_DIR = Pattern.compile("--data-dir[= ]'?([^ ']+)");
  private static final Pattern VARIABLE = Pattern.compile("(?m)^(?:ETCD|SAMPO)_(\\w+)=(.*)$");

  private final Server server;
  private final Path log;
  private Member member;
  private String[] launcher = {};
  private int linesBeforeStart;
  private boolean isUp;

  /// The files at the last startup, until the member serves.
  private Map<Path, Long> files = Map.of();

  Machine(Server server, MemberFlags flags, Path log) {
    this.server = server;
    this.log = log;
    this.member = new Member(server.program(), flags, log);
  }

  Member member() {
    return member;
  }

  Path at(Place place) {
    Path data = member.flags().dataDir();
    return place == Place.DATA ? data : beside(place.name().toLowerCase(Locale.ROOT));
  }

  private Path beside(String suffix) {
    return member.flags().dataDir().resolveSibling(member.name() + "." + suffix);
  }

  /// Whether the operator has started the member, and has not stopped it.
  boolean isUp() {
    return isUp;
  }

  /// @param keepsFiles whether the member must leave its files as they are if it ends
  void start(boolean keepsFiles) throws IOException {
    Trees.delete(beside("old"));
    files = keepsFiles ? Trees.checksums(at(Place.DATA)) : Map.of();
    linesBeforeStart = member.log().size();
    member.start(launcher);
    isUp = true;
  }

  void awaitStop() {
    member.awaitExit();
    isUp = false;
  }

  boolean listens() {
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), member.flags().peerPort())) {
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  /// All keys, by a linearizable read.
  Optional<RangeResponse> read() {
    try {
      var keys = member.kv(Duration.ofSeconds(3)).range(ALL_KEYS);
      files = Map.of();
      return Optional.of(keys);
    } catch (StatusRuntimeException notYet) {
      member.channel().resetConnectBackoff();
      return Optional.empty();
    }
  }

  /// The warnings and errors since the last startup.
  List<String> complaints() {
    List<String> lines = member.log();
    return Server.complaints(lines.subList(linesBeforeStart, lines.size()));
  }

  /// The outcome of a member that does not serve.
  Outcome refusal() throws IOException {
    boolean waits = member.isRunning();
    return refusal(
        member.name() + (waits ? " waits" : " ends"),
        complaints(),
        waits ? List.of() : Trees.changed(at(Place.DATA), files),
        at(Place.DATA));
  }

  private static Outcome refusal(String who, List<String> said, List<Path> changed, Path target) {
    if (said.isEmpty() || said.getLast().startsWith("Exception in thread")) {
      return new Outcome.Wrong(who + ", and names no cause: " + said);
    } else if (!changed.isEmpty()) {
      return new Outcome.Wrong(
          "%s, but has lost or changed %s: %s".formatted(who, changed, said.getLast()));
    }
    return new Outcome.Refused(
        who + ": " + said.getLast(),
        Server.command(said).map(command -> Map.of(target, command)).orElse(Map.of()));
  }

  /// Restores a file or a directory, which must stay as it is.
  Outcome restore(Path source) throws IOException {
    Trees.delete(at(Place.RESTORED));
    var before = Trees.checksums(source);
    var result = server.restore(source, at(Place.RESTORED), member.flags());
    var changed = Trees.changed(source, before);
    if (result.exitCode() != 0) {
      var said = Server.complaints(result.err().lines().toList());
      return refusal("the restore fails", said, changed, at(Place.RESTORED));
    }
    return changed.isEmpty()
        ? new Outcome.Right()
        : new Outcome.Wrong("the restore has changed " + changed);
  }

  /// Follows a printed command. If it has restored into another directory, that replaces the
  /// target. The variables that it exports become flags of the member.
  Outcome follow(String command, Path target) throws IOException {
    Path home = Files.createDirectories(beside("home"));
    var result = server.paste(command, home);
    if (result.exitCode() != 0) {
      return new Outcome.Wrong("`%s` fails: %s".formatted(command, result.err().strip()));
    }
    var named = DATA_DIR.matcher(command);
    Path made = named.find() ? home.resolve(named.group(1)) : target;
    if (!made.equals(target) && Files.exists(made)) {
      Trees.delete(target);
      Files.move(made, target);
    }
    var flags =
        VARIABLE
            .matcher(result.out())
            .results()
            .filter(set -> command.contains(set.group(1)))
            .map(set -> flag(set.group(1)) + "=" + set.group(2));
    if (target.equals(at(Place.DATA))) {
      member = new Member(server.program(), member.flags().with(flags.toArray(String[]::new)), log);
    }
    return new Outcome.Right();
  }

  private static String flag(String variable) {
    return "--" + variable.toLowerCase(Locale.ROOT).replace('_', '-');
  }

  void swap(Place from, boolean onlyMember) throws IOException {
    String level = onlyMember ? "member" : "";
    Trees.delete(beside("old"));
    Trees.delete(beside("new"));
    Trees.copy(at(from), beside("new"));
    Files.move(at(Place.DATA).resolve(level), beside("old"));
    Files.move(beside("new").resolve(level), at(Place.DATA).resolve(level));
  }

  /// Root without capabilities stands for the new user, because it can still read the program.
  void changeOwner() {
    if (System.getProperty("user.name").equals("root") && Program.onPath("setpriv")) {
      run("chown", "-R", "1001:0", at(Place.DATA).toString());
      run("chmod", "-R", "g+rwX", at(Place.DATA).toString());
      launcher = new String[] {"setpriv", "--bounding-set=-all", "--inh-caps=-all"};
    }
  }

  private static void run(String... words) {
    var result = Processes.run(Map.of(), "", List.of(words));
    if (result.exitCode() != 0) {
      throw new AssertionError(List.of(words) + ": " + result.err());
    }
  }
}
