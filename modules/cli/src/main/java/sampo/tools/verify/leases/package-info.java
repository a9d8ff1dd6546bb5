/// Judges leases: each must live as long as its TTL, and delete its keys when it ends.
@NullMarked
package sampo.tools.verify.leases;

import org.jspecify.annotations.NullMarked;
