/// The messages between `SampoClient` and a member over Pekko remoting, and their bytes. Part of
/// `sampo-client`; `sampo.api.pekko` serves them.
@NullMarked
package sampo.api.ask;

import org.jspecify.annotations.NullMarked;
