/// Replacements for Pekko's dispatcher and scheduler that wake threads up less often.
@NullMarked
package actors.runtime;

import org.jspecify.annotations.NullMarked;
