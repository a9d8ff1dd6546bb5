package sampo.config;

/// The limits of a request.
///
/// @param maxBytes the size of the encoded request (`--max-request-bytes`)
/// @param maxTxnOps the number of operations, and of compares, in each level of a transaction
///   (`--max-txn-ops`)
public record RequestSettings(int maxBytes, int maxTxnOps) {

  /// The largest value of `--max-request-bytes`. A request becomes one entry of the log, which is
  /// sent in one message.
  private static final int LARGEST = 64 << 20;

  /// @throws InvalidSettings if a limit is out of bounds
  public RequestSettings {
    if (maxBytes < 1 || maxBytes > LARGEST) {
      throw new InvalidSettings(
          "--max-request-bytes must be from 1 to %d, not %d".formatted(LARGEST, maxBytes));
    }
    if (maxTxnOps < 1) {
      throw new InvalidSettings("--max-txn-ops must be >0 (set to %d)".formatted(maxTxnOps));
    }
  }
}
