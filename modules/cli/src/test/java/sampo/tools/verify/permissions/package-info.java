/// Judges the permissions of watchers: each must be created, and receive events, only for a user
/// who may read its whole range at that time.
@NullMarked
package sampo.tools.verify.permissions;

import org.jspecify.annotations.NullMarked;
