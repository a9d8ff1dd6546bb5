package sampo.tools.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ClientInterceptor;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import sampo.api.grpc.ClientPort;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.fixture.JvmMember;
import sampo.tools.client.Login;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Outcome;
import sampo.tools.verify.Violation;

/// The probe accepts the responses of a correct member to watchers and other side clients. It
/// detects wrong responses, even if there are only a few.
///
/// Each workload has its own member. All workloads run at the same time, because they mostly wait:
/// for leases to expire, for compactions and for watchers.
///
/// This class finds a workload that records too little for its checkers to find a wrong response.
@Tag("slow")
final class WatchedWorkloadTest {

  private static final int ENOUGH_CALLS = 1500;
  private static final int ENOUGH_CALLS_WITH_TAMPERING = 500;
  private static final int ENOUGH_COMPACTIONS = 3;
  private static final int ENOUGH_DECISIONS = 300;
  private static final int ENOUGH_WRONG_RESPONSES = 5;

  /// All workloads run at the same time, which takes 40 s on 2 slow cores without other tests.
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  private static final Counts WATCHERS = new Counts(3, 0, 0, 0);
  private static final Counts WITH_LEASES = new Counts(3, 4, 0, 0);
  private static final Counts WITH_COMPACTIONS = new Counts(3, 4, 2, 0);
  private static final Counts WITH_USERS = new Counts(1, 0, 0, 3);
  private static final Duration LONGEST_LEASE_USE = Duration.ofSeconds(2);
  private static final Duration LONGEST_COMPACTION_INTERVAL = Duration.ofMillis(500);

  /// The number of side clients of each kind.
  private record Counts(
      int watchers, int leaseClients, int historyReaders, int permissionClients) {}

  /// The responses of one member.
  private enum Responses {
    CORRECT(WITH_COMPACTIONS),
    CORRECT_FOR_USERS(WITH_USERS),
    SOME_EVENTS_MISSING(
        Guarantee.RELIABLE,
        some(response -> response.getEventsCount() > 0 ? List.of() : List.of(response))),
    SOME_RESPONSES_TWICE(Guarantee.UNIQUE, some(response -> List.of(response, response))),
    SOME_PREVIOUS_PAIRS_MISSING(
        Guarantee.PREVIOUS_PAIR, some(response -> List.of(withoutPrevious(response)))),
    SOME_VALUES_WRONG(Guarantee.NEVER_WRONG, some(response -> List.of(withOtherValues(response)))),
    SOME_PROGRESS_TOO_FAR(
        Guarantee.BOOKMARKABLE, some(response -> List.of(response, progressBeyond(response)))),
    CANCELED_TWICE(
        Guarantee.ANSWERED_ONCE,
        all(response -> isCanceled(response) ? List.of(response, response) : List.of(response))),
    EVENTS_AFTER_CANCELLATION(Guarantee.ANSWERED_ONCE, all(repeatEventsAfterCancellation())),
    PROGRESS_BACKWARDS(
        Guarantee.BOOKMARKABLE,
        all(response -> List.of(isProgressOfOne(response) ? withOldRevision(response) : response))),
    COMPACTION_REVISION_WRONG(
        WITH_COMPACTIONS,
        Guarantee.KEPT_BY_COMPACTIONS,
        all(response -> List.of(withOtherCompaction(response)))),
    TTL_TOO_LONG(
        WITH_LEASES,
        Guarantee.LEASE_NOT_ENDED_EARLY,
        new TamperingInterceptor(
            1,
            LeaseKeepAliveResponse.class,
            renewed -> List.of(renewed.toBuilder().setTTL(renewed.getTTL() + 60).build()))),
    PERMISSION_IGNORED(
        WITH_USERS, Guarantee.PERMITTED, all(response -> List.of(withPermission(response))));

    private final Counts sideCounts;
    private final List<Guarantee> broken;
    private final List<TamperingInterceptor> tampering;

    Responses(Counts sideCounts) {
      this.sideCounts = sideCounts;
      this.broken = List.of();
      this.tampering = List.of();
    }

    Responses(Guarantee broken, TamperingInterceptor tampering) {
      this(WATCHERS, broken, tampering);
    }

    Responses(Counts sideCounts, Guarantee broken, TamperingInterceptor tampering) {
      this.sideCounts = sideCounts;
      this.broken = List.of(broken);
      this.tampering = List.of(tampering);
    }
  }

