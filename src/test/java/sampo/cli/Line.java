package sampo.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// A generated command line or request of a transaction: a command, flags and arguments, which are
/// then written in a random order and spelling.
public final class Line {

  /// Words that stay together. They differ where `sampo` accepts a form that etcdctl does not.
  public record Part(List<String> sampo, List<String> etcdctl) {
    static Part of(String... words) {
      return new Part(List.of(words), List.of(words));
    }
  }

  private static final Set<String> GLOBAL = Set.of("--hex");

  private final Draw draw;
  private final List<String> command;
  private final List<Part> flags = new ArrayList<>();
  private final List<Part> bareBooleans = new ArrayList<>();
  private final List<String> arguments = new ArrayList<>();

  Line(Draw draw, String... command) {
    this.draw = draw;
    this.command = List.of(command);
  }

  String command() {
    return String.join(" ", command);
  }

  int argumentCount() {
    return arguments.size();
  }

  Line argument(String word) {
    arguments.add(word);
    return this;
  }

  void flag(String name, String value) {
    boolean isJoined = !name.startsWith("--") && !value.isEmpty() && draw.chance(30);
    flags.add(
        draw.chance(50) ? Part.of(name, value) : Part.of(name + (isJoined ? "" : "=") + value));
  }

  /// Adds a flag that only etcdctl needs.
  void flagOfEtcdctl(String word, Difference difference) {
    draw.differences.add(difference);
    flags.add(new Part(List.of(), List.of(word)));
  }

  /// Draws a boolean flag, sometimes twice or with a value.
  ///
  /// @return its last value
  boolean option(String name, int percent) {
    if (!draw.chance(percent)) {
      return false;
    }
    if (draw.chance(5)) {
      flags.add(Part.of(name + "=" + draw.of("true", "false")));
    }
    if (draw.chance(75)) {
      flags.add(Part.of(name));
      if (!GLOBAL.contains(name)) {
        bareBooleans.add(flags.getLast());
      }
      return true;
    }
    String value = draw.of("1", "t", "T", "true", "TRUE", "True", "0", "f", "False", "yes", "");
    flags.add(Part.of(name + "=" + value));
    return value.matches("[1tT].*");
  }

  void word(String flag) {
    flags.add(Part.of(flag));
  }

  /// Merges the flags with the other words. Both keep their order.
  public List<Part> parts(boolean isInTransaction) {
    var others = new ArrayList<Part>();
    command.forEach(word -> others.add(Part.of(abbreviated(word))));
    int firstDash = 0;
    while (firstDash < arguments.size() && !arguments.get(firstDash).matches("(?s)-.+")) {
      firstDash++;
    }
    int endOfFlags = command.size() + arguments.size();
    arguments.forEach(word -> others.add(Part.of(word)));
    if (firstDash < arguments.size() || draw.chance(5)) {
      var rest = arguments.subList(firstDash, arguments.size());
      if (!isInTransaction && rest.size() == 1 && rest.getFirst().matches("-x|--nope")) {
        return merged(others, endOfFlags);
      }
      endOfFlags = command.size() + draw.below(firstDash + 1);
      boolean isNumber = rest.size() == 1 && rest.getFirst().matches("-[0-9.]+");
      others.add(
          endOfFlags,
          isNumber && draw.meets(Difference.LENIENT_FLAGS, 50)
              ? new Part(List.of(), List.of("--"))
              : Part.of("--"));
    }
    return merged(others, endOfFlags);
  }

  private List<Part> merged(List<Part> others, int endOfFlags) {
    var places = flags.stream().map(_ -> draw.below(endOfFlags + 1)).sorted().toList();
    var all = new ArrayList<>(others);
    for (int i = flags.size() - 1; i >= 0; i--) {
      var flag = flags.get(i);
      if (places.get(i) < command.size() && bareBooleans.contains(flag)) {
        draw.differences.add(Difference.LENIENT_FLAGS);
        flag = new Part(flag.sampo(), List.of(flag.sampo().getFirst() + "=true"));
      }
      all.add(places.get(i), flag);
    }
    return all;
  }

  /// Three letters are ambiguous only among subcommands, where etcdctl then does nothing.
  private String abbreviated(String word) {
    int shortest = word.startsWith("grant-") || word.startsWith("revoke-") ? 7 : 3;
    return word.length() > shortest && draw.chance(8)
        ? word.substring(0, shortest + draw.below(word.length() - shortest))
        : word;
  }
}
