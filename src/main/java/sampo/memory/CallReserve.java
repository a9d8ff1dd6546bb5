package sampo.memory;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Admits essential calls, such as renewals of leases, for which [ClientMemory] has no room. Their
/// memory counts there nevertheless. Thread-safe.
///
/// Each connection has one place that no other can take. Its further calls share a pool.
public final class CallReserve {

  private static final int POOL = 1024;
  private static final int PER_CONNECTION = 128;

  private final Map<@Nullable Object, Integer> byConnection = new HashMap<>();
  private int calls;

  CallReserve() {}

  /// Takes a place until [#giveBack], if there is one.
  ///
  /// @param connection identifies the connection by `equals`; null within this process
  public synchronized boolean tryTake(@Nullable Object connection) {
    int own = byConnection.getOrDefault(connection, 0);
    if (own >= PER_CONNECTION || (own > 0 && calls - byConnection.size() >= POOL)) {
      return false;
    }
    byConnection.put(connection, own + 1);
    calls++;
    return true;
  }

  public synchronized void giveBack(@Nullable Object connection) {
    byConnection.computeIfPresent(connection, (_, own) -> own == 1 ? null : own - 1);
    calls--;
  }
}
