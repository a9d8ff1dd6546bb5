/// Values beyond etcd's API that both clients and members use. Part of `sampo-client`.
@NullMarked
package sampo.protocol;

import org.jspecify.annotations.NullMarked;
