package sampo.cli;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import sampo.cli.text.RawText;

/// All that a command is given, as [RawText]. `{port}` and `{token}` stand for those of a member.
record Call(List<String> words, Map<String, String> variables, String input) {

  /// The exit code and the output of a command, as [RawText].
  record Result(int exit, String out, String err) {}

  Call map(UnaryOperator<String> change) {
    var changed = new TreeMap<>(variables);
    changed.replaceAll((_, value) -> change.apply(value));
    return new Call(words.stream().map(change).toList(), changed, input);
  }

  /// The command line in the syntax of bash.
  String inBash(String program) {
    var line = new StringBuilder();
    variables.forEach((name, value) -> line.append(name + "=" + quoted(value) + " "));
    line.append(quoted(program));
    words.forEach(word -> line.append(' ').append(quoted(word)));
    return line.toString();
  }

  static String quoted(String word) {
    var text = new StringBuilder("$'");
    for (byte each : RawText.bytes(word)) {
      if (each >= ' ' && each != 0x7f && each != '\'' && each != '\\') {
        text.append((char) each);
      } else {
        text.append("\\x").append(Character.forDigit(each >> 4 & 15, 16));
        text.append(Character.forDigit(each & 15, 16));
      }
    }
    return text.append('\'').toString();
  }

  @Override
  public String toString() {
    return inBash("sampo") + (input.isEmpty() ? "" : " with the input " + quoted(input));
  }
}
