package sampo.cli;

import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import sampo.cli.text.RawText;

/// Draws the standard input of `txn`, for `sampo` and for etcdctl.
final class TxnGrammar {

  private static final List<String> IGNORED_BY_ETCDCTL =
      List.of("put a \"open", "put a 'open", "del \"a", "get a --print-value-only");

  private static final List<String> MALFORMED_REQUESTS =
      List.of(
          "put",
          "put a",
          "delete a",
          "move a b",
          "put a \"\\q\"",
          "put a \"\\'\"",
          "put a \"\\x4\"",
          "put a \"\\400\"",
          "put a \"\\ud800\"",
          "put a \"\\U00110000\"",
          "del a --nope",
          "# note",
          "get a -w json",
          "mod(\"a\") = \"0\"");

  private static final List<String> MALFORMED_COMPARES =
      List.of(
          "mod(a) = \"0\"",
          "mod(\"a\") = 0",
          "mod(\"a\") == \"0\"",
          "mod(\"a\") = \"x\"",
          "put a b",
          "size(\"a\") = \"0\"",
          "mod (\"a\") = \"0\"",
          "mod('a') = '0'",
          "val(\"a\") = \"\\d\"",
          "val(\"a\") = \"open",
          "mod(\"a\" ) = \"0\"");

  final StringBuilder sampo = new StringBuilder();
  final StringBuilder etcdctl = new StringBuilder();
  private final Draw draw;
  private final String lineEnd;

  TxnGrammar(Draw draw, Supplier<Line> request) {
    this.draw = draw;
    lineEnd = draw.chance(10) ? "\r\n" : "\n";
    for (int i = draw.below(3); i > 0; i--) {
      compare();
      endLine();
    }
    endLine();
    requests(request);
    endLine();
    requests(request);
    if (draw.meets(Difference.TXN_LENIENT, 10)) {
      etcdctl.append('\n');
    } else {
      endLine();
      both(draw.meets(Difference.TXN_IGNORED_TEXT, 1) ? "put a 1\n" : draw.of("", "", "\n"));
    }
  }

  private void compare() {
    if (draw.chance(3)) {
      both(draw.of(MALFORMED_COMPARES));
      return;
    }
    String target = draw.of("ver", "version", "c", "create", "m", "mod", "val", "value", "value");
    if (draw.meets(Difference.TXN_LEASE, 1)) {
      // etcdctl cannot compare leases, and no key has this one.
      sampo.append("lease(\"a\") = \"77\"");
      etcdctl.append("version(\"a\") < \"0\"");
      return;
    }
    both(target + "(");
    literal(draw.word());
    String operator = draw.of("=", "=", "!=", "<", ">");
    if (draw.meets(Difference.TXN_LENIENT, 4)) {
      sampo.append(')').append(operator);
      etcdctl.append(") ").append(operator).append(' ');
    } else {
      both(")" + blanks() + operator + blanks());
    }
    long number = target.startsWith("v") ? draw.below(3) : draw.revision();
    literal(target.startsWith("val") ? draw.word() : draw.of("", "", "", "+", "-", "0") + number);
    both(draw.meets(Difference.TXN_IGNORED_TEXT, 1) ? " && more" : "");
  }

  private void requests(Supplier<Line> request) {
    for (int i = draw.below(3); i > 0; i--) {
      if (draw.chance(2)) {
        both(draw.of(MALFORMED_REQUESTS));
      } else if (draw.meets(Difference.TXN_IGNORED_TEXT, 1)) {
        both(draw.of(IGNORED_BY_ETCDCTL));
      } else if (draw.meets(Difference.TXN_LENIENT, 1)) {
        sampo.append("put c \"--- text\"");
        etcdctl.append("put c -- \"--- text\"");
      } else {
        request.get().parts(true).forEach(this::part);
      }
      endLine();
    }
  }

  private void part(Line.Part part) {
    if (part.sampo().equals(part.etcdctl())) {
      part.sampo().forEach(this::word);
    } else {
      part.sampo().forEach(word -> sampo.append(word).append(' '));
      part.etcdctl().forEach(word -> etcdctl.append(word).append(' '));
    }
  }

  private void word(String text) {
    // Both programs trim a line, and a word of white space alone would vanish.
    boolean canBeBare = text.matches("(?U)[^'\"\\s]\\S*");
    if (canBeBare && draw.chance(70)) {
      both(text);
    } else if (!text.contains("'") && !text.contains("\n") && draw.chance(30)) {
      both("'" + text + "'");
    } else {
      quoted(text);
    }
    both(blanks());
  }

  private void literal(String text) {
    if (RawText.isUtf8(text) && text.matches("[^`\n]*") && draw.chance(10)) {
      both("`" + text + "`");
    } else {
      quoted(text);
    }
  }

  private void quoted(String text) {
    both("\"");
    int escaping = draw.of(List.of(0, 0, 20));
    for (int c : text.codePoints().toArray()) {
      if (RawText.isEscape(c)) {
        String escape = String.format(Locale.ROOT, draw.of("\\x%02x", "\\%03o"), c & 0xff);
        sampo.append(draw.meets(Difference.TXN_RAW_BYTES, 20) ? Character.toString(c) : escape);
        etcdctl.append(escape);
      } else if (c == '"' || c == '\\' || c == '\n' || draw.chance(escaping)) {
        both(escape(c));
      } else {
        both(Character.toString(c));
      }
    }
    both("\"");
  }

  private String escape(int c) {
    int simple = "\u0007\b\f\n\r\t\u000b\\\"".indexOf(c);
    if (simple >= 0 && draw.chance(80)) {
      return "\\" + "abfnrtv\\\"".charAt(simple);
    }
    var formats = List.of("\\U%08X", "\\u%04x", "\\x%02X", "\\%03o");
    return String.format(Locale.ROOT, formats.get(draw.below(c < 128 ? 4 : c < 65536 ? 2 : 1)), c);
  }

  private String blanks() {
    return draw.chance(90) ? " " : draw.of("  ", "\t");
  }

  private void endLine() {
    both((draw.chance(5) ? draw.of(" ", "\t", "\u00a0") : "") + lineEnd);
  }

  private void both(String text) {
    sampo.append(text);
    etcdctl.append(text);
  }
}
