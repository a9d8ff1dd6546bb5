package sampo.tools.probe;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.tools.verify.Outcome;
import sampo.tools.verify.watches.StreamTranscript;

/// The only client that compacts. From time to time:
///
/// 1. It reads the newest revision from a member.
/// 2. It saves all events up to that revision, because no member can send them after the
///    compaction.
/// 3. It compacts up to an older revision. Sometimes it sends one more compaction, which must fail.
/// 4. It checks that a watcher with a compacted start revision is canceled.
final class Compactor implements Runnable {

  /// The number of this client in the history; the history readers have numbers from 0 on.
  static final int NUMBER = -2;

  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(300);
  private static final Duration SAVE_TIMEOUT = Duration.ofSeconds(5);

  /// Longer than any pause of a member.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();
  private static final long FAR_FUTURE = 1_000_000_000;
  private static final int NEAR = 100;
  private static final int FAR = 2000;
  private static final int PAST = 200;

  private final Plan plan;
  private final Duration longestPause;
  private final Endpoints endpoints;
  private final Recorder recorder;
  private final ReceivedEvents receivedEvents;
  private final CompactionHistory compactions;
  private final HistoryReplay replay;
  private final BooleanSupplier isStopped;
  private final RandomGenerator random;

  Compactor(
      Plan plan,
      Duration longestPause,
      Endpoints endpoints,
      Recorder recorder,
      ReceivedEvents receivedEvents,
      CompactionHistory compactions,
      BooleanSupplier isStopped) {
    this.plan = plan;
    this.longestPause = longestPause;
    this.endpoints = endpoints;
    this.recorder = recorder;
    this.receivedEvents = receivedEvents;
    this.compactions = compactions;
    this.isStopped = isStopped;
    this.replay = new HistoryReplay(plan, endpoints, recorder, receivedEvents);
    this.random = new SplittableRandom(plan.seed() ^ NUMBER);
  }

  @Override
  public void run() {
    while (!isDone()) {
      pause(random.nextLong(SHORTEST_PAUSE.toNanos(), longestPause.toNanos()));
      if (!isDone()) {
        compactOnce(randomMember());
      }
    }
  }

  private boolean isDone() {
    return isStopped.getAsBoolean()
        || receivedEvents.isFull()
        || Thread.currentThread().isInterrupted();
  }

  private void pause(long nanos) {
    long end = recorder.now() + nanos;
    while (recorder.now() < end && !isDone()) {
      LockSupport.parkNanos(Math.min(POLL_NANOS, nanos));
    }
  }

  private String randomMember() {
    return endpoints.names().get(random.nextInt(endpoints.names().size()));
  }

  private void compactOnce(String endpoint) {
    OptionalLong newest = newest(endpoint);
    if (newest.isEmpty() || !saveEvents(endpoint, newest.getAsLong()) || isDone()) {
      return;
    }
    long revision = revisionToCompact(newest.getAsLong());
    if (revision <= compactions.firstUncompacted()) {
      return;
    }
    boolean physical = random.nextBoolean();
    Outcome outcome = compact(endpoint, revision, physical);
    switch (random.nextInt(6)) {
      case 0 -> compact(randomMember(), revision, physical);
      case 1 -> compact(randomMember(), Math.max(1, revision - random.nextInt(PAST)), physical);
      case 2 -> compact(randomMember(), newest.getAsLong() + FAR_FUTURE, physical);
      default -> {}
    }
    if (outcome instanceof Outcome.Answered) {
      watchCompacted(randomMember(), revision);
    }
  }

  private Outcome compact(String endpoint, long revision, boolean physical) {
    return compactions.compact(NUMBER, endpoint, revision, physical, plan.deadline());
  }

  /// Returns the revision to compact, which is usually far behind the newest one. Otherwise
  /// watchers that reconnect after a fault would miss most events, and there would be little left
  /// to read at the end.
  private long revisionToCompact(long newest) {
    int lag =
        switch (random.nextInt(20)) {
          case 0 -> 0;
          case 1 -> random.nextInt(NEAR);
          default -> random.nextInt(NEAR, FAR);
        };
    long first = compactions.firstUncompacted();
    long newestAllowed = newest - lag;
    return newestAllowed <= first
        ? first
        : newestAllowed - random.nextLong((newestAllowed - first + 1) / 2);
  }

  /// Reads the newest revision from a member. After this linearizable read, the member knows all
  /// acknowledged writes and compactions.
  private OptionalLong newest(String endpoint) {
    try {
      var all = Keys.everything(plan).all();
      var answer = (RangeResponse) endpoints.call(endpoint, all, plan.deadline());
      compactions.addRevision(answer.getHeader().getRevision());
      return OptionalLong.of(answer.getHeader().getRevision());
    } catch (StatusRuntimeException failure) {
      endpoints.redial(endpoint);
      return OptionalLong.empty();
    }
  }

  private boolean saveEvents(String endpoint, long newest) {
    long first = compactions.firstUncompacted();
    if (newest < first) {
      return false;
    }
    HistoryReplay.Replay saved = replay.read(endpoint, first, newest, SAVE_TIMEOUT);
    receivedEvents.add(saved.transcript(), ReceivedEvents.End.CLOSED);
    if (saved.isComplete(newest)) {
      compactions.save(saved.transcript());
      return true;
    }
    return false;
  }

  /// Watches from a compacted revision on, at a member that knows of the compaction. The stream is
  /// opened before the member is asked: if it stays open, the member has not restarted in between.
  private void watchCompacted(String endpoint, long compacted) {
    var keys = Keys.everything(plan);
    WatchCreateRequest all =
        WatchCreateRequest.newBuilder().setKey(keys.first()).setRangeEnd(keys.end()).build();
    WatcherStream stream =
        WatcherStream.open(
            "the watcher below revision " + compacted + " at " + endpoint,
            endpoints.channel(endpoint),
            all,
            receivedEvents,
            recorder::now);
    await(stream, stream::isCreated, SAVE_TIMEOUT);
    if (stream.isCreated() && newest(endpoint).isPresent()) {
      long start = Math.max(1, compacted - 1 - random.nextInt(PAST));
      stream.create(all.toBuilder().setStartRevision(start).build());
      BooleanSupplier isCanceled = () -> SideChecker.isCompacted(stream.transcript());
      if (!await(stream, isCanceled, TIMEOUT) && !stream.isClosed() && !isDone()) {
        compactions.reportMissing(
            "was not canceled at %s after the compaction of %d: it starts at %d"
                .formatted(endpoint, compacted, start));
      }
    }
    receivedEvents.add(withCompaction(stream.close(), compacted), ReceivedEvents.End.CLOSED);
  }

  /// Tells the checker that the member knew of the compaction before the second request, if there
  /// is one.
  private static StreamTranscript withCompaction(StreamTranscript transcript, long compacted) {
    var lines = new ArrayList<StreamTranscript.Line>();
    for (var line : transcript.lines()) {
      if (line instanceof StreamTranscript.Sent && !lines.isEmpty()) {
        lines.add(new StreamTranscript.Compacted(compacted));
      }
      lines.add(line);
    }
    return new StreamTranscript(transcript.who(), lines);
  }

  private boolean await(WatcherStream stream, BooleanSupplier condition, Duration timeout) {
    long end = recorder.now() + timeout.toNanos();
    while (!condition.getAsBoolean() && !stream.isClosed() && !isDone() && recorder.now() < end) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    return condition.getAsBoolean();
  }
}
