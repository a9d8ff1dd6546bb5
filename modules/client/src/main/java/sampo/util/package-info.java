/// The code that clients and members share, and that belongs to no subject of theirs: the codes of
/// enums, the error of a limit, the backoff of retries, [sampo.util.text] and [sampo.util.threads].
/// Part of `sampo-client`.
@NullMarked
package sampo.util;

import org.jspecify.annotations.NullMarked;
