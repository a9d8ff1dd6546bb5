package sampo.cli.output;

/// The part of a range response that is printed.
public enum RangeView {
  PAIRS,
  KEYS,
  VALUES,
  COUNT
}
