/// Extensions of Pekko remoting that applications need too, and the capabilities that processes
/// announce to each other. Part of `sampo-client`, whose settings name some of these classes;
/// `sampo.peerport` has those of members.
@NullMarked
package sampo.remoting;

import org.jspecify.annotations.NullMarked;
