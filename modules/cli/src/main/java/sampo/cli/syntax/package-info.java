/// The syntax of etcdctl's command line, which is that of the Go libraries cobra and pflag,
/// translated for picocli.
@NullMarked
package sampo.cli.syntax;

import org.jspecify.annotations.NullMarked;
