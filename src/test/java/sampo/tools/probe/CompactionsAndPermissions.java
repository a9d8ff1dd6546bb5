package sampo.tools.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.Event;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Operation;
import sampo.tools.verify.Outcome;
import sampo.tools.verify.compactions.CompactionChecker;
import sampo.tools.verify.leases.LeaseHistory;
import sampo.tools.verify.leases.LeaseOperation;
import sampo.tools.verify.permissions.PermissionChecker;
import sampo.tools.verify.watches.EventHistory;
import sampo.tools.verify.watches.EventHistoryChecker;
import sampo.tools.verify.watches.StreamTranscript;

/// Adds clients to one run of a [Probe] that compact, read old revisions, change permissions and
/// watch as a user, and checks what they record. At the end it compacts once more, even without
/// history readers.
public final class CompactionsAndPermissions implements Extension {

  private final int historyReaders;
  private final int permissionClients;
  private final Duration longestCompactionInterval;
  private @Nullable Context context;
  private @Nullable CompactionHistory compactions;
  private @Nullable PermissionHistory permissions;
  private @Nullable SideChecker finished;

  /// @param historyReaders clients that read old revisions; if there are any, one more client
  ///   compacts
  /// @param permissionClients clients that watch keys in the name of a user; if there are any, one
  ///   more client changes the permissions of that user. Authentication must be enabled, and all
  ///   connections must be in the name of root ([sampo.tools.client.Login]).
  public CompactionsAndPermissions(
      int historyReaders, int permissionClients, Duration longestCompactionInterval) {
    this.historyReaders = historyReaders;
    this.permissionClients = permissionClients;
    this.longestCompactionInterval = longestCompactionInterval;
  }

  /// Starts a probe with these clients.
  public Probe start(Plan plan) {
    return start(plan, Probe.LONGEST_LEASE_USE);
  }

  Probe start(Plan plan, Duration longestLeaseUse) {
    if (plan.revisions() != Plan.Revisions.OURS || plan.sideCounts().watchers() == 0) {
      throw new IllegalArgumentException("the plan needs watchers, and a store of its own");
    }
    return Probe.start(plan, longestLeaseUse, this);
  }

  @Override
  public List<Runnable> clients(Context shared) {
    Plan plan = shared.plan();
    Endpoints endpoints = shared.endpoints();
    Recorder recorder = shared.recorder();
    ReceivedEvents events = shared.receivedEvents();
    BooleanSupplier isStopped = shared.isStopped();
    context = shared;
    compactions = new CompactionHistory(shared.before(), endpoints, recorder);
    permissions = new PermissionHistory(plan);
    var clients = new ArrayList<Runnable>();
    for (int i = 0; i < historyReaders; i++) {
      clients.add(
          new HistoryReader(
              i,
              plan,
              shared.before(),
              endpoints,
              compactions(),
              () -> isStopped.getAsBoolean() || events.isFull()));
    }
    for (int i = 0; i < permissionClients; i++) {
      clients.add(new PermissionClient(i, plan, endpoints, recorder, permissions(), isStopped));
    }
    if (permissionClients > 0) {
      clients.add(new PermissionChanger(plan, endpoints, recorder, permissions(), isStopped));
    }
    if (historyReaders > 0) {
      clients.add(
          new Compactor(
              plan,
              longestCompactionInterval,
              endpoints,
              recorder,
              events,
              compactions(),
              isStopped));
    }
    return clients;
  }

  private Context context() {
    return Objects.requireNonNull(context);
  }

  private CompactionHistory compactions() {
    return Objects.requireNonNull(compactions);
  }

  PermissionHistory permissions() {
    return Objects.requireNonNull(permissions);
  }

  @Override
  public long compactRevision() {
    return compactions().highestSent();
  }

  @Override
  public List<StreamTranscript> savedEvents() {
    return compactions().savedEvents();
  }

