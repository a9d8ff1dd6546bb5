/// The commands that observe, load or check a running cluster: `top`, `doctor`, `bench`, `check`
/// and `verify`.
@NullMarked
package sampo.cli.diagnose;

import org.jspecify.annotations.NullMarked;
