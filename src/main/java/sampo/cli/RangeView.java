package sampo.cli;

/// The part of a range response that is printed.
enum RangeView {
  PAIRS,
  KEYS,
  VALUES,
  COUNT
}
