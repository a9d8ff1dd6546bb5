/// Arbitrary bytes as text, and Go's rules for quoting and formatting.
@NullMarked
package sampo.cli.text;

import org.jspecify.annotations.NullMarked;
