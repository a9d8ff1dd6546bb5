package sampo.cli.admin;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import sampo.cli.connect.Request;
import sampo.cli.output.Answer;
import sampo.etcd.etcdserverpb.DowngradeRequest;
import sampo.etcd.etcdserverpb.DowngradeRequest.DowngradeAction;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.tools.client.Connection;

/// `sampo downgrade`.
@Command(
    name = "downgrade",
    description = {
      "Manages the downgrade of an etcd cluster.",
      "A Sampo cluster does not need it: restart each member with the older release."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      DowngradeCommand.Validate.class,
      DowngradeCommand.Enable.class,
      DowngradeCommand.Cancel.class
    })
public final class DowngradeCommand {

  private DowngradeCommand() {}

  private static Answer send(Connection cluster, DowngradeAction action, String version) {
    var request = DowngradeRequest.newBuilder().setAction(action).setVersion(version).build();
    var response = cluster.write(MaintenanceGrpc.getDowngradeMethod(), request);
    return Answer.of(response)
        .line(
            "Downgrade %s success, cluster version %s"
                .formatted(
                    action.name().toLowerCase(java.util.Locale.ROOT), response.getVersion()));
  }

  /// `sampo downgrade validate`.
  @Command(
      name = "validate",
      description = "Checks whether the cluster can be downgraded to a version.")
  static final class Validate extends Request {
    @Parameters(paramLabel = "VERSION", description = "Target version, such as 3.6.")
    private String version = "";

    @Override
    protected Answer send(Connection cluster) {
      return DowngradeCommand.send(cluster, DowngradeAction.VALIDATE, version);
    }
  }

  /// `sampo downgrade enable`.
  @Command(name = "enable", description = "Starts a downgrade to a version.")
  static final class Enable extends Request {
    @Parameters(paramLabel = "VERSION", description = "Target version, such as 3.6.")
    private String version = "";

    @Override
    protected Answer send(Connection cluster) {
      return DowngradeCommand.send(cluster, DowngradeAction.ENABLE, version);
    }
  }

  /// `sampo downgrade cancel`.
  @Command(name = "cancel", description = "Cancels a downgrade.")
  static final class Cancel extends Request {
    @Override
    protected Answer send(Connection cluster) {
      return DowngradeCommand.send(cluster, DowngradeAction.CANCEL, "");
    }
  }
}
