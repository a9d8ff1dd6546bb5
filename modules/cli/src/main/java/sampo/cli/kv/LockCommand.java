package sampo.cli.kv;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.cli.connect.ClientOptions;
import sampo.cli.output.RangeView;
import sampo.cli.process.CommandFailed;
import sampo.cli.process.GracefulShutdownHook;
import sampo.cli.process.Programs;
import sampo.cli.text.RawText;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.v3lockpb.LockGrpc;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.etcd.v3lockpb.LockResponse;
import sampo.tools.client.Connection;

/// `sampo lock`.
@Command(
    name = "lock",
    description = {
      "Acquires a lock, prints its key, and holds it until Ctrl+C.",
      "With a command, holds the lock while the command runs, and exits with its exit code. The"
          + " command gets the key in ETCD_LOCK_KEY and a fencing token in ETCD_LOCK_REV.",
      "A signal cancels the wait for the lock. It does not stop a command that is running."
    },
    customSynopsis = "sampo lock [OPTIONS] NAME [--] [COMMAND [ARG...]]",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class LockCommand implements Callable<Integer> {

  @Mixin private ClientOptions options = new ClientOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the lock.")
  private ByteString name = ByteString.EMPTY;

  @Parameters(
      index = "1..*",
      paramLabel = "COMMAND",
      description = "The command to run; after -- if it has options.")
  private List<ByteString> command = new ArrayList<>();

  @Option(
      names = "--ttl",
      paramLabel = "SECONDS",
      defaultValue = "10",
      description =
          "TTL of the lease, after which the lock is released if this process fails (default:"
              + " ${DEFAULT-VALUE}).")
  private long seconds;

  @Override
  public Integer call() throws Exception {
    try (Connection cluster = options.connect()) {
      return GracefulShutdownHook.run(end -> hold(cluster, end));
    }
  }

  private int hold(Connection cluster, GracefulShutdownHook end) throws InterruptedException {
    try (var lease = new HeldLease(cluster, seconds > 0 ? seconds : HeldLease.DEFAULT_SECONDS)) {
      var request = LockRequest.newBuilder().setName(name).setLease(lease.id()).build();
      var lock = cluster.await(LockGrpc.getLockMethod(), request);
      if (!command.isEmpty()) {
        end.beginJob();
        return run(lock);
      }
      var key = RangeRequest.newBuilder().setKey(lock.getKey()).build();
      var held = cluster.read(KVGrpc.getRangeMethod(), key);
      if (held.getKvsCount() == 0) {
        throw new CommandFailed(CommandFailed.FAILED, "lock lost on init");
      }
      options.output().get(held, RangeView.PAIRS);
      System.out.flush();
      try {
        lease.awaitEnd();
      } catch (InterruptedException toldToEnd) {
        return 0;
      }
      throw new CommandFailed(CommandFailed.FAILED, "session expired");
    }
  }

  private int run(LockResponse lock) {
    return Programs.run(
        command,
        Map.of(
            "ETCD_LOCK_KEY",
            RawText.of(lock.getKey()),
            "ETCD_LOCK_REV",
            Long.toString(lock.getHeader().getRevision())),
        true);
  }
}
