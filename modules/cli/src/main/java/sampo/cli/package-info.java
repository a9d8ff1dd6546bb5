/// The command line. [Main] selects the command, and [HelpText] describes it.
///
/// | subpackage | contents |
/// |---|---|
/// | `server` | `server`, `gateway`, `grpc-proxy` |
/// | `kv` | commands for keys, leases, watches, locks and elections |
/// | `admin` | commands for members, users, roles and maintenance |
/// | `transfer` | `snapshot`, `import`, `make-mirror` |
/// | `diagnose` | `top`, `doctor`, `verify`, `check`, `bench` |
/// | `move` | `check move` |
/// | `syntax`, `connect`, `output`, `process`, `text` | what the commands share |
@NullMarked
package sampo.cli;

import org.jspecify.annotations.NullMarked;
