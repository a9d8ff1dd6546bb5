package sampo.raft.impairment;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The latest decision of [Withdrawal], for the ports and the reports. Thread-safe.
public final class WithdrawalStatus {

  private final List<Consumer<Boolean>> listeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> causeListeners = new CopyOnWriteArrayList<>();
  private final AtomicLong count = new AtomicLong();
  private volatile @Nullable Impairment cause;
  private volatile boolean appliesEntries;

  /// The cause of the withdrawal; null while the member serves.
  public @Nullable Impairment cause() {
    return cause;
  }

  public boolean isWithdrawn() {
    return cause != null;
  }

  /// The number of withdrawals so far, which identifies the latest one.
  public long count() {
    return count.get();
  }

  /// Whether the withdrawal with this [#count] still lasts.
  public boolean lasts(long withdrawal) {
    return isWithdrawn() && count() == withdrawal;
  }

  /// Whether watches get events in spite of a withdrawal, as over a link that works in one
  /// direction.
  public boolean appliesEntries() {
    return appliesEntries;
  }

  /// Publishes [ReadProbe#appliesEntries].
  public void setAppliesEntries(boolean now) {
    appliesEntries = now;
  }

  /// Adds a listener, which gets true at each withdrawal and false at its end. It must not block.
  public void onChange(Consumer<Boolean> listener) {
    listeners.add(listener);
  }

  /// Adds a listener for each change of [#cause]. It must not block.
  public void onCause(Runnable listener) {
    causeListeners.add(listener);
  }

  /// Publishes a decision. Only one thread may call this.
  ///
  /// @param next null if the member serves
  public void set(@Nullable Impairment next) {
    Impairment before = cause;
    if (next == before) {
      return;
    }
    if (before == null) {
      count.incrementAndGet();
    }
    cause = next;
    causeListeners.forEach(Runnable::run);
    if (before == null || next == null) {
      listeners.forEach(listener -> listener.accept(next != null));
    }
  }
}
