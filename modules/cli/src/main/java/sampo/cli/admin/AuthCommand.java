package sampo.cli.admin;

import io.grpc.StatusRuntimeException;
import picocli.CommandLine.Command;
import sampo.cli.connect.AuthState;
import sampo.cli.connect.Request;
import sampo.cli.output.Answer;
import sampo.cli.output.Tabular;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AuthDisableRequest;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.net.GrpcErrors;
import sampo.tools.client.Connection;

/// `sampo auth`.
@Command(
    name = "auth",
    description = "Enables and disables authentication.",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {AuthCommand.Enable.class, AuthCommand.Disable.class, AuthCommand.Status.class})
public final class AuthCommand {

  private static final String ROOT = "root";

  private AuthCommand() {}

  /// `sampo auth enable`.
  @Command(
      name = "enable",
      description = "Enables authentication. The user root must exist, and gets the role root.")
  static final class Enable extends Request implements Tabular {
    @Override
    protected Answer send(Connection cluster) {
      var enable = AuthEnableRequest.getDefaultInstance();
      try {
        var _ = cluster.write(AuthGrpc.getAuthEnableMethod(), enable);
      } catch (StatusRuntimeException e) {
        if (!GrpcErrors.is(EtcdError.ROOT_ROLE_NOT_EXIST, e.getStatus())) {
          throw e;
        }
        grantRoot(cluster);
        var _ = cluster.write(AuthGrpc.getAuthEnableMethod(), enable);
      }
      return Answer.ofText("Authentication Enabled");
    }

    private static void grantRoot(Connection cluster) {
      try {
        var _ =
            cluster.write(
                AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(ROOT).build());
      } catch (StatusRuntimeException e) {
        if (!GrpcErrors.is(EtcdError.ROLE_ALREADY_EXISTS, e.getStatus())) {
          throw e;
        }
      }
      var _ =
          cluster.write(
              AuthGrpc.getUserGrantRoleMethod(),
              AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
    }
  }

  /// `sampo auth disable`.
  @Command(name = "disable", description = "Disables authentication.")
  static final class Disable extends Request implements Tabular {
    @Override
    protected Answer send(Connection cluster) {
      var _ =
          cluster.write(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
      return Answer.ofText("Authentication Disabled");
    }
  }

  /// `sampo auth status`.
  @Command(name = "status", description = "Prints whether authentication is enabled.")
  static final class Status extends Request {
    @Override
    protected Answer send(Connection cluster) {
      var response = AuthState.of(cluster, options);
      return Answer.of(response)
          .line("Authentication Status: " + response.getEnabled())
          .line("AuthRevision: " + response.getAuthRevision())
          .field("Enabled", response.getEnabled())
          .field("AuthRevision", response.getAuthRevision());
    }
  }
}
