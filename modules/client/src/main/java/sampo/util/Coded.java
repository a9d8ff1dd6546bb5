package sampo.util;

/// An enum constant with a number that stands for it on disk or on the wire. The number of a
/// released constant never changes, and is never used again.
public interface Coded {

  int code();

  /// Finds the constant with a number.
  ///
  /// @param all all constants of the enum
  /// @param what the name of the enum in the message of the exception
  /// @throws IllegalArgumentException if no constant has this number
  static <T extends Coded> T find(T[] all, int code, String what) {
    for (T one : all) {
      if (one.code() == code) {
        return one;
      }
    }
    throw new IllegalArgumentException("unknown " + what + " " + code);
  }
}
