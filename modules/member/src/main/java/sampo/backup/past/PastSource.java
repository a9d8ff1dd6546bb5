package sampo.backup.past;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.PastKeys;

/// A place that may have a past state. Its files are verified before a state is returned.
public sealed interface PastSource permits StoreSource, ArchiveSource, FileSource {

  /// The state that is searched for.
  ///
  /// @param moment null for the newest state of a backup file
  /// @param revision that of the moment; empty if the cluster cannot tell
  record Wanted(KeyRange range, @Nullable Moment moment, OptionalLong revision) {

    /// Empty unless the moment is a time or an age.
    Optional<Instant> time(Instant now) {
      return switch (moment) {
        case Moment.At(Instant time) -> Optional.of(time);
        case Moment.Ago(var age) -> Optional.of(now.minus(age));
        case Moment.Revision _ -> Optional.empty();
        case null -> Optional.empty();
      };
    }
  }

  /// @param origin names the source for the user
  record State(long revision, PastKeys keys, String origin) {}

  /// The wanted state.
  ///
  /// @throws HistoryException that [is too old][HistoryException#isTooOld] if this source lacks it,
  ///   and another one if no other source may be tried
  State exact(Wanted wanted) throws IOException;

  /// The newest state before a time whose own state no source has.
  Optional<State> before(Instant time, Wanted wanted) throws IOException;

  /// Whether its revisions are those of another cluster.
  boolean isForeign();
}
