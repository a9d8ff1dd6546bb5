@NullMarked
package sampo.backup.file;

import org.jspecify.annotations.NullMarked;
