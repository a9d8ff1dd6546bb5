package process.shop;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The times at which the entities and the singleton of the sample have run, from the logs of all
/// processes. These share the clock of one machine.
final class Runs {

  private static final Pattern LINE =
      Pattern.compile("(\\S+) INFO sample\\.\\w+ \\[.*] (counter-\\S+|reporter) (starts|stops)");

  /// @param process the name of a log
  record Run(String actor, String process, Instant from, Instant to) {
    boolean overlaps(Run other) {
      return actor.equals(other.actor) && from.isBefore(other.to) && other.from.isBefore(to);
    }
  }

  private final List<Run> runs = new ArrayList<>();

  /// @param killed the end of the actors that have logged none; null if they still run
  void add(String process, List<String> log, @Nullable Instant killed) {
    var running = new HashMap<String, Instant>();
    for (String text : log) {
      var line = LINE.matcher(text);
      if (!line.matches()) {
        continue;
      }
      var time = Instant.parse(line.group(1));
      if (line.group(3).equals("starts")) {
        running.putIfAbsent(line.group(2), time);
      } else if (running.containsKey(line.group(2))) {
        runs.add(new Run(line.group(2), process, running.remove(line.group(2)), time));
      }
    }
    running.forEach(
        (actor, from) ->
            runs.add(new Run(actor, process, from, killed == null ? Instant.MAX : killed)));
  }

  List<Run> of(String actor) {
    return runs.stream().filter(run -> run.actor.equals(actor)).toList();
  }

  /// The pairs of runs of one actor that have overlapped.
  List<String> twice() {
    var found = new ArrayList<String>();
    for (int i = 0; i < runs.size(); i++) {
      for (var other : runs.subList(0, i)) {
        if (runs.get(i).overlaps(other)) {
          found.add(other + " and " + runs.get(i));
        }
      }
    }
    return found;
  }
}
