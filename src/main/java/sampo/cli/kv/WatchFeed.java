package sampo.cli.kv;

import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sampo.cli.connect.Connection;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchProgressRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.net.RetryPolicy;

/// The events of a watch. If its member fails, the watch goes on at another one, without a missing
/// or repeated event.
public final class WatchFeed {

  private static final long PAUSE_MILLIS = 200;

  /// Makes a member end the watch when it has lost its leader, because then no event would come.
  private static final Metadata REQUIRES_LEADER = new Metadata();

  static {
    REQUIRES_LEADER.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
  }

  /// Receives the responses.
  public interface Receiver {
    /// @return whether the watch is to go on
    boolean receive(WatchResponse response) throws InterruptedException;
  }

  private final Connection cluster;
  private final WatchCreateRequest wanted;
  private final Receiver receiver;

  /// The revision of the next event; 0 until the first member has answered.
  private long next;

  private boolean hasBegun;

  private final CountDownLatch started = new CountDownLatch(1);

  /// The stream to the current member.
  private volatile @Nullable BlockingClientCall<WatchRequest, WatchResponse> current;

  public WatchFeed(Connection cluster, WatchCreateRequest wanted, Receiver receiver) {
    this.cluster = cluster;
    this.wanted = wanted;
    this.receiver = receiver;
    next = wanted.getStartRevision();
  }

  /// Passes responses on until the receiver has enough, or the watch is cancelled.
  ///
  /// @throws NoMemberResponds if no member can be reached at the beginning
  /// @throws StatusRuntimeException if a member refuses the watch
  public void run() throws InterruptedException {
    while (true) {
      for (String endpoint : cluster.endpoints()) {
        if (!cluster.isSilent(endpoint) && isDoneAt(endpoint)) {
          return;
        }
      }
      if (!hasBegun) {
        throw cluster.noMemberAnswers();
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
  }

  /// Waits until a member has created or canceled the watch. Does not return if [#run] fails.
  void awaitStart() throws InterruptedException {
    started.await();
  }

  public static String cancelReason(WatchResponse response) {
    return response.getCompactRevision() > 0
        ? "etcdserver: mvcc: required revision has been compacted"
        : response.getCancelReason();
  }

  /// Asks the member up to which revision the watch has all events. The receiver gets the answer.
  void askForProgress() throws InterruptedException {
    var call = current;
    if (call != null) {
      try {
        var question = WatchProgressRequest.getDefaultInstance();
        call.write(WatchRequest.newBuilder().setProgressRequest(question).build());
      } catch (StatusException lost) {
        // The thread that reads notices it too, and goes on at another member.
      }
    }
  }

  /// Watches at one member. Returns false if its connection is lost.
  private boolean isDoneAt(String endpoint) throws InterruptedException {
    var call =
        cluster.talk(
            endpoint,
            WatchGrpc.getWatchMethod(),
            MetadataUtils.newAttachHeadersInterceptor(REQUIRES_LEADER));
    current = call;
    try {
      var create = wanted.toBuilder().setStartRevision(next);
      call.write(WatchRequest.newBuilder().setCreateRequest(create).build());
      for (var response = call.read(); response != null; response = call.read()) {
        if (!isToGoOn(response)) {
          return true;
        }
      }
      return false;
    } catch (StatusException e) {
      if (RetryPolicy.FAILOVER.isRetryable(e.getStatus())) {
        cluster.note(endpoint, e);
        return false;
      }
      throw e.getStatus().asRuntimeException();
    } finally {
      current = null;
      call.cancel("done", null);
    }
  }

  private boolean isToGoOn(WatchResponse response) throws InterruptedException {
    started.countDown();
    if (response.getCreated() && !response.getCanceled()) {
      hasBegun = true;
      next = next == 0 ? response.getHeader().getRevision() + 1 : next;
      return true;
    }
    int events = response.getEventsCount();
    if (events > 0) {
      next = response.getEvents(events - 1).getKv().getModRevision() + 1;
    }
    return receiver.receive(response) && !response.getCanceled();
  }
}
