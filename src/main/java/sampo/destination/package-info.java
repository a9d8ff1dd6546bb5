/// Stores the files of backups and of the archive, without knowing their formats.
///
/// A [sampo.destination.Location] is what an operator names. Opening it gives a
/// [sampo.destination.Destination], which lists, reads, writes and deletes whole files.
@NullMarked
package sampo.destination;

import org.jspecify.annotations.NullMarked;
