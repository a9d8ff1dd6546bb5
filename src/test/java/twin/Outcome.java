package twin;

import java.nio.file.Path;
import java.util.Map;

/// The result of a step on one server.
sealed interface Outcome {

  /// All members serve one real state, and the one that the operator has put there.
  record Right() implements Outcome {}

  /// A member or a restore has ended or waits, has named a cause, and has lost no file.
  ///
  /// @param commands the commands that were printed, by the data directory that each is to mend
  record Refused(String cause, Map<Path, String> commands) implements Outcome {}

  /// Any other end.
  record Wrong(String what) implements Outcome {}

  default String word() {
    return switch (this) {
      case Right _ -> "right";
      case Refused _ -> "refused";
      case Wrong _ -> "wrong";
    };
  }

  default String text() {
    return switch (this) {
      case Right _ -> word();
      case Refused refused -> word() + ": " + refused.cause();
      case Wrong wrong -> word() + ": " + wrong.what();
    };
  }
}
