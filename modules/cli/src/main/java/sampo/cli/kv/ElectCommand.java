package sampo.cli.kv;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.cli.connect.ClientOptions;
import sampo.cli.output.RangeView;
import sampo.cli.process.ClosedPipe;
import sampo.cli.process.CommandFailed;
import sampo.cli.process.GracefulShutdownHook;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.etcd.v3electionpb.CampaignRequest;
import sampo.etcd.v3electionpb.ElectionGrpc;
import sampo.etcd.v3electionpb.LeaderRequest;
import sampo.net.RetryPolicy;
import sampo.tools.client.Connection;
import sampo.tools.client.NoMemberResponds;

/// `sampo elect`.
@Command(
    name = "elect",
    description = {
      "Campaigns in a leader election, or observes it.",
      "Waits until it is elected, prints its key and VALUE, and leads until Ctrl+C."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class ElectCommand implements Callable<Integer> {

  @Mixin private ClientOptions options = new ClientOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the election.")
  private ByteString name = ByteString.EMPTY;

  @Parameters(
      index = "1",
      paramLabel = "VALUE",
      arity = "0..1",
      description = "The proposal, which observers see while this candidate leads.")
  private @Nullable ByteString value;

  @Option(
      names = {"-l", "--listen"},
      description = "Only observe: print each leader.")
  private boolean listens;

  @Override
  public Integer call() throws Exception {
    if (value == null && !listens) {
      throw options.misuse("no proposal argument but -l not set");
    }
    if (value != null && listens) {
      throw options.misuse("proposal given but -l is set");
    }
    var proposal = value;
    try (Connection cluster = options.connect()) {
      return GracefulShutdownHook.run(
          _ -> proposal == null ? observe(cluster) : lead(cluster, proposal));
    }
  }

  private int lead(Connection cluster, ByteString proposal) throws InterruptedException {
    try (var lease = new HeldLease(cluster, HeldLease.DEFAULT_SECONDS)) {
      var request =
          CampaignRequest.newBuilder()
              .setName(name)
              .setLease(lease.id())
              .setValue(proposal)
              .build();
      var leader = cluster.await(ElectionGrpc.getCampaignMethod(), request).getLeader();
      print(
          cluster.read(
              KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(leader.getKey()).build()));
      try {
        lease.awaitEnd();
      } catch (InterruptedException toldToEnd) {
        return 0;
      }
      throw new CommandFailed(CommandFailed.FAILED, "elect: session expired");
    }
  }

  /// Prints each leader until a signal comes, which is a success, as in etcdctl.
  private int observe(Connection cluster) {
    try (var _ = ClosedPipe.watch()) {
      printLeaders(cluster);
    } catch (InterruptedException toldToEnd) {
      // That is the only way to end.
    }
    return 0;
  }

  /// If the member fails, continues at another one.
  private void printLeaders(Connection cluster) throws InterruptedException {
    var request = LeaderRequest.newBuilder().setName(name).build();
    var last = KeyValue.getDefaultInstance();
    for (boolean hasBegun = false; ; hasBegun = true) {
      try {
        var leaders = cluster.stream(ElectionGrpc.getObserveMethod(), request);
        while (leaders.hasNext()) {
          var leader = leaders.next();
          if (!leader.getKv().equals(last)) {
            last = leader.getKv();
            print(RangeResponse.newBuilder().setHeader(leader.getHeader()).addKvs(last).build());
          }
        }
      } catch (NoMemberResponds | StatusRuntimeException failed) {
        if (Thread.interrupted()) {
          return;
        }
        if (!Connection.isRetryable(RetryPolicy.FAILOVER, failed)
            || (!hasBegun && last.getKey().isEmpty())) {
          throw failed;
        }
      }
      Connection.pause();
    }
  }

  private void print(RangeResponse leader) {
    options.output().get(leader, RangeView.PAIRS);
    System.out.flush();
  }
}
