/// The printers of responses, one for each of etcdctl's formats.
@NullMarked
package sampo.cli.output;

import org.jspecify.annotations.NullMarked;
