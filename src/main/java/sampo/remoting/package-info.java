/// Extensions of Pekko remoting that applications need too. Part of `sampo-client`, whose settings
/// name these classes; `sampo.remoting.peerport` has those of members.
@NullMarked
package sampo.remoting;

import org.jspecify.annotations.NullMarked;
