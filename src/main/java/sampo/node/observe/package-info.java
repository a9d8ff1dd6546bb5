/// The observability of a running member: metrics, health checks, the reports for the web page, and
/// etcd's log lines.
@NullMarked
package sampo.node.observe;

import org.jspecify.annotations.NullMarked;
