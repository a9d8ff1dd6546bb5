/// The process of a command: its arguments, standard streams, terminal, signals, log and child
/// programs.
@NullMarked
package sampo.cli.process;

import org.jspecify.annotations.NullMarked;