  @Override
  public void declare(EventHistory events, EventHistoryChecker writes) {
    for (Operation operation : compactions().operations()) {
      if (operation.request() instanceof CompactionRequest request
          && !(operation.outcome() instanceof Outcome.Refused)
          && request.getRevision() <= events.lastRevision()) {
        events.compacted(request.getRevision(), operation.call());
      }
    }
    permissions().puts().forEach(put -> writes.attemptedPut(put.key(), put.value()));
  }

  @Override
  public void check(SideChecker checker, long lastRevision) {
    var ofPermissions = new PermissionChecker(permissions().changes(), checker::add);
    permissions().decisions().forEach(ofPermissions::judge);
    compactAndReplay(compactions().firstUncompacted(), lastRevision, checker);
    var ofCompactions =
        new CompactionChecker(checker.eventHistory(), compactions().operations(), checker::add);
    ofCompactions.judge();
    checker.transcripts().forEach(ofCompactions::judge);
    compactions().missingResponses().forEach(what -> checker.add(Guarantee.RESUMABLE, what));
    finished = checker;
  }

  /// Compacts, and reads the event history from each member once more. A watcher from before the
  /// compacted revision must be canceled, and a watcher from that revision on must receive all
  /// events.
  private void compactAndReplay(long first, long last, SideChecker checker) {
    var replay =
        new HistoryReplay(
            context().plan(),
            context().endpoints(),
            context().recorder(),
            context().receivedEvents());
    long middle = first + (last - first + 1) / 2;
    Optional<String> failure = compact(middle);
    if (failure.isPresent()) {
      checker.add(Guarantee.RESUMABLE, "could not be checked after a compaction: " + failure.get());
      return;
    }
    var transcripts = new ArrayList<StreamTranscript>();
    for (String endpoint : context().endpoints().names()) {
      HistoryReplay.Replay fromFirst = replay.read(endpoint, first, last, HistoryReplay.TIMEOUT);
      transcripts.add(fromFirst.transcript());
      if (first < middle && !fromFirst.isCompacted()) {
        checker.add(
            Guarantee.RESUMABLE,
            "was not canceled at " + endpoint + " below the compacted revision");
      }
      HistoryReplay.Replay fromMiddle = replay.read(endpoint, middle, last, HistoryReplay.TIMEOUT);
      transcripts.add(fromMiddle.transcript());
      if (fromMiddle.next() <= last) {
        checker.add(Guarantee.RESUMABLE, "did not receive all later events at " + endpoint);
      }
      for (long revision : new long[] {Math.max(1, middle - 1), middle, last}) {
        var at = Keys.everything(context().plan()).all().toBuilder().setRevision(revision).build();
        var _ = compactions().read(Call.OBSERVER, endpoint, at, context().plan().deadline());
      }
    }
    checker.eventHistory().compacted(middle, Long.MIN_VALUE);
    transcripts.forEach(checker::add);
  }

  /// @return the reason if the compaction failed
  private Optional<String> compact(long revision) {
    String endpoint = context().endpoints().names().getFirst();
    Outcome outcome =
        compactions().compact(Call.OBSERVER, endpoint, revision, true, HistoryReplay.TIMEOUT);
    if (!(outcome instanceof Outcome.Answered)) {
      return Optional.of(outcome.toString());
    }
    try {
      for (String other : context().endpoints().names()) {
        // After a linearizable read, the member knows of the compaction.
        var _ =
            context()
                .endpoints()
                .call(other, Keys.shared(context().plan()).all(), HistoryReplay.TIMEOUT);
      }
      return Optional.empty();
    } catch (StatusRuntimeException failure) {
      return Optional.of(String.valueOf(failure.getMessage()));
    }
  }

  /// Returns the number of compactions, or of reads at old revisions, with a kind of outcome.
  long count(Class<? extends Message> request, Class<? extends Outcome> outcome) {
    return compactions().operations().stream()
        .filter(operation -> request.isInstance(operation.request()))
        .filter(operation -> outcome.isInstance(operation.outcome()))
        .count();
  }

