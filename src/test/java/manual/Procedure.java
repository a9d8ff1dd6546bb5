package manual;

import java.util.List;
import java.util.function.Consumer;

/// An event in the life of a cluster, with the operator's response. It begins and ends with the
/// voters m1, m2 and m3 at their first addresses, so any other can follow it.
///
/// @param isRare whether only the long runs have it
/// @param recipes all blocks that it runs, and no others
record Procedure(String name, boolean isRare, Consumer<Site> steps, List<Recipe> recipes) {

  static Procedure usual(String name, Consumer<Site> steps, Recipe... recipes) {
    return new Procedure(name, false, steps, List.of(recipes));
  }

  static Procedure rare(String name, Consumer<Site> steps, Recipe... recipes) {
    return new Procedure(name, true, steps, List.of(recipes));
  }

  List<Block> blocks() {
    return recipes.stream().flatMap(recipe -> recipe.blocks().stream()).toList();
  }

  @Override
  public String toString() {
    return name;
  }
}
