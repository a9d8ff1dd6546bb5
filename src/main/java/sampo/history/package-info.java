/// The relation between revisions and times.
///
/// 1. The leader adds a reading of its [sampo.history.WallClock] to each proposal that it appends
///    to the log. A member that applies the entry hours later therefore records the same time as
///    the others.
/// 2. The applier merges these times into [sampo.history.TimeMark]s, about one for each second with
///    writes ([sampo.history.OpenMark]), and the store keeps the newest ones.
/// 3. A [sampo.history.RevisionFinder] finds the revision of a [sampo.history.Moment] that a user
///    has named.
@NullMarked
package sampo.history;

import org.jspecify.annotations.NullMarked;
