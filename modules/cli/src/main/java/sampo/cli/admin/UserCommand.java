package sampo.cli.admin;

import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.cli.connect.Request;
import sampo.cli.output.Answer;
import sampo.etcd.authpb.UserAddOptions;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleGetRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import sampo.etcd.etcdserverpb.AuthUserDeleteRequest;
import sampo.etcd.etcdserverpb.AuthUserGetRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthUserListRequest;
import sampo.etcd.etcdserverpb.AuthUserRevokeRoleRequest;
import sampo.tools.client.Connection;

/// `sampo user`.
@Command(
    name = "user",
    description = "Manages users.",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      UserCommand.Add.class,
      UserCommand.Delete.class,
      UserCommand.Get.class,
      UserCommand.ListAll.class,
      UserCommand.Password.class,
      UserCommand.GrantRole.class,
      UserCommand.RevokeRole.class
    })
public final class UserCommand {

  private UserCommand() {}

  /// A command that changes or shows one user.
  abstract static class OfUser extends Request {
    @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
    String name = "";
  }

  /// `sampo user add`.
  @Command(name = "add", description = "Adds a user, and prompts for the password.")
  static final class Add extends Request {
    @Parameters(paramLabel = "USER[:PASSWORD]", description = "The name of the new user.")
    private String user = "";

    @Mixin private NewPassword password = new NewPassword();

    @Option(names = "--new-user-password", paramLabel = "PASSWORD", description = "The password.")
    private @Nullable String given;

    @Option(
        names = "--no-password",
        description = "The user authenticates only with a certificate.")
    private boolean hasNone;

    private final AuthUserAddRequest.Builder request = AuthUserAddRequest.newBuilder();

    /// On standard input, the new password comes before that of `--user`.
    @Override
    public Integer call() {
      int colon = user.indexOf(':');
      boolean isSplit = colon >= 0 && !hasNone && (given == null || given.isEmpty());
      var name = isSplit ? user.substring(0, colon) : user;
      if (name.isEmpty()) {
        throw options.misuse("empty user name is not allowed");
      }
      request.clear().setName(name).setOptions(UserAddOptions.newBuilder().setNoPassword(hasNone));
      if (isSplit) {
        request.setPassword(user.substring(colon + 1));
      } else if (!hasNone) {
        request.setPassword(given == null || given.isEmpty() ? password.of(name, options) : given);
      }
      return super.call();
    }

    @Override
    protected Answer send(Connection cluster) {
      return Answer.of(cluster.write(AuthGrpc.getUserAddMethod(), request.build()))
          .line("User " + request.getName() + " created");
    }
  }

  /// `sampo user delete`.
  @Command(name = "delete", description = "Deletes a user.")
  static final class Delete extends OfUser {
    @Override
    protected Answer send(Connection cluster) {
      var request = AuthUserDeleteRequest.newBuilder().setName(name).build();
      return Answer.of(cluster.write(AuthGrpc.getUserDeleteMethod(), request))
          .line("User " + name + " deleted");
    }
  }

  /// `sampo user get`.
  @Command(name = "get", description = "Prints the roles of a user.")
  static final class Get extends OfUser {
    @Option(names = "--detail", description = "Print the permissions of each role.")
    private boolean withRoles;

    @Override
    protected Answer send(Connection cluster) {
      var request = AuthUserGetRequest.newBuilder().setName(name).build();
      var response = cluster.read(AuthGrpc.getUserGetMethod(), request);
      if (withRoles) {
        System.out.println("User: " + name);
        for (var role : response.getRolesList()) {
          System.out.println();
          var one = AuthRoleGetRequest.newBuilder().setRole(role).build();
          options.print(RoleCommand.answer(role, cluster.read(AuthGrpc.getRoleGetMethod(), one)));
        }
        return Answer.none();
      }
      return Answer.of(response)
          .line("User: " + name)
          .line(
              response.getRolesList().stream()
                  .map(role -> " " + role)
                  .collect(Collectors.joining("", "Roles:", "")))
          .field("Roles", RoleCommand.quoted(response.getRolesList()));
    }
  }

  /// `sampo user list`.
  @Command(name = "list", description = "Lists all users.")
  static final class ListAll extends Request {
    @Override
    protected Answer send(Connection cluster) {
      var response =
          cluster.read(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance());
      var answer = Answer.of(response).field("Users", RoleCommand.quoted(response.getUsersList()));
      response.getUsersList().forEach(answer::line);
      return answer;
    }
  }

  /// `sampo user passwd`.
  @Command(name = "passwd", description = "Changes the password of a user.")
  static final class Password extends OfUser {
    @Mixin private NewPassword password = new NewPassword();
    private String typed = "";

    /// On standard input, the new password comes before that of `--user`.
    @Override
    public Integer call() {
      typed = password.of(name, options);
      return super.call();
    }

    @Override
    protected Answer send(Connection cluster) {
      var request =
          AuthUserChangePasswordRequest.newBuilder().setName(name).setPassword(typed).build();
      return Answer.of(cluster.write(AuthGrpc.getUserChangePasswordMethod(), request))
          .line("Password updated");
    }
  }

  /// `sampo user grant-role`.
  @Command(name = "grant-role", description = "Grants a role to a user.")
  static final class GrantRole extends OfUser {
    @Parameters(index = "1", paramLabel = "ROLE", description = "The name of the role.")
    private String role = "";

    @Override
    protected Answer send(Connection cluster) {
      var request = AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role).build();
      return Answer.of(cluster.write(AuthGrpc.getUserGrantRoleMethod(), request))
          .line("Role %s is granted to user %s".formatted(role, name));
    }
  }

  /// `sampo user revoke-role`.
  @Command(name = "revoke-role", description = "Revokes a role from a user.")
  static final class RevokeRole extends OfUser {
    @Parameters(index = "1", paramLabel = "ROLE", description = "The name of the role.")
    private String role = "";

    @Override
    protected Answer send(Connection cluster) {
      var request = AuthUserRevokeRoleRequest.newBuilder().setName(name).setRole(role).build();
      return Answer.of(cluster.write(AuthGrpc.getUserRevokeRoleMethod(), request))
          .line("Role %s is revoked from user %s".formatted(role, name));
    }
  }
}
