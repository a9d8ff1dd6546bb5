/// etcdctl's commands for members, endpoints, users, roles, alarms and maintenance.
@NullMarked
package sampo.cli.admin;

import org.jspecify.annotations.NullMarked;
