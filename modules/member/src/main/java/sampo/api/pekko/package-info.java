/// The transport for Pekko applications: the actor that serves the messages of `sampo.api.ask`.
@NullMarked
package sampo.api.pekko;

import org.jspecify.annotations.NullMarked;
