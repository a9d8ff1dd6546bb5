/// Brings keys back to a state of the past by new writes, on Sampo or etcd.
/// [sampo.backup.undo.Undo] lists the steps. The package knows no transport, so commands and
/// members both use it.
@NullMarked
package sampo.backup.undo;

import org.jspecify.annotations.NullMarked;
