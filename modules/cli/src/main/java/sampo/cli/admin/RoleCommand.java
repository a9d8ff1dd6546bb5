package sampo.cli.admin;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.KeySelection;
import sampo.cli.connect.Request;
import sampo.cli.output.Answer;
import sampo.cli.text.GoText;
import sampo.cli.text.RawText;
import sampo.etcd.KeyRange;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleDeleteRequest;
import sampo.etcd.etcdserverpb.AuthRoleGetRequest;
import sampo.etcd.etcdserverpb.AuthRoleGetResponse;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthRoleListRequest;
import sampo.etcd.etcdserverpb.AuthRoleRevokePermissionRequest;
import sampo.tools.client.Connection;

/// `sampo role`.
@Command(
    name = "role",
    description = "Manages roles and their permissions.",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      RoleCommand.Add.class,
      RoleCommand.Delete.class,
      RoleCommand.Get.class,
      RoleCommand.ListAll.class,
      RoleCommand.GrantPermission.class,
      RoleCommand.RevokePermission.class
    })
public final class RoleCommand {

  private static final String OPEN = "<open ended>";

  private RoleCommand() {}

  /// A command that changes or shows one role.
  abstract static class OfRole extends Request {
    @Parameters(index = "0", paramLabel = "ROLE", description = "The name of the role.")
    String name = "";
  }

  static String quoted(List<String> names) {
    return names.stream().map(GoText::quoted).collect(Collectors.joining(" "));
  }

  static Answer answer(String name, AuthRoleGetResponse response) {
    var permissions = response.getPermList();
    var answer = Answer.of(response).line("Role " + name).line("KV Read:");
    boolean hasAll = name.equals("root") && permissions.isEmpty();
    addLines(answer, permissions, Permission.Type.WRITE, hasAll);
    answer.line("KV Write:");
    addLines(answer, permissions, Permission.Type.READ, hasAll);
    for (Permission one : permissions) {
      answer
          .field("PermType", " " + one.getPermType())
          .field("Key", GoText.quoted(one.getKey()))
          .field("RangeEnd", GoText.quoted(one.getRangeEnd()));
    }
    return answer;
  }

  private static void addLines(
      Answer answer, List<Permission> permissions, Permission.Type except, boolean hasAll) {
    if (hasAll) {
      answer.line("\t[, " + OPEN);
    }
    permissions.stream()
        .filter(one -> one.getPermType() != except)
        .forEach(one -> answer.line("\t" + range(one.getKey(), one.getRangeEnd(), true)));
  }

  /// A key, or a range as `[a, c)`.
  private static String range(ByteString key, ByteString end, boolean namesPrefix) {
    if (end.isEmpty()) {
      return RawText.of(key);
    }
    var range =
        "[%s, %s"
            .formatted(
                RawText.of(key), end.equals(KeyRange.ZERO_BYTE) ? OPEN : RawText.of(end) + ")");
    return namesPrefix && !key.isEmpty() && KeySelection.afterPrefix(key).equals(end)
        ? range + " (prefix " + RawText.of(key) + ")"
        : range;
  }

  /// The keys of a permission.
  static final class Permitted {
    @Option(names = "--prefix", description = "All keys that begin with KEY.")
    private boolean prefix;

    @Option(names = "--from-key", description = "KEY and all keys after it.")
    private boolean fromKey;

    KeySelection.Range range(ByteString key, @Nullable ByteString end, ClientOptions options) {
      if (prefix && fromKey) {
        throw options.misuse("--from-key and --prefix flags are mutually exclusive");
      }
      if (end != null && (prefix || fromKey)) {
        throw options.misuse(
            "unexpected endkey argument with --%s flag".formatted(prefix ? "prefix" : "from-key"));
      }
      var range = KeySelection.range(key, end, prefix, fromKey);
      return range.first().isEmpty()
          ? new KeySelection.Range(KeyRange.ZERO_BYTE, range.end())
          : range;
    }
  }