  /// The results of one workload.
  private record Run(
      Findings findings,
      CompactionsAndPermissions extension,
      boolean isCleanedUp,
      String transcript) {

    SideFindings.Judged judged() {
      return (SideFindings.Judged) findings.sideFindings();
    }
  }

  private static final ExecutorService THREADS = Executors.newVirtualThreadPerTaskExecutor();
  private static final Map<Responses, Future<Run>> RUNS = new ConcurrentHashMap<>();

  @TempDir private static Path folder;

  @BeforeAll
  static void startAll() {
    for (Responses responses : Responses.values()) {
      RUNS.put(responses, THREADS.submit(() -> run(responses)));
    }
  }

  @AfterAll
  static void stopAll() {
    THREADS.shutdownNow();
  }

  private static Run run(Responses responses) throws InterruptedException, IOException {
    try (ClientPort port = new ClientPort(JvmMember.startInRealTime())) {
      var interceptors = new ArrayList<ClientInterceptor>(responses.tampering);
      if (responses.sideCounts.permissionClients() > 0) {
        RootUser.enableAuth(port.channel());
        interceptors.add(new Login(RootUser.NAME, RootUser.NAME));
      }
      Counts counts = responses.sideCounts;
      var extension =
          new CompactionsAndPermissions(
              counts.historyReaders(), counts.permissionClients(), LONGEST_COMPACTION_INTERVAL);
      try (Probe probe = extension.start(plan(port, counts, interceptors), LONGEST_LEASE_USE)) {
        Awaitility.await(responses.name())
            .atMost(TIMEOUT)
            .until(() -> isEnough(probe, extension, responses));
        // The event history that all members send at the end must be right: the judge needs it.
        responses.tampering.forEach(TamperingInterceptor::stop);
        probe.stop();
        Findings findings = probe.judge();
        Path transcript = folder.resolve(responses.name());
        extension.writeTranscript(transcript);
        return new Run(findings, extension, probe.cleanUp(), Files.readString(transcript));
      }
    }
  }

  private static boolean isEnough(
      Probe probe, CompactionsAndPermissions extension, Responses responses) {
    Counts counts = responses.sideCounts;
    int calls = responses.tampering.isEmpty() ? ENOUGH_CALLS : ENOUGH_CALLS_WITH_TAMPERING;
    return probe.recorder().calls().size() >= calls
        && (counts.leaseClients() == 0 || extension.expiries() > 0)
        && (counts.historyReaders() == 0
            || extension.count(CompactionRequest.class, Outcome.class) >= ENOUGH_COMPACTIONS)
        && (counts.permissionClients() == 0
            || extension.permissions().decisions().size() >= ENOUGH_DECISIONS)
        && responses.tampering.stream()
            .allMatch(tampering -> tampering.changes() >= enoughWrongResponses(counts));
  }

  /// Only a few responses are about compactions.
  private static int enoughWrongResponses(Counts counts) {
    return counts.historyReaders() > 0 ? 1 : ENOUGH_WRONG_RESPONSES;
  }

  /// Compactions stay far behind the newest revision, so they need many writes.
  ///
  /// @param interceptors between the clients and the member, the nearest to the member first
  private static Plan plan(
      ClientPort port, Counts sideCounts, List<ClientInterceptor> interceptors) {
    return new Plan(
        List.of("127.0.0.1:" + port.port()),
        endpoint ->
            NettyChannelBuilder.forTarget("dns:///" + endpoint)
                .usePlaintext()
                .intercept(interceptors),
        "watched/",
        4,
        4,
        sideCounts.historyReaders() > 0 ? 1000 : 200,
        Duration.ofSeconds(5),
        1,
        Plan.Revisions.OURS,
        /* mayBeEtcd= */ false,
        new Plan.SideCounts(sideCounts.watchers(), sideCounts.leaseClients()));
  }

  private static Run result(Responses responses) throws InterruptedException, ExecutionException {
    return Objects.requireNonNull(RUNS.get(responses)).get();
  }

