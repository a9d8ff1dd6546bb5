package sampo.config.flags;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import sampo.util.text.Characters;

/// The place that has set a flag, when that is not the command line.
///
/// @param place a variable of the environment, or a key and its line in a file
/// @param value as it stands there
record FlagSource(String place, String value) {

  private static final Set<String> NAMES = Set.of("--name", "--initial-cluster-token");

  private static final Pattern FLAG = Pattern.compile("--([a-z][a-z0-9-]*[a-z0-9])");

  /// Adds to a message about flags where they were set, and what is easily overlooked there.
  ///
  /// @param sources the source of a flag; null if nothing but the command line can have set it
  static String explain(String message, Function<String, @Nullable FlagSource> sources) {
    List<String> places = new ArrayList<>();
    var names = FLAG.matcher(message).results().map(MatchResult::group).toList();
    for (String name : new LinkedHashSet<>(names)) {
      FlagSource source = sources.apply(name.substring(2));
      if (source != null) {
        var overlooked = Characters.overlooked(source.value);
        places.add(
            source.place
                + (overlooked.isEmpty() ? "" : ", which has " + String.join(" and ", overlooked)));
      }
    }
    return places.isEmpty() ? message : message + " (" + String.join("; ", places) + ")";
  }

  /// One line about a name or a path that is taken as it is, but is probably not what was meant.
  ///
  /// @param source the source of the flag; null if nothing but the command line can have set it
  /// @return null if there is nothing to say
  static @Nullable String note(OptionSpec option, @Nullable FlagSource source) {
    boolean isTakenAsItIs =
        option.type().equals(Path.class) || NAMES.contains(option.longestName());
    var overlooked =
        source == null || !isTakenAsItIs ? List.<String>of() : Characters.overlooked(source.value);
    return source == null || overlooked.isEmpty()
        ? null
        : "%s has %s, which is part of the value"
            .formatted(source.place, String.join(" and ", overlooked));
  }
}
