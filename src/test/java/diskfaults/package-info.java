/// Enumerates what a disk and other programs can do to the files of a member, as SQLite's tests do.
///
/// - [FailedCallsTest] fails each file call in turn, once and for good. It needs gcc, and Linux
///   5.19 or later
/// - [LostFilesTest] removes, empties, shortens and replaces each file, and each set of files
/// - `EmptiedLogsTest` empties all files `*.log` of all running members at once
///
/// Each trial must end with an [Outcome] other than `FOURTH`. The trials run in a child JVM
/// ([Enumeration]), where a member starts in a fraction of a second.
///
/// A run takes a [Sample] of the trials, which `-Dfaults.seed=N` chooses. `-Dfaults.sample=large`
/// takes more, as a release does, and `-Dfaults.sample=all` all of them, which needs many hours.
/// `-Dfaults.verbose=true` prints each.
@NullMarked
package diskfaults;

import org.jspecify.annotations.NullMarked;
