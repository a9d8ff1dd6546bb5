package actors;

import java.util.random.RandomGenerator;

/// A random generator whose next result a test sets, limited to the requested range.
final class LoadedDice implements RandomGenerator {

  long next;

  @Override
  public long nextLong() {
    return next;
  }

  @Override
  public long nextLong(long bound) {
    return Math.min(next, bound - 1);
  }
}
