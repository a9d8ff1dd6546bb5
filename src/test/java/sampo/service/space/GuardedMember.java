package sampo.service.space;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import sampo.config.AutoCompaction;
import sampo.config.SpaceSettings;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.JvmMember;
import sampo.fixture.ManualTime;
import sampo.monitoring.insight.LimitedPrefix;
import sampo.service.Kv;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;
import sampo.service.request.Quota;
import sampo.service.request.RaftRequests;
import sampo.service.request.RequestLimits;
import sampo.service.space.Compactor.AgesFile;
import sampo.service.space.Compactor.Archive;
import sampo.service.space.Compactor.Disk;
import sampo.service.space.Compactor.Sources;
import sampo.state.mvcc.View;
import sampo.state.mvcc.read.Resource;
import sampo.util.threads.Failures;

/// A member behind a [SpaceGuard]. A second one for the same member is like a restart.
final class GuardedMember {

  static final int QUOTA = 4_000_000;

  /// A value of half a percent of the quota.
  static final int VALUE = QUOTA / 200;

  static final String OK = "OK";

  private static final Caller WRITER =
      Caller.inside(Runnable::run).from(InetSocketAddress.createUnresolved("10.0.0.7", 4711));

  final SpaceGuard guard;
  final RaftRequests requests;
  final Kv kv;
  private final JvmMember member;
  private final ManualTime time;
  private final Quota quota;
  private final Space space;

  /// The memory that counts as that of leases.
  long leaseMemory;

  GuardedMember(JvmMember member, boolean protects, String prefixQuotas, long indexLimit) {
    this(
        member,
        SpaceSettings.of(QUOTA, new AutoCompaction.Off(), protects, prefixQuotas, ""),
        indexLimit);
  }

  GuardedMember(JvmMember member, SpaceSettings settings, long indexLimit) {
    this(
        member,
        member.time(),
        settings,
        indexLimit,
        sources(member, Archive.NONE, Disk.UNLIMITED, AgesFile.NONE));
  }

  /// A guard with a clock of its own, on which hours pass without the timers of the member.
  GuardedMember(JvmMember member, boolean protects, AutoCompaction retention, Sources sources) {
    this(
        member,
        new ManualTime(),
        SpaceSettings.of(QUOTA, retention, protects, "", ""),
        1L << 30,
        sources);
  }

  static Sources sources(JvmMember member, Archive archive, Disk disk, AgesFile ages) {
    return new Sources(member.store(), member::swept, archive, disk, ages, Runnable::run);
  }

  private GuardedMember(
      JvmMember member, ManualTime time, SpaceSettings settings, long indexLimit, Sources sources) {
    this.member = member;
    this.time = time;
    member.readInline();
    var context = withTime(member.context(), time);
    space = new Space(QUOTA, indexLimit, () -> leaseMemory);
    quota =
        new Quota(
            context,
            new Quota.Bounds(QUOTA, QUOTA * 9 / 10, Duration.ofSeconds(5)),
            () -> view().liveBytes(),
            new Quota.IndexMemory(() -> view().indexBytes(), indexLimit, 5 * indexLimit, _ -> true),
            cost -> cost <= sources.disk().room(),
            new Quota.Alarms(member.alarms()::raised, member.alarms()::foundByMembers),
            _ -> true,
            time::nanoTime);
    guard = new SpaceGuard(context, quota, space, settings, sources);
    requests = new RaftRequests(member.context(), member.pending(), member::tell, guard);
    kv = new Kv(member.context(), requests, member::swept);
  }

  GuardedMember(JvmMember member, boolean protects) {
    this(member, protects, "", 1L << 30);
  }

  /// The timeouts are the default ones.
  private static MemberContext withTime(MemberContext own, ManualTime time) {
    var usual = own.limits();
    var limits =
        new RequestLimits(
            usual.maxRequestBytes(),
            usual.maxTxnOps(),
            usual.maxPending(),
            usual.maxQueuedBytes(),
            usual.minProposalWindow(),
            usual.inlineReadKeys(),
            Duration.ofSeconds(7),
            Duration.ofSeconds(1));
    return new MemberContext(
        own.clusterId(),
        own.memberId(),
        own.status(),
        own.views(),
        own.bulkReads(),
        limits,
        own.permissions(),
        own.memory(),
        own.insight(),
        own.withdrawal(),
        own.servesAsLearner(),
        time);
  }

  View view() {
    return member.store().view();
  }

  boolean isAlarmed() {
    return quota.isAlarmed();
  }

  /// The fraction of a limit that current keys take.
  double fill(Resource resource) {
    return space.fill(view(), resource).current();
  }

  List<String> runaways() {
    return guard.prefixes().stream()
        .filter(LimitedPrefix::hasRunAway)
        .map(LimitedPrefix::name)
        .toList();
  }

  static PutRequest request(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  /// [#OK], or the name of the error.
  static String outcome(CompletableFuture<?> response) {
    return response
        .handle((_, failure) ->
            failure == null ? OK : ((EtcdException) Failures.cause(failure)).error().name())
        .orTimeout(1, TimeUnit.MINUTES)
        .join();
  }

  String put(String key, int bytes) {
    return outcome(kv.put(request(key, bytes), WRITER));
  }

  /// Returns the first outcome other than [#OK], or that after `count` puts.
  String puts(int count, IntFunction<String> key, int bytes) {
    String last = OK;
    for (int i = 0; i < count && last.equals(OK); i++) {
      last = put(key.apply(i), bytes);
    }
    return last;
  }

  void deleteBelow(String prefix) {
    var key = copyFromUtf8(prefix);
    kv.deleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(KeyRange.endOfPrefix(key))
                .build())
        .join();
  }

  void passWithoutTick(Duration duration) {
    time.advance(duration);
  }

  /// Lets time pass, and waits after each second for the compactions that it has caused.
  void pass(int seconds) {
    pass(seconds, Duration.ofSeconds(1));
  }

  void pass(int steps, Duration step) {
    for (int i = 0; i < steps; i++) {
      time.advance(step);
      guard.tick(requests);
      for (int quiet = 0; quiet < 4; ) {
        long applied = view().appliedIndex();
        member.swept().join();
        requests.confirm().join();
        quiet = view().appliedIndex() == applied ? quiet + 1 : 0;
      }
    }
  }
}
