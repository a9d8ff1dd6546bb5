package sampo.tools.probe;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.LiveHistory;
import sampo.tools.verify.Operation;
import sampo.tools.verify.Outcome;
import sampo.tools.verify.Verdict;
import sampo.tools.verify.watches.EventHistory;
import sampo.tools.verify.watches.StreamTranscript;

/// Runs a workload on a cluster and judges its history:
///
/// 1. [#start] checks that the prefix is empty and starts all clients.
/// 2. [#stop] stops the clients, waits for the leases to end, and lets every watcher receive all
///    events.
/// 3. [#judge] reads the event history from every member, and checks all guarantees.
/// 4. [#cleanUp] deletes the keys.
public final class Probe implements AutoCloseable {

  private static final int ROUNDS = 5;
  private static final int MAX_LOOKUPS = 20_000;

  /// The longest time for which a lease client uses one lease.
  static final Duration LONGEST_LEASE_USE = Duration.ofSeconds(9);

  private final Plan plan;
  private final Extension extension;
  private final Keys allKeys;
  private final Keys keys;
  private final Endpoints endpoints;
  private final Recorder recorder = new Recorder();
  private final SideClients sideClients;
  private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
  private final long before;
  private final long started;
  private long length;
  private long lastRevision;
  private boolean allReceived;
  private Optional<SideChecker> checker = Optional.empty();
  private volatile boolean isStopped;

  private Probe(Plan plan, Duration longestLeaseUse, Extension extension, Endpoints endpoints) {
    this.plan = plan;
    this.extension = extension;
    this.endpoints = endpoints;
    this.allKeys = Keys.everything(plan);
    this.keys = Keys.shared(plan);
    RangeResponse found = (RangeResponse) endpoints.callAny(allKeys.all(), plan.deadline(), ROUNDS);
    if (found.getCount() > 0) {
      throw new PrefixInUse(plan.prefix(), found.getCount());
    }
    this.before = found.getHeader().getRevision();
    this.started = recorder.now();
    this.sideClients =
        new SideClients(plan, longestLeaseUse, extension, before, endpoints, recorder);
  }

  /// Checks that the prefix is empty, and starts the clients.
  ///
  /// @throws PrefixInUse if there are keys under the prefix
  /// @throws StatusRuntimeException if no member answers
  public static Probe start(Plan plan) {
    return start(plan, LONGEST_LEASE_USE, Extension.NONE);
  }

  static Probe start(Plan plan, Duration longestLeaseUse, Extension extension) {
    Endpoints endpoints = new Endpoints(plan.endpoints(), plan.dial());
    try {
      Probe probe = new Probe(plan, longestLeaseUse, extension, endpoints);
      for (int i = 0; i < plan.clients(); i++) {
        probe.clients.execute(
            new KeyClient(i, plan, endpoints, probe.recorder, () -> probe.isStopped));
      }
      return probe;
    } catch (RuntimeException failure) {
      endpoints.close();
      throw failure;
    }
  }

  /// Returns the recorded calls.
  public Recorder recorder() {
    return recorder;
  }

  /// Lets all clients use a new member in the place of one that was removed from the cluster.
  ///
  /// @param old the endpoint of the removed member
  /// @param by the endpoint of the new one
  public void replaceEndpoint(String old, String by) {
    endpoints.replace(old, by);
  }

  /// Stops the clients and waits for all leases to end. Then it puts one more key, reads all keys
  /// from every member, and waits until every watcher has received this last event.
  public void stop() throws InterruptedException {
    isStopped = true;
    clients.shutdown();
    if (!clients.awaitTermination(2 * plan.deadline().toNanos(), TimeUnit.NANOSECONDS)) {
      throw new IllegalStateException("clients do not stop");
    }
    length = recorder.now() - started;
    sideClients.stopOthers();
    lastRevision = writeLast();
    for (String endpoint : endpoints.names()) {
      var _ = call(Kind.RANGE, endpoint, keys.all());
    }
    allReceived = sideClients.stopWatchers(lastRevision);
  }

  /// @return the revision of the put; the revision before the workload if no member answers
  private long writeLast() {
    for (int i = 0; i < ROUNDS * endpoints.names().size(); i++) {
      String endpoint = endpoints.names().get(i % endpoints.names().size());
      Message put = Keys.put(keys.key(0), Call.OBSERVER + "." + i);
      if (call(Kind.PUT, endpoint, put) instanceof Outcome.Answered(PutResponse answer)) {
        return answer.getHeader().getRevision();
      }
    }
    return before;
  }

  private Outcome call(Kind kind, String endpoint, Message request) {
    long called = recorder.now();
    Outcome outcome = Outcome.UNKNOWN;
    Status status = Status.OK;
    try {
      outcome = new Outcome.Answered(endpoints.call(endpoint, request, plan.deadline()));
    } catch (StatusRuntimeException failure) {
      status = failure.getStatus();
    }
    long ended = recorder.now();
    Operation operation = new Operation(Call.OBSERVER, called, ended, request, outcome);
    recorder.add(new Call(kind, endpoint, operation, status, ended - called));
    return outcome;
  }

