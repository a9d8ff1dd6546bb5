package actors;

import java.util.ArrayList;
import java.util.List;

/// Other JVMs with the classes of this test, for journals that are killed or that end their
/// process.
public final class ChildJvm {

  private ChildJvm() {}

  /// The command that runs a main class.
  ///
  /// @param before words before the command, such as a tracer; may be empty
  public static ProcessBuilder of(List<String> before, Class<?> main, String... arguments) {
    var words = new ArrayList<>(before);
    words.addAll(
        List.of(
            ProcessHandle.current().info().command().orElseThrow(),
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-CreateCoredumpOnCrash",
            "-XX:ErrorFile=/dev/null",
            "-Xmx256m",
            "-cp",
            System.getProperty("java.class.path"),
            main.getName()));
    words.addAll(List.of(arguments));
    return new ProcessBuilder(words);
  }

  public static ProcessBuilder of(Class<?> main, String... arguments) {
    return of(List.of(), main, arguments);
  }
}
