package sampo.tools.probe;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest.FilterType;
import sampo.tools.verify.watches.StreamTranscript;

/// A client that watches all keys. After a while it moves to another member and resumes after the
/// last revision.
///
/// On the same stream, it has a second watcher for some of the keys, with a start revision in the
/// past or the future. This watcher is canceled and replaced from time to time.
final class Watcher implements Runnable {

  private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();
  private static final long PAUSE_AFTER_FAILURE_NANOS = Duration.ofMillis(200).toNanos();
  private static final long PROGRESS_NANOS = Duration.ofMillis(700).toNanos();
  private static final long SILENCE_NANOS = Duration.ofSeconds(3).toNanos();
  private static final int SHORTEST_STAY_MS = 1500;
  private static final int LONGEST_STAY_MS = 12_000;
  private static final int SHORTEST_SECOND_MS = 300;
  private static final int LONGEST_SECOND_MS = 3000;
  private static final int PAST = 200;
  private static final int FUTURE = 50;

  private final int number;
  private final Plan plan;
  private final Endpoints endpoints;
  private final Recorder recorder;
  private final ReceivedEvents receivedEvents;
  private final AtomicLong lastRevision;
  private final RandomGenerator random;
  private long next;
  private int member;

  /// @param before the last store revision before the workload
  /// @param lastRevision the last revision of the workload; [Long#MAX_VALUE] while it is unknown
  Watcher(
      int number,
      Plan plan,
      long before,
      Endpoints endpoints,
      Recorder recorder,
      ReceivedEvents receivedEvents,
      AtomicLong lastRevision) {
    this.number = number;
    this.plan = plan;
    this.endpoints = endpoints;
    this.recorder = recorder;
    this.receivedEvents = receivedEvents;
    this.lastRevision = lastRevision;
    this.random = new SplittableRandom(plan.seed() - 1 - number);
    this.next = number % 2 == 0 ? before + 1 : 0;
    this.member = number;
  }

  @Override
  public void run() {
    while (!isDone()) {
      String endpoint = endpoints.names().get(member % endpoints.names().size());
      WatcherStream stream =
          WatcherStream.open(
              "watcher " + number + " at " + endpoint,
              endpoints.channel(endpoint),
              allKeys().setStartRevision(next).build(),
              receivedEvents,
              recorder::now);
      if (next > 0) {
        stream.create(someKeys());
      }
      ReceivedEvents.End end = follow(stream);
      StreamTranscript transcript = stream.close();
      if (stream.isCreated()) {
        receivedEvents.add(transcript, end);
      }
      if (end == ReceivedEvents.End.BROKEN) {
        endpoints.redial(endpoint);
        LockSupport.parkNanos(PAUSE_AFTER_FAILURE_NANOS);
      }
      next = stream.next();
      member += 1 + random.nextInt(endpoints.names().size());
    }
  }

  private boolean isDone() {
    return next > lastRevision.get()
        || receivedEvents.isFull()
        || Thread.currentThread().isInterrupted();
  }

  private ReceivedEvents.End follow(WatcherStream stream) {
    long progressRequested = recorder.now();
    long moveAt = progressRequested + between(SHORTEST_STAY_MS, LONGEST_STAY_MS);
    long replaceAt = progressRequested + between(SHORTEST_SECOND_MS, LONGEST_SECOND_MS);
    while (!stream.isClosed()) {
      long now = recorder.now();
      next = stream.next();
      if (isDone() || now > moveAt) {
        return ReceivedEvents.End.CLOSED;
      }
      if (now - stream.lastReceived() > SILENCE_NANOS) {
        return ReceivedEvents.End.BROKEN;
      }
      if (now - progressRequested > PROGRESS_NANOS) {
        progressRequested = now;
        stream.requestProgress();
      }
      if (now > replaceAt && next > 0) {
        replaceAt = now + between(SHORTEST_SECOND_MS, LONGEST_SECOND_MS);
        stream.replaceSecond(someKeys(), !plan.mayBeEtcd());
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return stream.isCompacted() ? ReceivedEvents.End.COMPACTED : ReceivedEvents.End.BROKEN;
  }

  /// @return nanoseconds
  private long between(int leastMillis, int mostMillis) {
    return Duration.ofMillis(random.nextInt(leastMillis, mostMillis)).toNanos();
  }

  private WatchCreateRequest.Builder allKeys() {
    Keys all = Keys.everything(plan);
    return WatchCreateRequest.newBuilder()
        .setKey(all.first())
        .setRangeEnd(all.end())
        .setPrevKv(true);
  }

  private WatchCreateRequest someKeys() {
    var someKeys = randomKeys();
    boolean wantsProgress = someKeys.getProgressNotify() || random.nextBoolean();
    return someKeys
        .setProgressNotify(wantsProgress && !plan.mayBeEtcd())
        .setPrevKv(someKeys.getPrevKv() && !plan.mayBeEtcd())
        .build();
  }

  private WatchCreateRequest.Builder randomKeys() {
    long past = Math.max(1, next - random.nextInt(PAST));
    return switch (random.nextInt(5)) {
      case 0 -> {
        ByteString key = Keys.shared(plan).key(random.nextInt(plan.keys()));
        yield WatchCreateRequest.newBuilder().setKey(key).setStartRevision(past);
      }
      case 1 -> allKeys().addFilters(FilterType.NOPUT).setStartRevision(past);
      case 2 ->
          allKeys()
              .addFilters(FilterType.NODELETE)
              .setPrevKv(false)
              .setFragment(true)
              .setStartRevision(past);
      case 3 -> keysOfLeases().setStartRevision(past);
      default -> allKeys().setStartRevision(next + future());
    };
  }

  /// Watches the keys of leases. They change so rarely that there are progress notifications in
  /// between.
  private WatchCreateRequest.Builder keysOfLeases() {
    Keys leased = Keys.leased(plan);
    return WatchCreateRequest.newBuilder()
        .setKey(leased.first())
        .setRangeEnd(leased.end())
        .setProgressNotify(true);
  }

  /// Returns how far a start revision is in the future.
  private long future() {
    return plan.mayBeEtcd() ? 0 : random.nextInt(FUTURE);
  }
}
