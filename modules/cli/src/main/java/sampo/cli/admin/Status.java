package sampo.cli.admin;

import io.grpc.StatusRuntimeException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.ExitCodes;
import sampo.cli.connect.Targets;
import sampo.cli.output.Tabular;
import sampo.cli.process.CommandFailed;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.tools.client.Connection;

/// `sampo status`: etcdctl's `endpoint status`.
@Command(
    name = "status",
    description = {
      "Shows a short form of endpoint status.",
      "Columns: endpoint, ID, version, db size, is leader, is learner, raft term, raft index, raft"
          + " applied index, errors. Fails if an endpoint does not respond."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class Status implements Callable<Integer>, Tabular {

  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private Targets targets = new Targets();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    Map<String, StatusResponse> answers = new LinkedHashMap<>();
    try (Connection cluster = options.connectAllowingStale()) {
      int exitCode = 0;
      for (var target : targets.allowingStale(cluster, options)) {
        var endpoint = target.address();
        try {
          answers.put(
              endpoint,
              cluster.at(
                  endpoint, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()));
        } catch (StatusRuntimeException e) {
          exitCode = CommandFailed.FAILED;
          spec.commandLine()
              .getErr()
              .printf(
                  "Failed to get the status of endpoint %s (%s)%n", endpoint, ExitCodes.reason(e));
        }
      }
      options.warnIfStale(cluster, List.copyOf(answers.keySet()));
      options.output().status(answers);
      return exitCode;
    }
  }
}
