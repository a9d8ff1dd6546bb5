package manual;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The procedures of the manual work one after the other, on one cluster. This test finds the
/// faults that one of them leaves for a later one. It needs the packages in `target/packages`.
///
/// `-Dmanual.seed=N` chooses another order, and `-Dmanual.procedures=a,b` runs only those; `all`
/// adds the rare ones.
@Tag("process")
@Tag("manual")
final class LifeTest {

  @BeforeEach
  void needsMachines() {
    Machines.missing().ifPresent(reason -> abort(reason));
  }

  @Test
  void aClusterLivesThroughTheProcedures() throws IOException {
    long seed = Long.getLong("manual.seed", 1);
    String names = System.getProperty("manual.procedures", "usual");
    var procedures =
        switch (names) {
          case "usual" -> Procedures.order(seed, false);
          case "all" -> Procedures.order(seed, true);
          default -> Stream.of(names.split(",")).map(Procedures::named).toList();
        };
    new Life("seed-" + seed, seed).run(procedures);
  }

  @Tag("long")
  @Test
  void theChecksFindAPlantedLossOfAWrite() throws IOException {
    var life = new Life("planted", 1);
    var loss =
        Procedure.usual(
            "planted", site -> site.shell().run("etcdctl del " + site.writer().awaitWrite().key()));
    assertThatThrownBy(() -> life.run(List.of(loss)))
        .hasMessageStartingWith("planted fails")
        .hasMessageContaining("acknowledged writes that are missing");
  }
}
