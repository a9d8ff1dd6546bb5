package sampo.startup;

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
  /// @param reason the cause and its remedy for an operator, without a subject: "waits until ..."
  record Wait(Cause cause, List<String> members, String reason) implements Step {}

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
  /// @param otherwise the advice if the restore fails; may be empty
  record Restore(
      String location,
      String to,
      String timeline,
      long firstRevision,
      boolean isDeclared,
      String otherwise)
      implements Exclusive {}

  /// The member goes on with its data as a cluster of one with a new id, which the others join.
  ///
  /// @param firstRevision the least revision of the new cluster
  record Continue(long firstRevision) implements Exclusive {}

  /// Why a member does not start. The comment of each is its remedy.
  enum Cause {
    /// None: other members are at work, or have a cause of their own.
    OTHERS,
    /// Add this member, or give it the state `auto`.
    NOT_ADDED,
    /// Name the members of the cluster in `--initial-cluster`, the same at all of them.
    INITIAL_CLUSTER,
    /// Start these members, without data if they are lost.
    SILENT,
    /// Start the members with data. If too few are left, give them `--continue-from`.
    NO_LEADER,
    /// Stop the members of the wrong cluster, and move their data aside.
    OTHER_CLUSTER,
    /// Give all members with data one `--continue-from`, which names one of them.
    SURVIVOR,
    /// Make the backup location of these members readable and writable, with its key.
    LOCATION,
    /// Give this cluster a location of its own, or declare a timeline to take the other's place.
    OTHER_INSTALLATION,
    /// Declare a timeline.
    AMBIGUOUS,
    /// Give these members the settings of the recovery, with `--auto-restore`.
    RECOVERY_FLAGS,
    /// Restore the newer state, or add `:accept-loss` to `--continue-from`.
    LOSS
  }
}
