/// The commands that serve: a member ([Server]) and etcd's two proxies.
@NullMarked
package sampo.cli.server;

import org.jspecify.annotations.NullMarked;
