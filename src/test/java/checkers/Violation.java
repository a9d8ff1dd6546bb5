package checkers;

import java.util.stream.Stream;

/// A [Property] of the cluster does not hold.
public final class Violation extends AssertionError {
  private static final long serialVersionUID = 1L;

  private final Property property;

  Violation(Property property, String what) {
    super(property + ": " + what);
    this.property = property;
  }

  /// The violation that has ended a run, also if it is the cause of an exception. Each other
  /// exception violates [Property#NO_EXCEPTION].
  public static Violation of(Throwable thrown) {
    var root = thrown;
    while (!(root instanceof Violation) && root.getCause() != null) {
      root = root.getCause();
    }
    return root instanceof Violation violation
        ? violation
        : Property.NO_EXCEPTION.violation(
            thrown + " at " + Stream.of(root.getStackTrace()).limit(5).toList());
  }

  public Property property() {
    return property;
  }
}
