/// `sampo check move`, which compares the etcd of this machine with the member that will replace
/// it. [MoveCheck] lists the steps. Nothing here changes a file or a key.
@NullMarked
package sampo.cli.move;

import org.jspecify.annotations.NullMarked;
