/// Judges compactions: compacted revisions must stay unreadable, and all later ones must not
/// change.
@NullMarked
package sampo.tools.verify.compactions;

import org.jspecify.annotations.NullMarked;
