package sampo.tools.verify.permissions;

/// A range of numbered keys.
///
/// @param first the number of the first key
/// @param end the number after the last key
public record KeySpan(int first, int end) {

  /// @throws IllegalArgumentException if the range is empty
  public KeySpan {
    if (end <= first) {
      throw new IllegalArgumentException("no keys from " + first + " to " + end);
    }
  }
}
