package sampo.tools.probe;

import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.CompactionResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.tools.verify.Operation;
import sampo.tools.verify.Outcome;
import sampo.tools.verify.watches.StreamTranscript;

/// The history of all compactions and of all reads at old revisions, and the events that were saved
/// before a compaction.
final class CompactionHistory {

  private final Endpoints endpoints;
  private final Recorder recorder;
  private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
  private final Queue<StreamTranscript> savedEvents = new ConcurrentLinkedQueue<>();
  private final Queue<String> missingResponses = new ConcurrentLinkedQueue<>();
  private final AtomicLong highestSent;
  private final AtomicLong newest;
  private final long before;

  /// @param before the last store revision before the workload
  CompactionHistory(long before, Endpoints endpoints, Recorder recorder) {
    this.endpoints = endpoints;
    this.recorder = recorder;
    this.before = before;
    this.highestSent = new AtomicLong();
    this.newest = new AtomicLong(before);
  }

  /// Returns the highest existing revision that a client has tried to compact, or 0.
  long highestSent() {
    return highestSent.get();
  }

  /// Returns the first revision of the workload that no client has tried to compact.
  long firstUncompacted() {
    return Math.max(before + 1, highestSent.get());
  }

  /// Returns the newest store revision in any response.
  long newest() {
    return newest.get();
  }

  /// Sends a compaction to one member and records it.
  ///
  /// @param client the number of the client; clients that run at the same time have different
  ///   numbers
  Outcome compact(int client, String endpoint, long revision, boolean physical, Duration deadline) {
    if (revision <= newest.get()) {
      highestSent.accumulateAndGet(revision, Math::max);
    }
    return call(
        client,
        endpoint,
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical).build(),
        deadline);
  }

  /// Reads all keys at a revision from one member and records the read.
  Outcome read(int client, String endpoint, RangeRequest all, Duration deadline) {
    return call(client, endpoint, all, deadline);
  }

  private Outcome call(int client, String endpoint, Message request, Duration deadline) {
    long called = recorder.now();
    Outcome outcome = Outcome.UNKNOWN;
    try {
      Message response = endpoints.call(endpoint, request, deadline);
      newest.accumulateAndGet(revision(response), Math::max);
      outcome = new Outcome.Answered(response);
    } catch (StatusRuntimeException failure) {
      outcome = errorOf(failure).map(CompactionHistory::toOutcome).orElse(Outcome.UNKNOWN);
    }
    operations.add(new Operation(client, called, recorder.now(), request, outcome));
    return outcome;
  }

  private static Outcome toOutcome(EtcdError error) {
    return new Outcome.Refused(error);
  }

  private static Optional<EtcdError> errorOf(StatusRuntimeException failure) {
    return Optional.ofNullable(failure.getStatus().getDescription())
        .flatMap(EtcdError::ofText)
        .filter(error -> error == EtcdError.COMPACTED || error == EtcdError.FUTURE_REVISION);
  }

  private static long revision(Message response) {
    return switch (response) {
      case CompactionResponse compaction -> compaction.getHeader().getRevision();
      case RangeResponse range -> range.getHeader().getRevision();
      default ->
          throw new IllegalArgumentException("neither a compaction nor a range: " + response);
    };
  }

  /// Records that a revision exists.
  void addRevision(long revision) {
    newest.accumulateAndGet(revision, Math::max);
  }

  /// Keeps the events of some revisions, which may be compacted from now on.
  void save(StreamTranscript events) {
    savedEvents.add(events);
  }

  /// Returns the events that were saved before their revisions were compacted.
  List<StreamTranscript> savedEvents() {
    return List.copyOf(savedEvents);
  }

  /// Records that a watcher did not receive a response that it should have received.
  void reportMissing(String what) {
    missingResponses.add(what);
  }

  List<String> missingResponses() {
    return List.copyOf(missingResponses);
  }

  /// Returns all operations, roughly in the order of their responses.
  List<Operation> operations() {
    return List.copyOf(operations);
  }
}
