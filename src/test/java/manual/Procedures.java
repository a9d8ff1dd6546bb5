package manual;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// All procedures that can follow the installation, and their orders.
final class Procedures {

  static final List<Procedure> ALL =
      Stream.of(
              Installation.PROCEDURES,
              Maintenance.PROCEDURES,
              Membership.PROCEDURES,
              Standby.PROCEDURES,
              Disasters.PROCEDURES,
              Restores.PROCEDURES)
          .flatMap(List::stream)
          .toList();

  private Procedures() {}

  static List<Procedure> order(long seed, boolean withRare) {
    var order = new ArrayList<>(ALL.stream().filter(one -> withRare || !one.isRare()).toList());
    Collections.shuffle(order, new Random(seed));
    return order;
  }

  static Procedure named(String name) {
    return ALL.stream()
        .filter(one -> one.name().equals(name))
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException(name + " is none of " + ALL));
  }
}
