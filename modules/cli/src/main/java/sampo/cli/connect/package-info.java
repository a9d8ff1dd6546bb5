/// The options that all client commands share ([ClientOptions]), from which they get their
/// [sampo.tools.client.Connection], and the messages and [ExitCodes] of their failures.
@NullMarked
package sampo.cli.connect;

import org.jspecify.annotations.NullMarked;
