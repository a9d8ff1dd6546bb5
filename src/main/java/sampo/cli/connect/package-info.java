/// The options that all client commands share ([ClientOptions]), their [Connection] to the members,
/// and the messages and [ExitCodes] of its failures.
@NullMarked
package sampo.cli.connect;

import org.jspecify.annotations.NullMarked;
