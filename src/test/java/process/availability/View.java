package process.availability;

import java.util.List;
import java.util.stream.Stream;

/// A node's view of its cluster.
///
/// @param size the nodes of any status; 0 until it has joined
/// @param up the hosts of the nodes that are up and reachable, the oldest first
/// @param remembered the remembered entities that run on it
/// @param hasMemberStarted true also on a node without a member
record View(int size, List<String> up, List<String> remembered, boolean hasMemberStarted) {

  static View parse(String text) {
    var lines = text.lines().toList();
    return new View(
        Integer.parseInt(lines.get(0)),
        words(lines.get(1)),
        words(lines.get(2)),
        Boolean.parseBoolean(lines.get(3)));
  }

  private static List<String> words(String line) {
    return Stream.of(line.split(" ")).filter(word -> !word.isEmpty()).toList();
  }
}