  @Test
  void correctResponsesAreAccepted() throws Exception {
    Run run = result(Responses.CORRECT);
    assertThat(run.findings().holds()).as(new FindingsReport(run.findings()).text()).isTrue();
    SideFindings.Judged judged = run.judged();
    assertThat(judged.watches().received()).isGreaterThan(3L * judged.watches().happened());
    assertThat(judged.leases().granted()).isPositive();
    assertThat(run.extension().count(RangeRequest.class, Outcome.Answered.class)).isPositive();
    assertThat(run.extension().count(RangeRequest.class, Outcome.Refused.class)).isPositive();
    assertThat(run.isCleanedUp()).isTrue();
  }

  @Test
  void correctDecisionsAboutPermissionsAreAccepted() throws Exception {
    Run run = result(Responses.CORRECT_FOR_USERS);
    assertThat(run.findings().holds()).as(new FindingsReport(run.findings()).text()).isTrue();
    assertThat(new FindingsReport(run.findings()).text())
        .contains("\npast   ", "\nrights   ", "of watches and leases, of the past, of rights all");
    assertThat(run.extension().permissions().changes()).isNotEmpty();
    assertThat(run.extension().decisions(true)).isPositive();
    assertThat(run.extension().decisions(false)).isPositive();
  }

  @ParameterizedTest
  @EnumSource(
      mode = Mode.EXCLUDE,
      names = {"CORRECT", "CORRECT_FOR_USERS"})
  void wrongResponsesAreDetected(Responses responses) throws Exception {
    Run run = result(responses);
    assertThat(run.findings().holds()).isFalse();
    assertThat(run.judged().violations())
        .extracting(Violation::guarantee)
        .containsAll(responses.broken);
    assertThat(new FindingsReport(run.findings()).text()).contains("promises      NO");
    assertThat(run.transcript())
        .contains("# events")
        .contains(responses.broken.stream().map(Guarantee::toString).toList());
  }

  /// Changes one in 20 responses to watchers.
  private static TamperingInterceptor some(Function<WatchResponse, List<WatchResponse>> change) {
    return new TamperingInterceptor(20, WatchResponse.class, change);
  }

  /// Changes all responses to watchers, for changes that seldom apply.
  private static TamperingInterceptor all(Function<WatchResponse, List<WatchResponse>> change) {
    return new TamperingInterceptor(1, WatchResponse.class, change);
  }

  private static Function<WatchResponse, List<WatchResponse>> repeatEventsAfterCancellation() {
    var earlier = new AtomicReference<>(WatchResponse.getDefaultInstance());
    return response -> {
      if (response.getEventsCount() > 0) {
        earlier.set(response);
      }
      var more = earlier.get().toBuilder().setWatchId(response.getWatchId()).build();
      return isCanceled(response) ? List.of(response, more) : List.of(response);
    };
  }

  private static boolean isCanceled(WatchResponse response) {
    return response.getCanceled() && !response.getCreated() && response.getCompactRevision() == 0;
  }

  private static boolean isProgressOfOne(WatchResponse response) {
    return response.getEventsCount() == 0
        && response.getWatchId() >= 0
        && !response.getCreated()
        && !response.getCanceled();
  }

  private static WatchResponse withOldRevision(WatchResponse response) {
    var other = response.toBuilder();
    other.getHeaderBuilder().setRevision(response.getHeader().getRevision() - 10_000);
    return other.build();
  }

  private static WatchResponse withoutPrevious(WatchResponse response) {
    var other = response.toBuilder();
    other.getEventsBuilderList().forEach(event -> event.clearPrevKv());
    return other.build();
  }

  private static WatchResponse withOtherValues(WatchResponse response) {
    var other = response.toBuilder();
    other
        .getEventsBuilderList()
        .forEach(event -> event.getKvBuilder().setValue(ByteString.copyFromUtf8("invented")));
    return other.build();
  }

  private static WatchResponse progressBeyond(WatchResponse response) {
    long beyond = response.getHeader().getRevision() + 3;
    var progress = WatchResponse.newBuilder().setWatchId(-1);
    progress.getHeaderBuilder().setRevision(beyond);
    return progress.build();
  }

  private static WatchResponse withOtherCompaction(WatchResponse response) {
    return response.getCompactRevision() == 0
        ? response
        : response.toBuilder().setCompactRevision(response.getCompactRevision() + 1).build();
  }

  private static WatchResponse withPermission(WatchResponse response) {
    return response.getCancelReason().contains("permission denied")
        ? response.toBuilder().setCanceled(false).clearCancelReason().setWatchId(0).build()
        : response;
  }
}
