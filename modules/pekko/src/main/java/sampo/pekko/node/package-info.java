/// Sampo's additions to a node of an application's Pekko cluster. These classes are public only for
/// Pekko's reflection and for `sampo.cluster`, and can change at any time.
///
/// - [NodeHealth]: whether the node can serve, and its end if it never will again.
/// - [SameStrategy]: rejects a joining node whose split-brain resolver decides differently.
@NullMarked
package sampo.pekko.node;

import org.jspecify.annotations.NullMarked;
