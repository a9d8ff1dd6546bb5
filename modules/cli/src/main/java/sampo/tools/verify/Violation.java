package sampo.tools.verify;

/// A broken guarantee, other than linearizability.
///
/// @param who the client, watcher or lease that observed it
/// @param what the observation, as the rest of a sentence about `who`
public record Violation(Guarantee guarantee, String who, String what) {

  @Override
  public String toString() {
    return "%s: %s %s".formatted(guarantee, who, what);
  }
}
