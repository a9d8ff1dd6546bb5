/// The serializers of the messages between members and of the events of the journal.
///
/// Each manifest ends with a version. A released layout never changes: a new layout gets a new
/// manifest, and the old one can still be read.
@NullMarked
package sampo.wire;

import org.jspecify.annotations.NullMarked;
