/// etcdctl's commands for keys, transactions, watches, leases, locks and elections.
@NullMarked
package sampo.cli.kv;

import org.jspecify.annotations.NullMarked;
