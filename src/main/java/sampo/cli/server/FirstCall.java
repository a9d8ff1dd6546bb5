package sampo.cli.server;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import sampo.config.Settings;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.threads.Threads;

/// Calls a new member at its own port, while it still waits for a leader. Otherwise its first
/// client would wait until the JVM has loaded the code for calls. This needs 0.2 s of processor
/// time, so only members in the place of an etcd do it: programs that start one expect it to be
/// fast at once.
///
/// 1. A serializable read, which needs no leader.
/// 2. A transaction that waits for the leader. It never writes, but is proposed like one that does.
final class FirstCall {

  private static final int TIMEOUT_SECONDS = 5;
  private static final ByteString KEY = ByteString.copyFromUtf8("\0");

  private FirstCall() {}

  /// Begins the calls on a thread of their own, if the member has a port without TLS.
  static void begin(Settings settings) {
    settings.listenClientUrls().stream()
        .filter(url -> !url.secure() && !url.isUnixSocket() && url.port() != 0)
        .findFirst()
        .map(url -> new InetSocketAddress(url.host(), url.port()))
        .ifPresent(address -> Threads.named("first-call").newThread(() -> make(address)).start());
  }

  /// Makes the calls, and ends them after five seconds if the member has no leader by then.
  static void make(InetSocketAddress address) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(address).usePlaintext().directExecutor().build();
    try {
      var member =
          KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      var read = RangeRequest.newBuilder().setKey(KEY);
      var ignored = member.range(read.setSerializable(true).build());
      var _ = member.txn(withoutEffect());
    } catch (StatusRuntimeException unanswered) {
      // The code is loaded all the same.
    } finally {
      channel.shutdownNow();
    }
  }

  /// No key has a version below 0, so the key is not put.
  private static TxnRequest withoutEffect() {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(KEY)
                .setTarget(Compare.CompareTarget.VERSION)
                .setResult(Compare.CompareResult.LESS)
                .setVersion(0))
        .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY)))
        .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(KEY)))
        .build();
  }
}
