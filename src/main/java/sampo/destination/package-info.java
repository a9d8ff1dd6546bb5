/// Stores the files of backups and of the archive, without knowing their formats.
///
/// A [sampo.destination.Location] is what an operator names: a directory or a bucket of S3. Opening
/// it with an [sampo.destination.Encryption] gives a [sampo.destination.Destination], which lists,
/// reads, writes and deletes whole files.
///
/// Only the classes named `Bucket*` use the AWS SDK, so a process without a bucket loads none of
/// its classes.
@NullMarked
package sampo.destination;

import org.jspecify.annotations.NullMarked;