  /// `sampo role add`.
  @Command(name = "add", description = "Adds a role.")
  static final class Add extends OfRole {
    @Override
    protected Answer send(Connection cluster) {
      var request = AuthRoleAddRequest.newBuilder().setName(name).build();
      return Answer.of(cluster.write(AuthGrpc.getRoleAddMethod(), request))
          .line("Role " + name + " created");
    }
  }

  /// `sampo role delete`.
  @Command(name = "delete", description = "Deletes a role.")
  static final class Delete extends OfRole {
    @Override
    protected Answer send(Connection cluster) {
      var request = AuthRoleDeleteRequest.newBuilder().setRole(name).build();
      return Answer.of(cluster.write(AuthGrpc.getRoleDeleteMethod(), request))
          .line("Role " + name + " deleted");
    }
  }

  /// `sampo role get`.
  @Command(name = "get", description = "Prints the permissions of a role.")
  static final class Get extends OfRole {
    @Override
    protected Answer send(Connection cluster) {
      var request = AuthRoleGetRequest.newBuilder().setRole(name).build();
      return answer(name, cluster.read(AuthGrpc.getRoleGetMethod(), request));
    }
  }

  /// `sampo role list`.
  @Command(name = "list", description = "Lists all roles.")
  static final class ListAll extends Request {
    @Override
    protected Answer send(Connection cluster) {
      var response =
          cluster.read(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance());
      var answer = Answer.of(response).field("Roles", quoted(response.getRolesList()));
      response.getRolesList().forEach(answer::line);
      return answer;
    }
  }

  /// `sampo role grant-permission`.
  @Command(name = "grant-permission", description = "Grants a role access to a key or a range.")
  static final class GrantPermission extends OfRole {
    @Parameters(
        index = "1",
        paramLabel = "read|write|readwrite",
        description = "The type of access.")
    private String type = "";

    @Parameters(index = "2", paramLabel = "KEY", description = "The key, or the start of a range.")
    private ByteString key = ByteString.EMPTY;

    @Parameters(
        index = "3",
        paramLabel = "END",
        arity = "0..1",
        description = "The end of the range, exclusive.")
    private @Nullable ByteString end;

    @Mixin private Permitted permitted = new Permitted();

    @Override
    protected Answer send(Connection cluster) {
      var range = permitted.range(key, end, options);
      var permission =
          Permission.newBuilder()
              .setPermType(type())
              .setKey(range.first())
              .setRangeEnd(range.end());
      var request =
          AuthRoleGrantPermissionRequest.newBuilder().setName(name).setPerm(permission).build();
      return Answer.of(cluster.write(AuthGrpc.getRoleGrantPermissionMethod(), request))
          .line("Role " + name + " updated");
    }

    private Permission.Type type() {
      return switch (type.toLowerCase(Locale.ROOT)) {
        case "read" -> Permission.Type.READ;
        case "write" -> Permission.Type.WRITE;
        case "readwrite" -> Permission.Type.READWRITE;
        default ->
            throw options.misuse(
                "invalid permission type: %s; there are read, write and readwrite".formatted(type));
      };
    }
  }

  /// `sampo role revoke-permission`.
  @Command(name = "revoke-permission", description = "Revokes a permission from a role.")
  static final class RevokePermission extends OfRole {
    @Parameters(index = "1", paramLabel = "KEY", description = "The key, or the start of a range.")
    private ByteString key = ByteString.EMPTY;

    @Parameters(
        index = "2",
        paramLabel = "END",
        arity = "0..1",
        description = "The end of the range, exclusive.")
    private @Nullable ByteString end;

    @Mixin private Permitted permitted = new Permitted();

    @Override
    protected Answer send(Connection cluster) {
      var range = permitted.range(key, end, options);
      var request =
          AuthRoleRevokePermissionRequest.newBuilder()
              .setRole(name)
              .setKey(range.first())
              .setRangeEnd(range.end())
              .build();
      return Answer.of(cluster.write(AuthGrpc.getRoleRevokePermissionMethod(), request))
          .line(
              "Permission of %s %s is revoked from role %s"
                  .formatted(
                      range.end().isEmpty() ? "key" : "range",
                      range(key, range.end(), false),
                      name));
    }
  }
}
