package sampo.cli;

import com.google.protobuf.ByteString;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import sampo.cli.text.RawText;

/// The random choices for one generated command, and the differences from etcdctl that they meet.
final class Draw {

  private static final List<String> USUAL = List.of("a", "a/", "a/1", "a/2", "b", "c", "v9", "v4");

  private static final List<String> AWKWARD =
      List.of(
          "",
          "-",
          "--",
          "-x",
          "-5",
          "-0.5",
          "--prefix",
          "--nope",
          "-w",
          "-----BEGIN X-----",
          "@in",
          "@@x",
          "$HOME",
          "${env:PATH}",
          "$$",
          "%s%n",
          "*",
          "a b",
          " a ",
          "\"a\"",
          "'a'",
          "\"",
          "'",
          "`",
          "a\\n",
          "\\",
          "one\ntwo",
          "\r\n",
          "\t",
          "{\"n\":1}",
          "<&>",
          "a=b",
          "a,b",
          "#",
          "(",
          "\") = \"",
          "get",
          "help",
          "_NULL_",
          "true",
          "ä",
          "\u00a0",
          "\u2028",
          "\uFFFD",
          "😀",
          "a/\uDCFF",
          "\uDCFF",
          "\uDCFF\uDCFF",
          "\uDCC3",
          "\uDCED\uDCA0\uDC80",
          "\u007f\u001b");

  final Set<Difference> differences = EnumSet.noneOf(Difference.class);
  private final SplittableRandom random;
  private final long revision;

  /// @param revision that of the store
  Draw(SplittableRandom random, long revision) {
    this.random = random;
    this.revision = revision;
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  /// Notes a difference if the choice falls on it.
  boolean meets(Difference difference, int percent) {
    boolean isMet = chance(percent);
    if (isMet) {
      differences.add(difference);
    }
    return isMet;
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  String of(String... choices) {
    return of(List.of(choices));
  }

  <T> T of(List<T> choices) {
    return choices.get(below(choices.size()));
  }

  /// A key or a value without NUL, which no argument can have.
  String word() {
    int kind = below(100);
    if (kind < 50) {
      return of(USUAL);
    }
    if (kind < 88) {
      return kind < 82 ? of(AWKWARD) : of(AWKWARD) + of(USUAL) + of(AWKWARD);
    }
    return kind < 99 ? bytes(12).replace('\0', '0') : (of(AWKWARD) + "x").repeat(below(4000));
  }

  String bytes(int most) {
    byte[] bytes = new byte[1 + below(most)];
    random.nextBytes(bytes);
    return RawText.of(ByteString.copyFrom(bytes));
  }

  /// A revision that may be compacted or in the future.
  long revision() {
    return chance(15) ? of(List.of(0L, 1L, Long.MAX_VALUE)) : Math.max(0, revision + 1 - below(8));
  }

  /// The value of a flag, in one of Go's notations, or malformed.
  String number(long value) {
    return switch (below(40)) {
      case 0 -> "0x" + Long.toHexString(value);
      case 1 -> "0" + Long.toOctalString(value);
      case 2 -> "+" + value;
      case 3 -> "-" + value;
      case 4 -> "0b_" + Long.toBinaryString(value);
      case 5 -> of("", "x", "1.5", "9223372036854775808", " 1", "1_", "--prefix");
      default -> Long.toString(value);
    };
  }

  String lease() {
    return chance(75)
        ? Long.toString(of(TwinStore.LEASES), 16)
        : of("0", "77", "0000000000000010", "694D81417ACD4754", "+10", "0x10", "xyz", "");
  }
}
