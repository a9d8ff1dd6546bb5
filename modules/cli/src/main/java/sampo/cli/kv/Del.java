package sampo.cli.kv;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.KeySelection;
import sampo.cli.connect.ResponseLimit;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.tools.client.Connection;

/// `sampo del`.
@Command(
    name = "del",
    description = {"Deletes a key or a range of keys.", "Prints the number of deleted keys."},
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class Del implements Callable<Integer> {

  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private Arguments arguments = new Arguments();

  /// The arguments of the command, and of a `del` in a transaction.
  static final class Arguments {
    @Mixin private KeySelection keys = new KeySelection();

    @Option(names = "--prev-kv", description = "Print the deleted key-values.")
    private boolean prevKv;

    @Option(names = "--range", description = "No effect; etcdctl pauses without it.")
    @SuppressWarnings("UnusedVariable") // accepted for scripts that are written for etcdctl
    private boolean range;

    /// @throws IllegalArgumentException if the arguments contradict each other
    DeleteRangeRequest request() {
      var selected = keys.range();
      return DeleteRangeRequest.newBuilder()
          .setKey(selected.first())
          .setRangeEnd(selected.end())
          .setPrevKv(prevKv)
          .build();
    }
  }

  @Override
  public Integer call() {
    var request = options.checked(arguments::request);
    try (Connection cluster = options.connect()) {
      options
          .output()
          .del(ResponseLimit.ofWrite(() -> cluster.write(KVGrpc.getDeleteRangeMethod(), request)));
    }
    return 0;
  }
}
