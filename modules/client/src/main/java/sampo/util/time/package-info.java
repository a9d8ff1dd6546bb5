/// The source of time of members and clients: [Time].
@NullMarked
package sampo.util.time;

import org.jspecify.annotations.NullMarked;