  /// Returns the number of leases that were renewed, then expired, and deleted their keys.
  long expiries() {
    Set<Long> ended =
        context()
            .receivedEvents()
            .distinctEvents()
            .filter(event -> event.getType() == Event.EventType.DELETE)
            .map(event -> event.getPrevKv().getLease())
            .collect(Collectors.toSet());
    return context().leases().stream()
        .filter(lease -> ended.contains(lease.id()))
        .filter(lease -> lease.operations(LeaseOperation.Revoked.class).findAny().isEmpty())
        .filter(lease -> lease.operations(LeaseOperation.Confirmed.class).count() > 1)
        .count();
  }

  /// Returns the number of watchers of the user that were created, or that were denied.
  long decisions(boolean isCreated) {
    return permissions().decisions().stream().filter(made -> made.isCreated() == isCreated).count();
  }

  /// Whether a compaction succeeded, and both kept and compacted revisions were read.
  public boolean hasCompactedAndRead() {
    return count(CompactionRequest.class, Outcome.Answered.class) > 0
        && count(RangeRequest.class, Outcome.Answered.class) > 0
        && count(RangeRequest.class, Outcome.Refused.class) > 0;
  }

  @Override
  public List<SideFindings.Subject> subjects() {
    var subjects = new ArrayList<SideFindings.Subject>();
    long compacted = count(CompactionRequest.class, Outcome.Answered.class);
    if (compacted > 0) {
      subjects.add(
          new SideFindings.Subject(
              "the past",
              String.format(
                  Locale.ROOT,
                  "past          %,d compactions, %,d reads of what was, %,d of what was compacted",
                  compacted,
                  count(RangeRequest.class, Outcome.Answered.class),
                  count(RangeRequest.class, Outcome.Refused.class))));
    }
    int changes = permissions().changes().size();
    if (changes > 0) {
      subjects.add(
          new SideFindings.Subject(
              "rights",
              String.format(
                  Locale.ROOT,
                  "rights        %,d times changed; %,d watches were given and %,d denied",
                  changes,
                  decisions(true),
                  decisions(false))));
    }
    return subjects;
  }

  /// Writes the event history and everything that the side clients recorded to a file, for people
  /// to read. It writes nothing if no member sent the event history.
  public void writeTranscript(Path file) {
    if (finished != null) {
      try (PrintWriter writer = new PrintWriter(file.toFile(), UTF_8)) {
        write(finished, writer);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }

  private void write(SideChecker checker, PrintWriter out) {
    out.println("# violations");
    checker.result().violations().forEach(out::println);
    out.println("# events");
    checker.eventHistory().events().forEach(event -> out.println(text(event)));
    for (LeaseHistory lease : checker.leases()) {
      out.println("# " + lease);
      lease.operations().forEach(out::println);
    }
    out.println("# permissions");
    permissions().changes().forEach(out::println);
    permissions().decisions().forEach(out::println);
    out.println("# compactions and reads at old revisions");
    compactions().operations().forEach(out::println);
    for (StreamTranscript transcript : checker.transcripts()) {
      out.println("# " + transcript.who());
      transcript.lines().forEach(line -> out.println(text(line)));
    }
  }

  private static String text(StreamTranscript.Line line) {
    return switch (line) {
      case StreamTranscript.Sent(var request) ->
          "sent " + TextFormat.printer().emittingSingleLine(true).printToString(request);
      case StreamTranscript.Compacted(var revision) ->
          "everything before " + revision + " is compacted";
      case StreamTranscript.Received(var nanos, var response) ->
          "%.3f s %s"
              .formatted(
                  nanos / 1e9,
                  TextFormat.printer().emittingSingleLine(true).printToString(response));
    };
  }

  private static String text(Event event) {
    return TextFormat.printer().emittingSingleLine(true).printToString(event);
  }
}
