package sampo.tools.probe;

import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Violation;
import sampo.tools.verify.leases.LeaseChecker;
import sampo.tools.verify.leases.LeaseHistory;
import sampo.tools.verify.leases.LeaseOperation;
import sampo.tools.verify.watches.EventHistory;
import sampo.tools.verify.watches.EventHistoryChecker;
import sampo.tools.verify.watches.StreamChecker;
import sampo.tools.verify.watches.StreamTranscript;

/// Checks everything that the side clients recorded about watches and leases. It compares the
/// records with the event history, and the event history with the writes of all clients.
final class SideChecker {

  private static final int ROUNDS = 3;

  private final Plan plan;
  private final SideClients sideClients;
  private final List<StreamTranscript> transcripts;
  private final EventHistory eventHistory;
  private final Extension extension;
  private final List<Violation> violations = new ArrayList<>();

  /// @param eventHistory the events of all keys under the prefix, from the first to the last
  /// @param replays the same events, as each member sent them at the end
  SideChecker(
      Plan plan,
      SideClients sideClients,
      Extension extension,
      EventHistory eventHistory,
      List<StreamTranscript> replays) {
    this.plan = plan;
    this.sideClients = sideClients;
    this.eventHistory = eventHistory;
    this.extension = extension;
    this.transcripts = new ArrayList<>(sideClients.receivedEvents().transcripts());
    this.transcripts.addAll(replays);
  }

  /// Returns the events of all keys.
  EventHistory eventHistory() {
    return eventHistory;
  }

  /// Returns the revisions that changed keys of leases, keys that permissions protect, or keys of
  /// clients outside of the workload. The recorder does not have the calls that wrote them.
  Set<Long> revisionsOfSideClients() {
    return Stream.of(Keys.leased(plan), Keys.protectedByPermissions(plan), Keys.ofOthers(plan))
        .flatMap(this::events)
        .map(event -> event.getKv().getModRevision())
        .collect(Collectors.toSet());
  }

  private Stream<Event> events(Keys keys) {
    return eventHistory.events().filter(event -> event.getKv().getKey().startsWith(keys.first()));
  }

  private EventHistory eventsOfLeases(EventHistory all) {
    var first = Keys.leased(plan).first();
    return all.filter(event -> event.getKv().getKey().startsWith(first));
  }

  /// Checks the watch streams, the event history and the leases.
  void check(List<Call> calls, List<AcknowledgedWrite> writes, Endpoints endpoints) {
    EventHistoryChecker checker = new EventHistoryChecker(violations::add);
    extension.declare(eventHistory, checker);
    transcripts.forEach(
        transcript -> StreamChecker.judge(transcript, eventHistory, violations::add));
    calls.forEach(call -> addAttempt(checker, call.operation().request()));
    sideClients.leases().stream()
        .flatMap(lease -> lease.operations(LeaseOperation.Put.class))
        .forEach(put -> checker.attemptedPut(put.key(), put.value()));
    events(Keys.ofOthers(plan))
        .forEach(event -> checker.attemptedPut(event.getKv().getKey(), event.getKv().getValue()));
    writes.forEach(
        write -> checker.acknowledged(eventHistory, write.key(), write.revision(), write.value()));
    try {
      checker.judge(eventHistory, finalPairs(endpoints));
    } catch (StatusRuntimeException failure) {
      add(Guarantee.NEVER_WRONG, "could not be compared with the keys: " + failure.getMessage());
    }
    Map<Long, Long> seen = seen();
    LeaseChecker leases =
        new LeaseChecker(
            eventsOfLeases(eventHistory),
            revision -> seen.getOrDefault(revision, Long.MAX_VALUE),
            violations::add);
    leases.judge(sideClients.leases());
  }

  private List<KeyValue> finalPairs(Endpoints endpoints) {
    var read =
        Keys.everything(plan).all().toBuilder().setRevision(eventHistory.lastRevision()).build();
    return ((RangeResponse) endpoints.callAny(read, plan.deadline(), ROUNDS)).getKvsList();
  }

  private static void addAttempt(EventHistoryChecker checker, Message request) {
    switch (request) {
      case PutRequest put -> checker.attemptedPut(put.getKey(), put.getValue());
      case DeleteRangeRequest delete -> checker.attemptedDeletion(delete.getKey());
      case TxnRequest txn ->
          txn.getSuccessList().stream()
              .filter(RequestOp::hasRequestPut)
              .forEach(operation -> addAttempt(checker, operation.getRequestPut()));
      default -> {}
    }
  }

  /// Returns for each revision with a deletion when a client first received it.
  private Map<Long, Long> seen() {
    var seen = new HashMap<Long, Long>();
    transcripts.stream()
        .flatMap(StreamTranscript::received)
        .forEach(received ->
            received.response().getEventsList().stream()
                .filter(event -> event.getType() == Event.EventType.DELETE)
                .forEach(event ->
                    seen.merge(event.getKv().getModRevision(), received.nanos(), Math::min)));
    return seen;
  }

  /// Checks one more watch stream.
  void add(StreamTranscript transcript) {
    StreamChecker.judge(transcript, eventHistory, violations::add);
    transcripts.add(transcript);
  }

  void add(Violation violation) {
    violations.add(violation);
  }

  void add(Guarantee guarantee, String what) {
    violations.add(new Violation(guarantee, "a watcher", what));
  }

  List<StreamTranscript> transcripts() {
    return List.copyOf(transcripts);
  }

  List<LeaseHistory> leases() {
    return sideClients.leases();
  }

  SideFindings.Judged result() {
    ReceivedEvents receivedEvents = sideClients.receivedEvents();
    List<LeaseHistory> leases = sideClients.leases();
    return new SideFindings.Judged(
        new SideFindings.Watches(
            eventHistory.size(),
            receivedEvents.events(),
            transcripts.size(),
            receivedEvents.ended(ReceivedEvents.End.BROKEN),
            (int) transcripts.stream().filter(SideChecker::isCompacted).count(),
            receivedEvents.isFull()),
        new SideFindings.Leases(
            (int) leases.stream().filter(LeaseHistory::wasAlive).count(),
            count(leases, LeaseOperation.Confirmed.class),
            count(leases, LeaseOperation.Revoked.class),
            count(leases, LeaseOperation.Attached.class),
            count(leases, LeaseOperation.Detached.class)
                + count(leases, LeaseOperation.Kept.class)),
        extension.subjects(),
        List.copyOf(violations));
  }

  static boolean isCompacted(StreamTranscript transcript) {
    return transcript
        .received()
        .anyMatch(received -> received.response().getCompactRevision() != 0);
  }

  private static long count(List<LeaseHistory> leases, Class<? extends LeaseOperation> kind) {
    return leases.stream().flatMap(lease -> lease.operations(kind)).count();
  }
}