  /// Checks the workload, which must have been stopped.
  public Findings judge() {
    List<Call> calls = recorder.calls();
    LiveHistory history = new LiveHistory(recorder.operations(), before);
    List<AcknowledgedWrite> writes =
        calls.stream().flatMap(call -> AcknowledgedWrite.by(call.operation())).toList();
    checker = newChecker();
    Durability durability = durability(writes);
    explain(history);
    checker.ifPresent(found -> found.check(calls, writes, endpoints));
    long started = System.nanoTime();
    Verdict verdict =
        verdict(history, checker.map(SideChecker::revisionsOfSideClients).orElse(Set.of()));
    long judging = System.nanoTime() - started;
    checker.ifPresent(found -> extension.check(found, lastRevision));
    return new Findings(
        plan,
        calls,
        Duration.ofNanos(length),
        new Findings.RevisionSpan(before, history.lastRevision(), history.revisionsOfOthers()),
        verdict,
        durability,
        sideFindings(),
        Duration.ofNanos(judging));
  }

  private Durability durability(List<AcknowledgedWrite> writes) {
    if (checker.isEmpty() && extension.compactRevision() > 0) {
      return new Durability.Unread("compacted, and the events before were not read");
    }
    return Durability.check(endpoints, writes, firstUncompacted(), plan.deadline());
  }

  private void explain(LiveHistory history) {
    if (history.unknownWrites() > 0 || plan.revisions() == Plan.Revisions.OURS) {
      RevisionLookup revisionLookup = new RevisionLookup(endpoints, keys, plan.deadline());
      if (extension.compactRevision() > 0) {
        checker.ifPresent(
            found -> revisionLookup.explain(history, found.eventHistory(), firstUncompacted()));
      }
      revisionLookup.explain(history, MAX_LOOKUPS);
    }
  }

  /// Returns the first revision of the workload that no client has tried to compact.
  private long firstUncompacted() {
    return Math.max(before + 1, extension.compactRevision());
  }

  /// @return empty if there are no watchers, or if no member sends the event history
  private Optional<SideChecker> newChecker() {
    if (plan.sideCounts().watchers() == 0 || lastRevision == before) {
      return Optional.empty();
    }
    var replay = new HistoryReplay(plan, endpoints, recorder, sideClients.receivedEvents());
    List<StreamTranscript> transcripts = replay.ofAllMembers(firstUncompacted(), lastRevision);
    if (transcripts.isEmpty()) {
      return Optional.empty();
    }
    EventHistory eventHistory =
        EventHistory.of(
            Stream.concat(extension.savedEvents().stream(), transcripts.stream())
                .flatMap(StreamTranscript::received)
                .flatMap(received -> received.response().getEventsList().stream()));
    return Optional.of(new SideChecker(plan, sideClients, extension, eventHistory, transcripts));
  }

  private SideFindings sideFindings() {
    if (plan.sideCounts().watchers() == 0) {
      return new SideFindings.NotRun();
    }
    if (checker.isEmpty()) {
      return new SideFindings.Unread("no member sent the event history");
    }
    if (!allReceived) {
      checker
          .get()
          .add(Guarantee.RELIABLE, "did not receive all events up to " + lastRevision + " in time");
    }
    return checker.get().result();
  }

  private Verdict verdict(LiveHistory history, Set<Long> revisionsOfLeases) {
    return switch (plan.revisions()) {
      case OURS -> history.checkExclusive(revisionsOfLeases);
      case SHARED ->
          history.unknownWrites() > 0 && !history.unexplainedRevisions().isEmpty()
              ? new Verdict.Undecided(0)
              : history.checkShared();
    };
  }

  /// Returns the events of all keys under the prefix after [#judge]. Empty if no member sent them.
  public Optional<EventHistory> eventHistory() {
    return checker.map(SideChecker::eventHistory);
  }

  /// Deletes all keys under the prefix.
  ///
  /// @return whether no key is left
  public boolean cleanUp() {
    try {
      endpoints.callAny(allKeys.deleteAll(), plan.deadline(), ROUNDS);
      RangeResponse left =
          (RangeResponse) endpoints.callAny(allKeys.all(), plan.deadline(), ROUNDS);
      return left.getCount() == 0;
    } catch (StatusRuntimeException noAnswer) {
      return false;
    }
  }

  /// Stops the clients without a result, and deletes the keys. A client that still ran would write
  /// them again.
  public void abort() {
    isStopped = true;
    sideClients.close();
    clients.close();
    var _ = cleanUp();
  }

  @Override
  public void close() {
    isStopped = true;
    clients.shutdownNow();
    sideClients.close();
    endpoints.close();
  }
}
