/// The decision how a member starts: it resumes, joins, bootstraps, restores, continues, or waits
/// with a reason.
///
/// - [Evidence] is the input: the operator's [StartupFlags], the member's [Disk], the [Standing] of
///   each known member, and the [BackupDirContents] in its location.
/// - [StartupRules#decide] is a pure function from that to a [Decision]. [RecoveryRules] has its
///   rules for a cluster without a running member, and [Remedies] the ways out of a wait.
/// - [Startup] gathers the evidence and carries the decision out, through a [StartupEnvironment].
///
/// Nothing here has a thread, a clock, a file or a socket, so the simulator runs all of it.
///
/// # The decision
///
/// If data and flags disagree, the data count. The *state* is the value of
/// `--initial-cluster-state`, a *location* is a member's `--backup-dir`, and a member is *silent*
/// if it does not respond. The *known members* are those in `--initial-cluster`, in the
/// StatefulSet, in the member's data and in the newest `MemberRecord` in its location, and all that
/// these members know in turn.
///
/// The first rule that applies counts:
///
/// 1. The directory has data: the member *resumes*, with the membership in them. It asks nobody,
///    unless `--continue-from` names its cluster.
/// 2. The directory belongs to a member that an operator has removed, and the known members do not
///    list it: it *waits* if its state is `auto`, and otherwise exits.
/// 3. The directory is empty, the state is `new`, no known member expects this one to join, and
///    none is missed: it *bootstraps* the cluster of its flags, as in etcd.
/// 4. A known member has a leader: it *joins* that cluster. With the state `auto` it asks to be
///    added.
/// 5. A known member runs without a leader, or is silent: it waits. But if all respond, and are
///    just bootstrapping the cluster, it joins them, unless one has `--continue-from`.
/// 6. No member has data, and `--auto-restore` or `--initial-snapshot` finds a backup: it
///    *restores* the backup if its location has the newest or the declared state. Otherwise it
///    joins the member that restores.
/// 7. No member has data: it bootstraps. With the state `existing`, or while any member has
///    `--continue-from`, it waits.
///
/// With `--auto-restore`, members begin an empty cluster only if all locations can be read and have
/// no backup. A directory that does not exist counts as one without backups.
///
/// Waiting processes share their evidence, so they can agree on the one with the newest state
/// without a leader. Their views can differ for a round. Therefore that process first claims the
/// recovery, and acts only if a later round shows no other claim (`Startup`).
///
/// # The state `new`
///
/// With this state, a member does not wait for all the others, because a quorum must be able to
/// bootstrap alone, as in etcd. It asks them only if one of them rejects it, or if its location has
/// a record with its token and one of its addresses. A silent member of that record is *missed*,
/// and this one waits for it, if all of these hold:
///
/// - The record has exactly the addresses of `--initial-cluster`. Or the location records a cluster
///   with the id that this member's flags give, which is a hash of `--initial-cluster` and the
///   token.
/// - The silent member has run.
/// - This member has run too. One that starts late may be needed for the quorum.
///
/// Any other silent member is asked four times, so backups do not keep a new cluster from starting.
/// A record from 0.6.0 or earlier does not tell who has run: all count as having run, until a peer
/// without a leader responds that it has never seen this member.
///
/// Nobody is missed while the location cannot be listed. Nor is anybody in a cluster that was
/// restored or moved from etcd, if its id is not that of its flags and its `--initial-cluster` is
/// out of date.
///
/// # Continuing from a survivor
///
/// A member with `--continue-from=NAME@CLUSTER`, and with data of that cluster, first asks the
/// known members:
///
/// 1. One has a leader in that cluster: it resumes, because no recovery is needed.
/// 2. One has a leader in another cluster, whose revision is not lower: it moves its data aside,
///    and joins that cluster.
/// 3. One runs without a leader, or is silent: it waits.
/// 4. Each is empty, or has the same flag: it *continues* if it has the newest log, which means
///    that it begins a new cluster from its data. It restores instead if its backups are newer than
///    all logs. The others join.
///
/// If the members' data have diverged, only those that agree with the member NAME are candidates.
/// If a location has later writes of another timeline, even with the same cluster id, all wait.
/// With `:accept-loss`, the cluster continues from exactly the data of NAME, even if newer ones
/// exist. With `:ignore-silent`, silent members count as gone for good. A member that has waited
/// together with this one never counts as gone, because it may be starting the recovered cluster.
///
/// A forgotten flag must not start a recovery much later, when all members restart at once. So a
/// member that has resumed and seen a leader notes the value in its data directory, and ignores it
/// at later startups. The same value counts again after one startup without the flag.
///
/// After a member has continued or restored, it is a cluster of one with a new id. Its revisions
/// start 10^9 above the highest one that any directory or location knows of. It records them in its
/// location before it serves a client, so that a later recovery starts higher still. Until the next
/// member has joined, each write has only one copy.
///
/// # Declaring a state
///
/// An automatic restore takes the newest state in the backups. `--initial-snapshot-to` and
/// `--initial-snapshot-timeline` *declare* another state, which the members restore the next time
/// that none of them has data. `--initial-snapshot` declares a file or another location, to which
/// the other two then apply.
///
/// A declared state is restored once, so that a forgotten setting does not bring old data back.
/// After the restored cluster has saved a backup, the next loss restores the newest state again.
/// The members also skip the file of `--initial-snapshot` if their backups come from a cluster that
/// was restored from this file. If they cannot tell whether that is so, they wait. They ignore all
/// restores before the time of `--initial-snapshot-declared-at`. `sampo.autobackup.Declaration` has
/// these rules.
///
/// A restore waits for the location, because that tells whether the state was restored before, and
/// records the new revisions. `--initial-snapshot-accept-loss` goes on without it.
///
/// # Cases that no member can detect
///
/// docs/guides/disasters.md lists the cases in which nothing that a starting member can reach shows
/// that newer data or other members exist. These are the further ones, and the details:
///
/// - A quorum with the state `new` has lost its data, misses nobody, and bootstraps an empty
///   cluster with the old id. A survivor that returns keeps its data, does not join, and reports
///   two histories. If it returns before their first election, they can elect it instead. The
///   cluster then goes on from the survivor's state, which may be old, and uses revisions again.
/// - A disk is replaced by an older copy, and its member votes or recovers the cluster before it
///   has caught up. A member with later commits does not join, and reports two histories. If the
///   copy has writes that a recovery has given up, a watcher can receive them.
/// - An operator runs `snapshot restore` twice with one file, or `--force-new-cluster`. Revisions
///   can then repeat, as in etcd, unless `--min-revision` or `--force-new-cluster-bump-amount` is
///   given.
/// - A declared state stays in the settings, and the backups that were saved after its restore are
///   lost. The declared state is then restored again.
@NullMarked
package sampo.startup;

import org.jspecify.annotations.NullMarked;
