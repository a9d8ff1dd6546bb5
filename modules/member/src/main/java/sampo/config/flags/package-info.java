/// Reads the settings of a member from etcd's flags, environment variables or configuration file.
/// [Configuration] is the entry point.
@NullMarked
package sampo.config.flags;

import org.jspecify.annotations.NullMarked;
