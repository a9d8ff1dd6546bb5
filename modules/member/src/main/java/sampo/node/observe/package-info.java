/// The wiring of a running member's metrics, of its reports for the web page, and of etcd's log
/// lines.
@NullMarked
package sampo.node.observe;

import org.jspecify.annotations.NullMarked;
