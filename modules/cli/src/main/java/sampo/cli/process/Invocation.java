package sampo.cli.process;

import com.google.protobuf.ByteString;
import java.io.FileInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import sampo.cli.text.RawText;
import sampo.util.time.Time;

/// The arguments and the environment of this process, byte for byte.
///
/// The JVM decodes both in the character set of the locale and replaces what it cannot decode, so
/// they are read again from `/proc`. Where that is missing, the JVM's strings are used.
public final class Invocation {

  /// `ops/sampo` and its shell change the environment, so it saves each of the caller's entries in
  /// a variable with this prefix and a number from 0.
  private static final String SAVED = "SAMPO_CALLER_";

  private Invocation() {}

  /// The time of a command, which passes it on to the classes that it uses.
  public static Time time() {
    return Time.SYSTEM;
  }

  /// The arguments of `main` as [RawText].
  public static String[] arguments(String... decoded) {
    if (Arrays.stream(decoded).allMatch(Invocation::isAscii)) {
      return decoded;
    }
    var all = entries("cmdline");
    // The options of the JVM come first. An @argfile of the JVM may have held the arguments too.
    int first = all.size() - decoded.length;
    if (first < 1 || all.get(first - 1).toStringUtf8().startsWith("@")) {
      return decoded;
    }
    return all.stream().skip(first).map(RawText::of).toArray(String[]::new);
  }

  /// The variables of this process as [RawText].
  public static Map<String, String> variables() {
    var decoded = System.getenv();
    if (decoded.values().stream().allMatch(Invocation::isAscii)) {
      return decoded;
    }
    var variables = new HashMap<>(decoded);
    for (ByteString entry : entries("environ").reversed()) {
      String[] parts = RawText.of(entry).split("=", 2);
      if (parts.length == 2) {
        variables.put(parts[0], parts[1]);
      }
    }
    return variables;
  }

  /// The environment with which `sampo` was called, as entries `NAME=VALUE`. It has none of the
  /// changes that `ops/sampo` makes for the JVM.
  static List<ByteString> callerEnvironment() {
    var variables = variables();
    Stream<String> entries =
        variables.containsKey(SAVED + 0)
            ? Stream.iterate(0, i -> i + 1)
                .map(i -> variables.get(SAVED + i))
                .takeWhile(Objects::nonNull)
            : variables.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue());
    return entries.map(RawText::bytes).toList();
  }

  private static boolean isAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > Byte.MAX_VALUE) {
        return false;
      }
    }
    return true;
  }

  /// The NUL-terminated entries of a file in `/proc/self`; none if it cannot be read.
  private static List<ByteString> entries(String file) {
    try (var in = new FileInputStream("/proc/self/" + file)) {
      var all = ByteString.readFrom(in);
      var entries = new ArrayList<ByteString>();
      for (int begin = 0, at = 0; at < all.size(); at++) {
        if (all.byteAt(at) == 0) {
          entries.add(all.substring(begin, at));
          begin = at + 1;
        }
      }
      return List.copyOf(entries);
    } catch (IOException notLinux) {
      return List.of();
    }
  }
}
