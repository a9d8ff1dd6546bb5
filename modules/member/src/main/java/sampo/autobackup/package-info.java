/// The backups that a member saves without a command, in the formats of `sampo.backup`.
///
/// - [MemberBackups] starts and stops all of it.
/// - [ScheduledBackups] and [ContinuousArchive] write into a [BackupDirectory]. [BackupCleanup]
///   deletes what has expired, and [BackupHealth] checks what can be restored.
/// - [MemberRecorder] records the members there, and [BackupLocation] reads what a startup needs
///   for a restore. [CurrentTimeline] lets an operator say which timeline that takes.
@NullMarked
package sampo.autobackup;

import org.jspecify.annotations.NullMarked;
