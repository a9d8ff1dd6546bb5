/// etcd's Lock and Election services. They use the KV, Watch and Lease services as a client would.
@NullMarked
package sampo.service.locks;

import org.jspecify.annotations.NullMarked;
