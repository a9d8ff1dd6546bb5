/// Stores the files of backups and of the archive, without knowing their formats.
///
/// A [sampo.backup.destination.Location] is what an operator names: a directory or a bucket of S3.
/// Opening it with an [sampo.backup.destination.Encryption] gives a
/// [sampo.backup.destination.Destination], which lists, reads, writes and deletes whole files.
///
/// Only the classes named `Bucket*` use the AWS SDK, so a process without a bucket loads none of
/// its classes.
@NullMarked
package sampo.backup.destination;

import org.jspecify.annotations.NullMarked;
