package sampo.cli.process;

import static org.awaitility.Awaitility.await;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// The JDK's class for signals, which [StopSignals] finds by reflection.
final class StopSignalsTest {

  /// This signal means nothing to the JVM of the tests.
  private static final String SIGNAL = "WINCH";

  @Test
  void aSignalRunsItsAction() throws ReflectiveOperationException {
    var hasRun = new AtomicBoolean();
    StopSignals.onSignal(SIGNAL, () -> hasRun.set(true));

    var type = Class.forName("sun.misc.Signal");
    type.getMethod("raise", type)
        .invoke(null, type.getConstructor(String.class).newInstance(SIGNAL));

    await().untilTrue(hasRun);
  }
}
