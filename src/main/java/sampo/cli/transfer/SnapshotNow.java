package sampo.cli.transfer;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.ExitCodes;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.history.wire.HistoryGrpc;
import sampo.history.wire.SaveBackupRequest;
import sampo.history.wire.SaveBackupResponse;
import sampo.tools.client.Connection;

/// `sampo snapshot now`. It asks one member after the other, those of `--endpoints` first, until
/// one has saved a backup.
@Command(
    name = "now",
    description = {
      "Makes the cluster save a backup in its --backup-dir, and waits for it.",
      "The backup has all writes from before the command. If the member has no --backup-dir, or"
          + " fails, the other members are asked. With authentication, the user must have the role"
          + " root."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
final class SnapshotNow implements Callable<Integer> {

  @Mixin private ClientOptions options = new ClientOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    var failures = new ArrayList<String>();
    try (Connection cluster = options.connect()) {
      for (String endpoint : endpoints(cluster)) {
        SaveBackupResponse result = save(cluster, endpoint);
        if (result.hasFile()) {
          failures.forEach(each -> spec.commandLine().getErr().println("warning: " + each));
          spec.commandLine()
              .getOut()
              .printf("Saved revision %d as %s%n", result.getRevision(), result.getFile());
          return 0;
        }
        if (result.hasFailure()) {
          failures.add(endpoint + " has saved no backup: " + result.getFailure());
        }
      }
    }
    throw new IOException(
        failures.isEmpty()
            ? "no member has a --backup-dir: set it, or use \"sampo snapshot save FILE\""
            : String.join("; ", failures));
  }

  private List<String> endpoints(Connection cluster) {
    var list =
        cluster.read(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
    var endpoints = new LinkedHashSet<>(cluster.endpoints());
    // The only member is where the user has found it, which may be the address of a tunnel.
    list.getMembersList().stream()
        .filter(_ -> list.getMembersCount() > 1)
        .flatMap(member -> member.getClientURLsList().stream().limit(1))
        .forEach(url -> endpoints.add(options.endpoint(url)));
    return List.copyOf(endpoints);
  }

  /// @return a response without a state if the member has no `--backup-dir`
  private SaveBackupResponse save(Connection cluster, String endpoint) throws InterruptedException {
    var request = SaveBackupRequest.newBuilder();
    try (var progress = new Progress(spec.commandLine().getErr())) {
      while (true) {
        var response = cluster.at(endpoint, HistoryGrpc.getSaveBackupMethod(), request.build());
        if (!response.hasProgress()) {
          return response;
        }
        request.setTicket(response.getTicket());
        progress.show("saving", response.getProgress());
        Connection.pause();
      }
    } catch (StatusRuntimeException failed) {
      Status.Code code = failed.getStatus().getCode();
      if (code == Status.Code.PERMISSION_DENIED) {
        throw failed;
      }
      String reason =
          code == Status.Code.UNIMPLEMENTED
              ? "its release cannot save one on request"
              : ExitCodes.reason(failed);
      return SaveBackupResponse.newBuilder().setFailure(reason).build();
    }
  }
}
