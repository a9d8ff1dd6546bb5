package sampo.backup.past;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.backup.archive.PastState;
import sampo.backup.past.PastSource.State;
import sampo.backup.past.PastSource.Wanted;
import sampo.etcd.KeyRange;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.Times;

/// Chooses the source of a past state.
///
/// 1. The cluster tells the revision of the moment, if it can.
/// 2. The sources are asked in order for exactly that state. One that lacks it or cannot be read is
///    skipped, and the notes say why.
/// 3. If none has it, an earlier backup stands in for a time, but never for a revision.
///
/// An ambiguous moment and the files of another cluster end the search.
public final class PastSearch {

  private final StoreHistory store;
  private final List<PastSource> sources;
  private final Function<Exception, String> reasons;

  private PastSearch(
      StoreHistory store, List<PastSource> sources, Function<Exception, String> reasons) {
    this.store = store;
    this.sources = sources;
    this.reasons = reasons;
  }

  /// Searches only the store.
  public static PastSearch inStore(StoreHistory store) {
    return new PastSearch(store, List.of(new StoreSource(store)), Exception::getMessage);
  }

  /// Searches the store, and then the member's own backups.
  ///
  /// @param reasons words a failure for the user
  public static PastSearch storeFirst(
      StoreHistory store, PastSource backups, Function<Exception, String> reasons) {
    return new PastSearch(store, List.of(new StoreSource(store), backups), reasons);
  }

  /// Searches the backups that the user has named, and then the store unless they are foreign.
  public static PastSearch backupsFirst(
      StoreHistory store, PastSource backups, Function<Exception, String> reasons) {
    return new PastSearch(
        store,
        backups.isForeign() ? List.of(backups) : List.of(backups, new StoreSource(store)),
        reasons);
  }

  /// Why the sources that were tried have not supplied the state.
  private static final class Failures {
    /// That the store is compacted is usual, and so is no warning.
    Optional<String> ofStore = Optional.empty();

    final Set<String> ofBackups = new LinkedHashSet<>();
  }

  /// Finds the key-values of a range at a moment.
  ///
  /// @param moment null for the newest state of a backup file
  /// @throws HistoryException that is too old if no source has the moment; the message says how far
  ///   back they go
  public Past find(KeyRange range, @Nullable Moment moment) {
    var failures = new Failures();
    var warnings = new ArrayList<String>();
    var wanted = new Wanted(range, moment, revisionOf(moment, failures, warnings));
    for (PastSource source : sources) {
      if (source instanceof StoreSource && wanted.revision().isEmpty()) {
        continue;
      }
      var state = attempt(source, () -> Optional.of(source.exact(wanted)), failures);
      if (state.isPresent()) {
        warnings.addAll(failures.ofBackups);
        return past(wanted, state.get(), warnings, false);
      }
    }
    Optional<Instant> time = wanted.time(store.now());
    for (PastSource source : time.isPresent() ? sources : List.<PastSource>of()) {
      var state = attempt(source, () -> source.before(time.orElseThrow(), wanted), failures);
      if (state.isPresent()) {
        warnings.addAll(failures.ofBackups);
        boolean isOlder = state.get().revision() != wanted.revision().orElse(0);
        return past(wanted, state.get(), warnings, isOlder);
      }
    }
    throw HistoryException.tooOld(summary(failures));
  }

  private boolean isForeign() {
    return sources.getFirst().isForeign();
  }

  private OptionalLong revisionOf(
      @Nullable Moment moment, Failures failures, List<String> warnings) {
    if (moment == null || isForeign()) {
      return moment instanceof Moment.Revision(long given)
          ? OptionalLong.of(given)
          : OptionalLong.empty();
    }
    try {
      var found = store.find(moment);
      if (!found.warning().isEmpty()) {
        warnings.add(found.warning());
      }
      return OptionalLong.of(found.revision());
    } catch (HistoryException unknown) {
      if (!unknown.isTooOld()) {
        throw unknown;
      }
      failures.ofStore = Optional.of(reasons.apply(unknown));
      return OptionalLong.empty();
    }
  }

  private interface Attempt {
    Optional<State> run() throws IOException;
  }

  private Optional<State> attempt(PastSource source, Attempt attempt, Failures failures) {
    try {
      return attempt.run();
    } catch (IOException | HistoryException failed) {
      if (failed instanceof HistoryException fatal && !fatal.isTooOld()) {
        throw fatal;
      }
      if (source instanceof StoreSource) {
        failures.ofStore = Optional.of(reasons.apply(failed));
      } else {
        failures.ofBackups.add(reasons.apply(failed));
      }
      return Optional.empty();
    }
  }

  private String summary(Failures failures) {
    String ofBackups = String.join("; ", failures.ofBackups);
    if (failures.ofStore.isEmpty()) {
      return ofBackups;
    }
    String ofStore = failures.ofStore.get() + "; in the store, " + store.reach();
    if (ofBackups.isEmpty()) {
      return ofStore;
    }
    return sources.getFirst() instanceof StoreSource
        ? ofStore + ". The member's --backup-dir does not help: " + ofBackups
        : ofBackups + ". The store does not help: " + ofStore;
  }

  private Past past(Wanted wanted, State state, List<String> warnings, boolean isStandIn) {
    long revision = state.revision();
    var notes = new ArrayList<String>();
    wanted.time(store.now()).ifPresent(time -> notes.add("Time:   " + Times.format(time)));
    notes.add("State:  " + (isForeign() ? "revision " + revision : store.describe(revision)));
    notes.add("Source: " + state.origin());
    if (state.keys() instanceof PastState loaded) {
      warnings.addAll(loaded.warnings());
    }
    return new Past(revision, state.keys(), notes, warnings, isStandIn);
  }
}
