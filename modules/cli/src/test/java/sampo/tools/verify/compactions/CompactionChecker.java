package sampo.tools.verify.compactions;

import static sampo.tools.verify.Guarantee.COMPACTED_FOR_GOOD;
import static sampo.tools.verify.Guarantee.COMPACTS_FORWARD;
import static sampo.tools.verify.Guarantee.KEPT_BY_COMPACTIONS;

import com.google.protobuf.Message;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.CompactionResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Operation;
import sampo.tools.verify.Outcome;
import sampo.tools.verify.Violation;
import sampo.tools.verify.watches.EventHistory;
import sampo.tools.verify.watches.StreamTranscript;

/// Compares compactions, and reads of all keys at given revisions, with each other and with the
/// event history.
///
/// A request that was sent after a response arrived must respect that response. A request that runs
/// at the same time as a compaction may take effect before or after it. A serializable read may be
/// answered by a member that does not know of a compaction yet.
public final class CompactionChecker {

  private static final long NEVER = -1;

  private final EventHistory eventHistory;
  private final Consumer<Violation> violations;
  private final List<Operation> all;
  private final List<Operation> attempts;

  /// @param eventHistory the events of all keys that were read
  /// @param operations compactions, and reads of all keys at a revision; no other client compacts
  public CompactionChecker(
      EventHistory eventHistory, List<Operation> operations, Consumer<Violation> violations) {
    this.eventHistory = eventHistory;
    this.violations = violations;
    this.all = List.copyOf(operations);
    this.attempts = all.stream().filter(this::mayCompact).toList();
  }

  private boolean mayCompact(Operation operation) {
    return operation.request() instanceof CompactionRequest request
        && !(operation.outcome() instanceof Outcome.Refused)
        && request.getRevision() <= eventHistory.lastRevision();
  }

  /// Judges all operations.
  public void judge() {
    for (Operation operation : all) {
      switch (operation.request()) {
        case CompactionRequest request -> judge(operation, request);
        case RangeRequest request -> judge(operation, request);
        default -> throw new IllegalArgumentException("no compaction and no read: " + operation);
      }
    }
    new KeysByRevision(eventHistory)
        .differences(reads(), (read, why) -> report(KEPT_BY_COMPACTIONS, read, why));
  }

  private List<Operation> reads() {
    return all.stream()
        .filter(operation -> operation.request() instanceof RangeRequest && succeeded(operation))
        .toList();
  }

  private void judge(Operation compaction, CompactionRequest request) {
    long revision = request.getRevision();
    switch (compaction.outcome()) {
      case Outcome.Answered(var response) -> {
        if (revision <= compactedBefore(compaction)) {
          report(COMPACTS_FORWARD, compaction, "though that revision was compacted already");
        }
        if (revision > revision(response)) {
          report(COMPACTS_FORWARD, compaction, "though there was no such revision");
        }
      }
      case Outcome.Refused(var error) ->
          judgeError(compaction, error, COMPACTS_FORWARD, revision, other -> other >= revision);
      case Outcome.Unknown _ -> {}
    }
  }

  private void judge(Operation read, RangeRequest request) {
    long revision = request.getRevision();
    switch (read.outcome()) {
      case Outcome.Answered _ -> {
        long compacted = compactedBefore(read);
        if (!request.getSerializable() && revision < compacted) {
          report(
              COMPACTED_FOR_GOOD, read, "though everything before " + compacted + " was compacted");
        }
      }
      case Outcome.Refused(var error) -> {
        if (!request.getSerializable() || error != EtcdError.FUTURE_REVISION) {
          judgeError(read, error, KEPT_BY_COMPACTIONS, revision, other -> other > revision);
        }
      }
      case Outcome.Unknown _ -> {}
    }
  }

  /// @param excuses tests whether the compaction of another revision justifies the error
  private void judgeError(
      Operation operation,
      EtcdError error,
      Guarantee guarantee,
      long revision,
      Predicate<Long> excuses) {
    if (error == EtcdError.COMPACTED) {
      boolean isExcused =
          attempts.stream()
              .filter(attempt -> attempt.call() <= operation.end())
              .anyMatch(attempt -> excuses.test(revisionOf(attempt)));
      if (!isExcused) {
        report(guarantee, operation, "though no client had compacted that revision");
      }
    } else if (revision <= knownBefore(operation)) {
      report(guarantee, operation, "though that revision was known");
    }
  }

  /// Returns the revision below which everything was known to be compacted when an operation was
  /// sent.
  private long compactedBefore(Operation operation) {
    return endedBefore(operation).mapToLong(CompactionChecker::compactedBelow).max().orElse(NEVER);
  }

  private static long compactedBelow(Operation operation) {
    return switch (operation.request()) {
      case CompactionRequest request when succeeded(operation) || isCompacted(operation) ->
          request.getRevision();
      case RangeRequest request when isCompacted(operation) -> request.getRevision() + 1;
      default -> NEVER;
    };
  }

  /// Returns the newest revision that was known when an operation was sent.
  private long knownBefore(Operation operation) {
    return endedBefore(operation)
        .flatMapToLong(other ->
            other.outcome() instanceof Outcome.Answered(var response)
                ? LongStream.of(revision(response))
                : LongStream.empty())
        .max()
        .orElse(NEVER);
  }

  private Stream<Operation> endedBefore(Operation operation) {
    return all.stream().filter(other -> other.end() < operation.call());
  }

  private static boolean succeeded(Operation operation) {
    return operation.outcome() instanceof Outcome.Answered;
  }

  private static boolean isCompacted(Operation operation) {
    return operation.outcome() instanceof Outcome.Refused(var error)
        && error == EtcdError.COMPACTED;
  }

  private static long revisionOf(Operation compaction) {
    return ((CompactionRequest) compaction.request()).getRevision();
  }

  private static long revision(Message response) {
    return switch (response) {
      case CompactionResponse compaction -> compaction.getHeader().getRevision();
      case RangeResponse range -> range.getHeader().getRevision();
      default -> throw new IllegalArgumentException("no compaction and no read: " + response);
    };
  }

  /// Judges the compactions in watch responses: a client must have requested each of them.
  public void judge(StreamTranscript transcript) {
    transcript
        .received()
        .filter(received -> received.response().getCompactRevision() != 0)
        .filter(received ->
            attempts.stream()
                .noneMatch(attempt ->
                    attempt.call() <= received.nanos()
                        && revisionOf(attempt) == received.response().getCompactRevision()))
        .forEach(received ->
            violations.accept(
                new Violation(
                    KEPT_BY_COMPACTIONS,
                    transcript.who(),
                    "received a compaction that no client had requested: "
                        + received.response().getCompactRevision())));
  }

  private void report(Guarantee guarantee, Operation operation, String why) {
    violations.accept(new Violation(guarantee, "the operation", operation + ", " + why));
  }
}
