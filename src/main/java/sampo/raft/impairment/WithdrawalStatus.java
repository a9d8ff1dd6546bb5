package sampo.raft.impairment;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The latest decision of [Withdrawal], for the ports and the reports. Thread-safe.
public final class WithdrawalStatus {

  private final List<Consumer<Boolean>> listeners = new CopyOnWriteArrayList<>();
  private volatile Withdrawal.State state = new Withdrawal.Serving();

  /// The cause of the withdrawal; null while the member serves.
  public @Nullable Impairment cause() {
    return switch (state) {
      case Withdrawal.Serving _ -> null;
      case Withdrawal.Impaired(var cause) -> cause;
      case Withdrawal.Recovering(var cause) -> cause;
    };
  }

  public boolean isWithdrawn() {
    return cause() != null;
  }

  /// Whether the member is withdrawn, and a request would wait for its timeout.
  public boolean isImpaired() {
    return state instanceof Withdrawal.Impaired;
  }

  /// Adds a listener, which gets true at each withdrawal and false at its end. It must not block.
  public void onChange(Consumer<Boolean> listener) {
    listeners.add(listener);
  }

  /// Publishes a decision. Only one thread may call this.
  public void set(Withdrawal.State next) {
    boolean before = isWithdrawn();
    state = next;
    if (isWithdrawn() != before) {
      listeners.forEach(listener -> listener.accept(!before));
    }
  }
}
