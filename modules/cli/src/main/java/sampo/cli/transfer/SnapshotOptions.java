package sampo.cli.transfer;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// The global flags of etcdutl and etcdctl, which have no effect on the commands that only read a
/// backup. etcdctl up to 3.5 had these commands, so run books give them the flags of a connection.
@SuppressWarnings("UnusedVariable")
final class SnapshotOptions {

  @Option(
      names = {
        "--auth-jwt-token",
        "--cacert",
        "--cert",
        "--command-timeout",
        "--dial-timeout",
        "-d",
        "--discovery-srv",
        "--discovery-srv-name",
        "--endpoints",
        "--keepalive-time",
        "--keepalive-timeout",
        "--key",
        "--max-recv-bytes",
        "--max-request-bytes",
        "--password",
        "--timeout",
        "--user"
      },
      hidden = true,
      description = "No effect.")
  private List<String> values = new ArrayList<>();

  @Option(
      names = {
        "--debug",
        "--hex",
        "--insecure-discovery",
        "--insecure-skip-tls-verify",
        "--insecure-transport"
      },
      hidden = true,
      description = "No effect.")
  private boolean[] switches = {};
}
