package runner;

import static runner.Stage.AOT;
import static runner.Stage.BUILD;
import static runner.Stage.CHECKS;
import static runner.Stage.GO;
import static runner.Stage.KUBERNETES;
import static runner.Stage.LINT;
import static runner.Stage.LONG;
import static runner.Stage.MANUAL;
import static runner.Stage.NAMED;
import static runner.Stage.PACKAGES;
import static runner.Stage.PROCESSES;
import static runner.Stage.SAMPLES;
import static runner.Stage.SCRIPTS;
import static runner.Stage.SEEDS;
import static runner.Stage.SETUP;
import static runner.Stage.SIMULATOR;
import static runner.Stage.SLOW;
import static runner.Stage.SMOKE;
import static runner.Stage.TOOLS;
import static runner.Stage.TORTURE;
import static runner.Stage.UNITS;
import static runner.Stage.VET;

import java.util.List;

/// Which stages run one after the other, and which at the same time. Stages that only compute run
/// beside those that often wait. A stage comes after its [Stage#prerequisites].
sealed interface Order permits Stage, Order.InTurn, Order.Together {

  record InTurn(List<Order> parts) implements Order {}

  record Together(Order one, Order other) implements Order {}

  static Order ofAllStages() {
    var inRealTime =
        inTurn(
            NAMED,
            PACKAGES,
            // The manual's machines have a network of their own, and its operator often waits.
            new Together(
                inTurn(SLOW, PROCESSES, TORTURE), inTurn(MANUAL, AOT, GO, SAMPLES, SCRIPTS)),
            // The nodes have a network of their own too, and mostly wait for Kubernetes' timers.
            new Together(LONG, KUBERNETES));
    var gate = new Together(UNITS, inTurn(LINT, SMOKE, SIMULATOR, VET));
    return inTurn(
        SETUP,
        new Together(inTurn(BUILD, gate), inTurn(CHECKS, TOOLS)),
        new Together(SEEDS, inRealTime));
  }

  private static Order inTurn(Order... parts) {
    return new InTurn(List.of(parts));
  }
}
