/// Reads and writes the files of bbolt, the store of etcd, in one pass and with bounded memory.
///
/// A file is an array of pages of one size, with numbers in little-endian order. Pages 0 and 1 are
/// meta pages ([sampo.backup.bolt.Meta]). They lead to a B+tree whose keys are the names of
/// buckets, and each of these leads to the B+tree of its rows. Branch and leaf pages
/// ([sampo.backup.bolt.Page]) begin with an element for each key, and may go on over several pages.
/// Pages have no checksums.
///
/// - [sampo.backup.bolt.BoltFile] opens a file, [sampo.backup.bolt.BoltCursor] reads the rows of a
///   bucket.
/// - [sampo.backup.bolt.BoltWriter] writes a file.
@NullMarked
package sampo.backup.bolt;

import org.jspecify.annotations.NullMarked;
