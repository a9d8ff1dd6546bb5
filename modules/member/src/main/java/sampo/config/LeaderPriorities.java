package sampo.config;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// The value of `--leader-priority`: a number, or a list such as `m1=2,m3=0`, so that all members
/// can have the same flags, as the pods of a StatefulSet do.
///
/// @param byName the priorities of the members that the list names
/// @param otherwise the priority of any other member
public record LeaderPriorities(Map<String, Integer> byName, int otherwise) {

  private static final String NUMBER = "\\d{1,9}";
  private static final Pattern ITEM = Pattern.compile("([^=\\s]+)\\s*=\\s*(" + NUMBER + ")");

  /// @throws InvalidSettings if the text is neither
  public static LeaderPriorities parse(String text) {
    if (text.strip().matches(NUMBER)) {
      return new LeaderPriorities(Map.of(), Integer.parseInt(text.strip()));
    }
    var byName = new HashMap<String, Integer>();
    for (String part : text.split(",", -1)) {
      var item = ITEM.matcher(part.strip());
      if (!part.isBlank()
          && (!item.matches()
              || byName.put(item.group(1), Integer.valueOf(item.group(2))) != null)) {
        throw new InvalidSettings(
            "--leader-priority: \"%s\" is wrong: give a number from 0 on, or one for each name,"
                    .formatted(part)
                + " such as m1=2,m3=0");
      }
    }
    return new LeaderPriorities(Map.copyOf(byName), 1);
  }

  public int of(String name) {
    return byName.getOrDefault(name, otherwise);
  }
}
