package sampo.service;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.state.integrity.Agreement;
import sampo.state.mvcc.KeyHash;

/// Compares the store of a member with its peers before the member begins to serve (etcd's feature
/// gate InitialCorruptCheck). The member refuses to start only if a majority contradicts it.
public final class StartCheck {

  private static final Logger LOGGER = LoggerFactory.getLogger(StartCheck.class);

  private final Comparison comparison;
  private final Duration timeout;

  /// @param timeout how long to wait for responses
  public StartCheck(Comparison comparison, Duration timeout) {
    this.comparison = comparison;
    this.timeout = timeout;
  }

  /// Compares the current stores. If the result is inconclusive, because the peers have compacted
  /// since, compares the hashes of the latest compaction that this member has applied.
  ///
  /// @return a description of the differences if a majority contradicts this member, otherwise null
  public @Nullable String run() throws InterruptedException {
    var verdict = comparison.ofStores(timeout, StartCheck::isConclusive);
    if (verdict == null || !isConclusive(verdict)) {
      comparison.hashes().keep();
      List<KeyHash> kept = comparison.hashes().kept();
      if (!kept.isEmpty()) {
        verdict = comparison.of(kept.getFirst(), timeout, StartCheck::isConclusive);
      }
    }
    if (verdict instanceof Agreement.Differ differ) {
      if (differ.minority().contains(comparison.self())) {
        return differ.found();
      }
      LOGGER.warn("the stores of members differ: {}", differ.found());
    }
    return null;
  }

  private static boolean isConclusive(Agreement.Verdict verdict) {
    return switch (verdict) {
      case Agreement.Alike alike -> alike.ofMajority();
      case Agreement.Differ differ -> !differ.minority().isEmpty();
    };
  }
}
