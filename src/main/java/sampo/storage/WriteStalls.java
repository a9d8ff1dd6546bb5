package sampo.storage;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Notices a write that takes long, while its thread still waits for the disk.
///
/// At most one timer runs, and only after a write, so an idle member is not woken and a busy one
/// does not start a timer for each write. Thread-safe.
final class WriteStalls {

  private final LongSupplier clock;
  private final ObjLongConsumer<Runnable> timer;
  private @Nullable Consumer<Boolean> listener;
  private long afterNanos;
  private long beganNanos;
  private boolean isWriting;
  private boolean hasTimer;
  private boolean stalls;

  WriteStalls() {
    this(
        System::nanoTime,
        (task, nanos) ->
            CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)
                .execute(task));
  }

  /// @param clock the time in nanoseconds
  /// @param timer runs a task after some nanoseconds
  WriteStalls(LongSupplier clock, ObjLongConsumer<Runnable> timer) {
    this.clock = clock;
    this.timer = timer;
  }

  /// See [Backend#onStall].
  synchronized void report(Duration after, Consumer<Boolean> receiver) {
    afterNanos = after.toNanos();
    listener = receiver;
  }

  synchronized void begin() {
    isWriting = true;
    beganNanos = clock.getAsLong();
    if (listener != null && !hasTimer) {
      checkAfter(afterNanos);
    }
  }

  synchronized void end() {
    isWriting = false;
    note(false);
  }

  private void checkAfter(long nanos) {
    hasTimer = true;
    timer.accept(this::check, nanos);
  }

  private synchronized void check() {
    hasTimer = false;
    long left = beganNanos + afterNanos - clock.getAsLong();
    if (isWriting && left > 0) {
      checkAfter(left);
    } else {
      note(isWriting);
    }
  }

  private void note(boolean lasts) {
    if (stalls != lasts && listener != null) {
      stalls = lasts;
      listener.accept(lasts);
    }
  }
}
