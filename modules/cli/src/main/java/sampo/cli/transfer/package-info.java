/// The commands that move data in bulk: `snapshot`, `import` and `make-mirror`.
@NullMarked
package sampo.cli.transfer;

import org.jspecify.annotations.NullMarked;
