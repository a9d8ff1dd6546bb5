package simulation;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// The excuses of one episode of a [Life]. Each belongs to the history that has begun under it, and
/// covers only the writes and revisions that this beginning can have lost or used again. Each use
/// is counted once in an episode, and [LifeTest] limits the counts.
final class LifeExcuses {

  /// The situations that no member can know of, and the losses that the operator has chosen.
  enum Excuse {
    /// The operator has chosen an older state, has accepted a loss, or has thrown directories away.
    /// It covers only earlier writes, and no revision.
    GIVEN_UP,
    /// A quorum of an `--initial-cluster` has no data and the state `new`. It has no readable
    /// record of the cluster of its flags in which it and a silent member have run. It bootstraps
    /// an empty cluster, or elects a survivor that it has not heard before.
    QUORUM_WIPED_WITH_STATE_NEW,
    /// A member begins a cluster, and neither its flags, its data nor its newest record name some
    /// other member, directly or through those of others. It covers no write of a named member.
    UNKNOWN_MEMBER,
    /// A leader is elected while a voter has an older copy of its disk and has not caught up, or a
    /// recovery is made from such a copy.
    OLDER_COPY,
    /// Members that have given way to a survivor restart without that `--continue-from` before they
    /// have joined it, and elect a leader.
    FLAG_REMOVED,
    /// A declaration stays in the settings of members, none of which has the note of its restore.
    DECLARED_RESTORE_REPEATED,
    /// Only for the restore of a second cluster that has the addresses, token and location of the
    /// original.
    SECOND_CLUSTER_WITH_SAME_FLAGS,
    /// Only revisions: the cluster has begun empty, and counts from 1 again.
    BEGUN_EMPTY,
    /// Only revisions: a disk is replaced by a copy from a history that was given up, and a watcher
    /// moves between the two.
    COPY_OF_OTHER_HISTORY,
    /// Only revisions: no directory or readable location has a trace of the last recovery.
    NO_TRACE,
    /// Only revisions: a manual restore or a forced member adds its bump to a state from before the
    /// last recovery.
    MANUAL_BUMP;

    /// The name of its counter.
    String counter() {
      return "excused " + this;
    }

    private boolean losesWrites() {
      return switch (this) {
        case GIVEN_UP,
            QUORUM_WIPED_WITH_STATE_NEW,
            UNKNOWN_MEMBER,
            OLDER_COPY,
            FLAG_REMOVED,
            DECLARED_RESTORE_REPEATED ->
            true;
        case SECOND_CLUSTER_WITH_SAME_FLAGS,
            BEGUN_EMPTY,
            COPY_OF_OTHER_HISTORY,
            NO_TRACE,
            MANUAL_BUMP ->
            false;
      };
    }
  }

  /// The beginning of a history.
  ///
  /// @param state the last write of the store with which it begins
  /// @param hasLog whether a log may add some earlier requests to that state
  /// @param firstRevision the revision after the bump of a recovery; 0 without one
  /// @param number the [Life#nextNumber] of its moment
  record Beginning(LifeWrite state, boolean hasLog, long firstRevision, long number) {

    /// Whether the histories of two writes part here, and not at a later write.
    private boolean parts(LifeWrite one, LifeWrite other) {
      var common = one.lastCommon(other);
      return state.contains(common) || (hasLog && common.number < number);
    }

    /// Whether this recovery has given a write its revision, from a bump that was too low. A
    /// watcher resumes after its revision, so only a bump beyond the next one tells it of a
    /// compaction.
    private boolean reuses(Position now, Position earlier) {
      return firstRevision > 0
          && firstRevision <= Math.min(earlier.revision + 1, now.revision)
          && now.revision < firstRevision + LifeStartup.BUMP
          && now.write.contains(state);
    }
  }

  /// A state as a client has seen it.
  record Position(LifeWrite write, long revision) {
    @Override
    public String toString() {
      return write + " at revision " + revision;
    }
  }

  /// @param spared the states whose writes the cause cannot have lost
  private record Granted(Excuse excuse, Beginning beginning, List<LifeWrite> spared) {}

  private final Life life;
  private final List<Granted> granted = new ArrayList<>();
  private final Set<Excuse> used = EnumSet.noneOf(Excuse.class);

  LifeExcuses(Life life) {
    this.life = life;
  }

  /// Grants an excuse whose cause cannot have lost the state with which its history begins.
  void grant(Excuse excuse, Beginning beginning) {
    grant(excuse, beginning, List.of(beginning.state));
  }

  /// @param spared the states whose writes the cause cannot have lost
  void grant(Excuse excuse, Beginning beginning, List<LifeWrite> spared) {
    granted.add(new Granted(excuse, beginning, spared));
    life.detail(() -> "%s is granted for %s".formatted(excuse, beginning));
  }

  /// Whether a state may lack a write that a client has seen before. Counts the excuse.
  boolean coverLoss(LifeWrite state, LifeWrite lost) {
    return useFirst(each ->
        each.excuse.losesWrites()
            && (each.excuse != Excuse.GIVEN_UP || lost.number < each.beginning.number)
            && each.beginning.parts(state, lost)
            && each.spared.stream().noneMatch(kept -> kept.contains(lost)));
  }

  /// Whether the revisions of a history may fail to tell it from that of an earlier position.
  /// Counts the excuse.
  boolean coverRevision(Position now, Position earlier) {
    boolean follows = now.write.contains(earlier.write) && now.revision > earlier.revision;
    boolean hasBegunEmpty =
        now.revision == now.write.depth + 1 && now.write.lastCommon(earlier.write).depth == 0;
    if (hasBegunEmpty && !follows) {
      use(Excuse.BEGUN_EMPTY);
      return true;
    }
    return useFirst(each -> {
      var beginning = each.beginning;
      return switch (each.excuse) {
        case GIVEN_UP, SECOND_CLUSTER_WITH_SAME_FLAGS, BEGUN_EMPTY -> false;
        case COPY_OF_OTHER_HISTORY ->
            beginning.state.sharesHistory(now.write)
                != beginning.state.sharesHistory(earlier.write);
        case NO_TRACE, MANUAL_BUMP -> beginning.reuses(now, earlier);
        case QUORUM_WIPED_WITH_STATE_NEW,
            UNKNOWN_MEMBER,
            OLDER_COPY,
            FLAG_REMOVED,
            DECLARED_RESTORE_REPEATED ->
            beginning.reuses(now, earlier)
                || (!follows && beginning.parts(now.write, earlier.write));
      };
    });
  }

  private boolean useFirst(Predicate<Granted> covers) {
    var excuse = granted.stream().filter(covers).map(Granted::excuse).sorted().findFirst();
    excuse.ifPresent(this::use);
    return excuse.isPresent();
  }

  void use(Excuse excuse) {
    if (used.add(excuse)) {
      life.count("checker", excuse.counter());
    }
  }

  /// Ends the episode.
  void clear() {
    granted.clear();
    used.clear();
  }
}
