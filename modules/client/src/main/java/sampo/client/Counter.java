package sampo.client;

import java.util.concurrent.CompletionStage;

/// A number that many processes count with; see [SampoClient#counter]. Its key has the number as
/// decimal text. Thread-safe.
///
/// Each change is counted once. Concurrent changes of one client share their requests, and fail as
/// [KeySpace#update] does.
public final class Counter {

  private static final String ONLY = "";

  private final KeySpace<String, Long> key;

  Counter(SampoClient client, String key) {
    this.key = client.keySpace(key, Codec.UTF8, Codec.LONG);
  }

  /// The number; 0 before the first change.
  public CompletionStage<Long> get() {
    return key.get(ONLY).thenApply(number -> number.orElse(0L));
  }

  /// Adds to the number.
  ///
  /// @return the new number, which no other caller gets for a positive `delta`
  /// @throws ArithmeticException in the stage if the number would be too large
  public CompletionStage<Long> add(long delta) {
    return key.update(ONLY, number -> Math.addExact(number.orElse(0L), delta));
  }

  /// Adds one.
  public CompletionStage<Long> increment() {
    return add(1);
  }
}
