/// Tests of the store: etcd's rules, comparison with a simple model, and the formats on disk.
@NullMarked
package sampo.state.mvcc;

import org.jspecify.annotations.NullMarked;
