package sampo.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.backup.file.EtcdBackup;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdVersion;
import sampo.etcd.etcdserverpb.SnapshotRequest;
import sampo.etcd.etcdserverpb.SnapshotResponse;
import sampo.service.request.Caller;
import sampo.service.request.Headers;
import sampo.service.request.MemberContext;
import sampo.service.request.Pump;
import sampo.service.request.RaftRequests;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;
import sampo.state.auth.AccessCheck;
import sampo.util.LimitExceeded;

/// Sends backups of the whole store to clients (Snapshot of etcd's Maintenance service). The client
/// writes the bytes of all messages to a file. The last message contains the SHA-256 digest of all
/// bytes before it.
///
/// 1. The client must have the role root, and keep it until the backup ends. Its login may be
///    stale.
/// 2. At most [#MAX_CONCURRENT] backups run at the same time; further ones fail with
///    TOO_MANY_REQUESTS.
/// 3. A [Pump] reads the store and sends the messages at the speed of the client.
/// 4. A client that accepts no message for too long fails with [LimitExceeded].
final class Backups {

  /// The most backups at the same time. Each of them prevents the member from freeing the disk
  /// space of deleted data.
  private static final int MAX_CONCURRENT = 2;

  /// The bytes that are read from the store before they are sent.
  private static final int BATCH_BYTES = 1 << 20;

  /// etcd sends 32 KiB. Member and client need CPU time for each message, and gRPC's clients accept
  /// 4 MiB by default.
  private static final int MESSAGE_BYTES = 256 << 10;

  private final MemberContext member;
  private final RaftRequests raftRequests;
  private final Source source;
  private final Duration timeout;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT);
  private final Set<Stream> inFlight = ConcurrentHashMap.newKeySet();

  /// The source of backups.
  ///
  /// @param backups opens a backup of the current store
  /// @param ended is called with the duration of each finished backup, in nanoseconds
  record Source(Supplier<EtcdBackup> backups, LongConsumer ended) {}

  /// @param timeout how long a client may accept no message although there is one to send
  Backups(MemberContext member, RaftRequests raftRequests, Source source, Duration timeout) {
    this.member = member;
    this.raftRequests = raftRequests;
    this.source = source;
    this.timeout = timeout;
  }

  /// Fails the backups whose clients have accepted no message for too long. Must be called
  /// regularly, by one thread.
  ///
  /// @param nowNanos in [System#nanoTime] units
  void tick(long nowNanos) {
    inFlight.forEach(stream -> stream.tick(nowNanos));
  }

  RequestListener<SnapshotRequest> open(ResponseStream<SnapshotResponse> client, Caller caller) {
    return new Stream(caller, Pump.workingAhead(client, caller, member));
  }

  private static void requireRoot(AccessCheck check) {
    check.allowingStale().requireRoot();
  }

  private final class Stream implements RequestListener<SnapshotRequest> {
    private final Caller caller;
    private final Pump<SnapshotResponse> pump;
    private boolean asked;

    /// The stall that [#tick] saw last, and when it saw that stall first.
    private long stall;

    private long sinceNanos;

    Stream(Caller caller, Pump<SnapshotResponse> pump) {
      this.caller = caller;
      this.pump = pump;
    }

    @Override
    public void next(SnapshotRequest request) {
      if (asked) {
        return;
      }
      asked = true;
      if (!member.hasLeader() && !member.permissions().isAhead(caller, member.views())) {
        begin(null); // checks the permission too, and does not wait for a leader to reject it
        return;
      }
      var _ =
          raftRequests
              .admit(caller, Backups::requireRoot, CompletableFuture::completedFuture)
              .whenComplete((_, refused) -> caller.thread().execute(() -> begin(refused)));
    }

    private void begin(@Nullable Throwable refused) {
      if (refused != null) {
        pump.fail(refused);
      } else if (permits.tryAcquire()) {
        start();
      } else {
        pump.fail(EtcdError.TOO_MANY_REQUESTS.exception());
      }
    }

    /// Starts the backup. If it can be opened, [Messages#close] releases the permit.
    private void start() {
      Messages messages;
      try {
        messages =
            new Messages(this, member.permissions().admitStream(caller, Backups::requireRoot));
      } catch (RuntimeException broken) {
        permits.release();
        pump.fail(broken);
        return;
      }
      inFlight.add(this);
      pump.start(messages);
    }

    void tick(long nowNanos) {
      long now = pump.stall();
      if (now == 0 || now != stall) {
        stall = now;
        sinceNanos = nowNanos;
      } else if (nowNanos - sinceNanos >= timeout.toNanos()) {
        caller.thread().execute(() -> failIfStalled(now));
      }
    }

    private void failIfStalled(long on) {
      if (pump.stall() == on) {
        pump.fail(
            new LimitExceeded(
                "nothing of the snapshot was taken for %d s (sampo.limits.snapshot-patience)"
                    .formatted(timeout.toSeconds())));
      }
    }

    @Override
    public void halfClosed() {}

    @Override
    public void ready() {
      pump.ready();
    }

    @Override
    public void gone() {
      pump.gone();
    }
  }

  private final class Messages implements Pump.Source<SnapshotResponse> {
    private final Stream stream;
    private final long began = member.time().nanoTime();
    private final Runnable permitted;
    private final EtcdBackup source = Backups.this.source.backups.get();

    /// The bytes that no message has yet, without the digest.
    private long left = source.length();

    Messages(Stream stream, Runnable permitted) {
      this.stream = stream;
      this.permitted = permitted;
    }

    @Override
    public List<SnapshotResponse> next() {
      permitted.run();
      ByteString batch = ByteString.EMPTY;
      for (byte[] chunk; batch.size() < BATCH_BYTES && (chunk = nextOfFile()) != null; ) {
        batch = batch.concat(UnsafeByteOperations.unsafeWrap(chunk));
      }
      var messages = new ArrayList<SnapshotResponse>();
      for (int from = 0; from < batch.size(); from += MESSAGE_BYTES) {
        ByteString blob = batch.substring(from, Math.min(batch.size(), from + MESSAGE_BYTES));
        left -= blob.size();
        messages.add(message(blob));
      }
      if (source.isAtDigest()) {
        messages.add(message(UnsafeByteOperations.unsafeWrap(source.next())));
      }
      return messages;
    }

    /// The next chunk before the digest; null if there is none.
    private byte @Nullable [] nextOfFile() {
      return source.isAtDigest() ? null : source.next();
    }

    private SnapshotResponse message(ByteString blob) {
      return SnapshotResponse.newBuilder()
          .setHeader(new Headers(member).at(0))
          .setVersion(EtcdVersion.STORAGE)
          .setBlob(blob)
          .setRemainingBytes(left)
          .build();
    }

    @Override
    public void close() {
      source.close();
      Backups.this.source.ended.accept(member.time().nanoTime() - began);
      inFlight.remove(stream);
      permits.release();
    }
  }
}
