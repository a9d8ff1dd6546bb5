package sampo.tools.init;

/// The steps of `--change-ca`, in their order. The files of each work with those of the step
/// before, so members and applications can get them one after the other.
public enum CaStep {
  /// All trust a new CA beside the old one, which still signs.
  TRUST,
  /// The new CA signs, and all get new keys: an old key may be stolen.
  SWITCH,
  /// Only the new CA is trusted.
  DROP
}
