/// Finds a past state of a running cluster in its store, its archive or a backup, for `undo`,
/// `history`, `get --at` and the web page. [sampo.backup.past.PastSearch] chooses among the
/// [sampo.backup.past.PastSource]s. The package knows no transport and no options of a command.
@NullMarked
package sampo.backup.past;

import org.jspecify.annotations.NullMarked;
