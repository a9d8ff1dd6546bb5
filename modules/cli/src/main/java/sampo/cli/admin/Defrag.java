package sampo.cli.admin;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.ExitCodes;
import sampo.cli.connect.Targets;
import sampo.cli.output.Tabular;
import sampo.cli.text.GoText;
import sampo.etcd.etcdserverpb.DefragmentRequest;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.tools.client.Connection;

/// `sampo defrag`.
@Command(
    name = "defrag",
    description = {
      "Reclaims the disk space of deleted data, one member at a time.",
      "Sampo members also do this automatically."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class Defrag implements Callable<Integer>, Tabular {

  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private Targets targets = new Targets();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    int exit = 0;
    try (Connection cluster = options.connect()) {
      for (var target : targets.of(cluster, options)) {
        long start = System.nanoTime();
        var failure = failure(cluster, target.address());
        var took = GoText.duration(Duration.ofNanos(System.nanoTime() - start));
        if (failure.isEmpty()) {
          System.out.println(
              "Finished defragmenting etcd member[%s]. took %s".formatted(target.name(), took));
        } else {
          exit = 1;
          spec.commandLine()
              .getErr()
              .printf(
                  "Failed to defragment etcd member[%s]. took %s. (%s)%n",
                  target.name(), took, failure);
        }
      }
    }
    return exit;
  }

  private static String failure(Connection cluster, String address) {
    try {
      var _ =
          cluster.at(
              address,
              MaintenanceGrpc.getDefragmentMethod(),
              DefragmentRequest.getDefaultInstance());
      return "";
    } catch (StatusRuntimeException e) {
      return ExitCodes.reason(e);
    }
  }
}
