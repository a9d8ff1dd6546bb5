/// Tests of the format of the archive.
@NullMarked
package sampo.archive;

import org.jspecify.annotations.NullMarked;
