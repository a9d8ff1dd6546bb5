package torture;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import process.fixture.Program;

/// Separate namespaces for the whole run: a network without access to others, a process tree that
/// ends as a whole, and private mounts. The kernel removes all of them with the last process, even
/// after a crash.
public final class Sandbox {

  private static final String NAMESPACES = "--net --mount --pid --fork --kill-child --mount-proc";
  private static final String AS_ROOT = "unshare " + NAMESPACES;
  private static final String AS_USER = "unshare --user --map-root-user " + NAMESPACES;

  private static final List<String> JVM_FLAGS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:-UsePerfData",
          "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
          "-Xmx512m",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  private Sandbox() {}

  /// Returns whether this user may create namespaces on this machine, and iproute2 is installed.
  public static boolean isAllowed() {
    return !unshare().isEmpty();
  }

  private static List<String> unshare() {
    return Stream.of(AS_ROOT, AS_USER)
        .filter(unshare -> Shell.succeeds(unshare + " ip link"))
        .limit(1)
        .flatMap(unshare -> Stream.of(unshare.split(" ")))
        .toList();
  }

  /// Returns the command line that runs a class of this class path in a sandbox, or without one if
  /// that is not allowed.
  public static List<String> command(Class<?> main, List<String> arguments) {
    var words = new ArrayList<>(unshare());
    words.addAll(program(main, arguments));
    return words;
  }

  /// Returns the command line that runs a class of this class path in the namespaces of this
  /// process.
  public static List<String> program(Class<?> main, List<String> arguments) {
    var words = new ArrayList<String>();
    words.add(java());
    words.addAll(JVM_FLAGS);
    words.addAll(properties());
    for (String tool : List.of(SlowLinks.PROGRAM, Program.NEWEST_ETCD_PROPERTY)) {
      words.add("-D%s=%s".formatted(tool, System.getProperty(tool, "")));
    }
    words.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    words.addAll(arguments);
    return words;
  }

  /// Members in a sandbox are started from the same jar as others, with the same AOT cache. They
  /// cannot make that cache, because they have another network.
  private static List<String> properties() {
    String jar = System.getProperty("process.classpath");
    boolean cached = Boolean.parseBoolean(System.getProperty("process.aot", "true"));
    return jar == null
        ? List.of()
        : List.of("-Dprocess.classpath=" + jar, "-Dprocess.aot=" + (cached ? "existing" : "false"));
  }

  private static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }
}
