package simulation;

import java.util.List;

/// Runs seeds until a check fails. It is called from another class loader: therefore it is public,
/// and its parameters and result are of types that both class loaders share.
public final class FirstNoticed {

  private FirstNoticed() {}

  /// Runs consecutive seeds.
  ///
  /// @param focus the name of a [Focus]
  /// @param climate the name of a [Climate]
  /// @param from the first seed
  /// @param to the last seed
  /// @return the seed, the name of the violated [checkers.Property], and the first line of the
  ///   violation; empty if no check failed
  public static List<Object> among(String focus, String climate, long from, long to) {
    var behaviors = new BehaviorPool();
    for (var seed = from; seed <= to; seed++) {
      var run = Focus.valueOf(focus).simulation(behaviors, Climate.valueOf(climate), seed, false);
      var violation = run.run().violation();
      if (violation != null) {
        var line = violation.getMessage().lines().findFirst().orElse("");
        return List.of(seed, violation.property().name(), line);
      }
    }
    return List.of();
  }
}
