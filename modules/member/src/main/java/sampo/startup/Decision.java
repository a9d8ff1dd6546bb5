package sampo.startup;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Collection;
import java.util.List;
import sampo.config.Identity;

/// The result of [StartupRules#decide].
public sealed interface Decision {

  /// A decision that a caller of [Startup#step] can get.
  sealed interface Step extends Decision {}

  /// A decision that only one process may carry out, because it begins a history alone.
  sealed interface Exclusive extends Decision {}

  /// The member starts with its data.
  record Resume() implements Step {}

  /// The member starts without data, in a cluster that lists it.
  record Join(Identity identity) implements Step {}

  /// The member begins an empty cluster.
  record Bootstrap(Identity identity) implements Step {}

  /// The member does not start, and its process ends.
  record Reject(Cause cause, String reason) implements Step {}

  /// The decision is made again after an interval.
  ///
  /// @param members the addresses of those that the remedy of the cause concerns
  /// @param reason the facts for an operator, without a subject: "waits until ..."
  record Wait(Cause cause, List<String> members, String reason) implements Step {
    static final String NO_BOOTSTRAP = "waits, and bootstraps no empty cluster: ";

    /// @param step what they will do; the words before it are released, and scripts may match them
    static Wait forOthers(List<String> members, String step) {
      return Cause.OTHERS.waits(members, "waits for the next step of %s: to %s", members, step);
    }
  }

  /// The decision needs new responses of [Startup#toAsk].
  record Ask() implements Step {}

  /// The decision needs more evidence from this machine.
  enum Read implements Decision {
    DISK,
    BACKUPS
  }

  /// The member asks the one at an address to add it, and waits for that.
  record RequestJoin(String address, Wait meanwhile) implements Decision {}

  /// The member begins an empty cluster of one, which the others join.
  record BootstrapAlone(Identity identity) implements Exclusive {}

  /// The member restores a backup as a cluster of one, which the others join.
  ///
  /// @param to a time or a revision; empty for the newest state
  /// @param timeline hexadecimal; empty for the only possible one
  /// @param firstRevision the least revision of the new cluster
  /// @param isDeclared whether an operator has named the state
  record Restore(
      String location, String to, String timeline, long firstRevision, boolean isDeclared)
      implements Exclusive {}

  /// The member goes on with its data as a cluster of one with a new id, which the others join.
  ///
  /// @param firstRevision the least revision of the new cluster
  record Continue(long firstRevision) implements Exclusive {}

  /// Why a member does not start. [Remedies] has the way out of each.
  enum Cause {
    /// Other members are at work, or have a cause of their own.
    OTHERS,
    /// An operator has removed this member.
    REMOVED,
    /// The cluster does not list this member.
    NOT_ADDED,
    /// The members do not all name the same ones in `--initial-cluster`.
    INITIAL_CLUSTER,
    /// These members do not respond, and may have data.
    SILENT,
    /// The members that run have no leader.
    NO_LEADER,
    /// Several clusters run, or one that lacks data.
    OTHER_CLUSTER,
    /// Not all members with data have one `--continue-from`, which names one of them.
    SURVIVOR,
    /// No member has data, although `--continue-from` names some.
    NO_DATA,
    /// The backup location of this member cannot be read or written, or its key is missing.
    LOCATION,
    /// The backups are those of other members.
    OTHER_INSTALLATION,
    /// No timeline is certain to be the newest.
    AMBIGUOUS,
    /// These members lack the settings of the recovery.
    RECOVERY_FLAGS,
    /// This member has a newer state than the survivors, and cannot bring it in.
    LOSS;

    @FormatMethod
    Wait waits(Collection<String> members, String reason, Object... values) {
      return new Wait(this, List.copyOf(members), String.format(reason, values));
    }
  }
}
