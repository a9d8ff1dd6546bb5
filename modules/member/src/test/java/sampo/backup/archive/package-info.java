/// Tests of the format of the archive.
@NullMarked
package sampo.backup.archive;

import org.jspecify.annotations.NullMarked;
