package sampo.service.space;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import sampo.config.SpaceSettings;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.raft.proposal.wire.Proposal;
import sampo.service.request.MemberContext;
import sampo.service.request.Quota;
import sampo.service.request.RaftRequests;
import sampo.service.space.CompactionRule.Evidence;
import sampo.service.space.CompactionRule.Files;
import sampo.service.space.CompactionRule.Limit;
import sampo.service.space.CompactionRule.Mandate;
import sampo.service.space.CompactionRule.Use;
import sampo.service.space.CompactionRule.Writes;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.View;
import sampo.state.mvcc.read.Resource;
import sampo.util.threads.Failures;

/// Runs all automatic compactions of a member, as the [CompactionRule] decides. Thread-safe.
///
/// 1. It waits until the store has removed what earlier compactions have freed. Before that, the
///    sizes would ask for a compaction that is not needed.
/// 2. It collects the evidence and decides, on a thread of its own.
/// 3. It proposes an ordinary compaction. Members that do so at the same time choose about the same
///    revision, so their effects do not add up.
/// 4. Each member keeps the compacted rows while one of its watchers that keeps up needs them: one
///    that is less than a request timeout behind, or a third of that once writes have waited as
///    long.
///
/// A slower watcher can be canceled, or get events without `prev_kv`. So can one that reconnects,
/// or that polls as the Java client does over remoting.
///
/// Each member watches its own disk, index and archive, but its compaction applies to all members.
/// So a member without an archive compacts regardless of the archives of others.
public final class Compactor {

  /// The key that Kubernetes writes before each compaction.
  static final ByteString KUBERNETES_KEY = ByteString.copyFromUtf8("compact_rev_key");

  /// The fraction of a limit that stays free if writes wait for a compaction.
  private static final double MARGIN = 0.03;

  /// The same if they do not. Each time that the store is full then costs seconds of writes.
  private static final double UNPROTECTED_MARGIN = 0.1;

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.quota");

  /// The continuous archive of the member.
  public interface Archive {
    Archive NONE = () -> Long.MAX_VALUE;

    /// The newest revision up to which it restores all of the store; 0 before its first backup.
    long restorable();

    /// Asks for the changes up to a revision to be archived soon.
    default void expedite(long revision) {}
  }

  /// The disk of the member. Sizes are in bytes.
  public interface Disk {
    Disk UNLIMITED = () -> Long.MAX_VALUE / 2;

    /// The space that writes may still take; negative if they have taken more.
    long room();

    /// The least room that should stay.
    default long margin() {
      return 0;
    }

    /// The rows that compactions have removed from the store, but not yet from its files.
    default long unreturned() {
      return 0;
    }

    /// Whether a reader keeps the files, or they are being rewritten.
    default boolean isHeld() {
      return false;
    }

    /// Takes the files from an archive that is behind. Unless they are still held, begins to
    /// rewrite them without what is [#unreturned].
    default void giveBack() {}
  }

  /// A text that outlasts the process. A lost write only delays compactions.
  public interface AgesFile {
    AgesFile NONE = () -> "";

    /// Empty if there is none.
    String read();

    default void write(String text) {}
  }

  /// @param swept lets the store remove compacted revisions, and completes when it can remove no
  ///   more
  /// @param thread runs the decisions. Writes wait for them, so no client may hold it up
  public record Sources(
      Store store,
      Supplier<CompletionStage<Void>> swept,
      Archive archive,
      Disk disk,
      AgesFile ages,
      Executor thread) {}

  private final MemberContext member;
  private final Quota quota;
  private final Space space;
  private final ReservedRoom reserved;
  private final boolean protects;
  private final Sources sources;
  private final LongSupplier wanted;
  private final Duration timeout;
  private final CompactionRetention retention;
  private final RevisionAges recent;
  private final long firstRevision;

  /// The calls of [#run] since the running decision began, with its own.
  private final AtomicInteger calls = new AtomicInteger();

  /// Whether a full store has met Kubernetes' write. Its key is missing in the first minutes.
  private volatile boolean hasSeenKubernetes;

  private long askedAt;

  /// The last tick at which no write waited for room.
  private long unawaitedAt;

  /// Only the first of a series of failures is logged.
  private volatile boolean hasFailed;

  /// The first of the decisions in a row that have found a limit reached.
  private volatile long fullSince;

  private volatile boolean isFull;

  /// @param wanted the cost of the write that waits for room or was rejected; 0 for none
  Compactor(
      MemberContext member,
      Quota quota,
      Space space,
      SpaceSettings settings,
      Sources sources,
      LongSupplier wanted) {
    this.member = member;
    this.quota = quota;
    this.space = space;
    this.reserved = new ReservedRoom(space, settings.reservedPrefixes());
    this.protects = settings.protectsQuota();
    this.sources = sources;
    this.wanted = wanted;
    this.timeout = member.limits().requestTimeout();
    this.recent = new RevisionAges(timeout);
    this.askedAt = member.time().nanoTime();
    this.unawaitedAt = askedAt;
    View view = sources.store.view();
    this.firstRevision = view.revision();
    this.retention =
        new CompactionRetention(
            settings.autoCompaction(),
            sources.ages,
            sources.thread,
            member.time()::millis,
            view,
            askedAt);
  }

  void sawKubernetes() {
    hasSeenKubernetes = true;
  }

  Mandate mandate() {
    if (protects) {
      return Mandate.PROTECTION;
    }
    return hasSeenKubernetes || sources.store.view().current().contains(KUBERNETES_KEY)
        ? Mandate.KUBERNETES
        : Mandate.NONE;
  }

  /// Must be called several times a second, by one thread.
  ///
  /// @param freed runs when the store may have become smaller
  void tick(RaftRequests requests, Runnable freed) {
    long now = member.time().nanoTime();
    View view = sources.store.view();
    recent.record(now, view.revision());
    retention.tick(view, now);
    boolean isStopped = isStopped();
    unawaitedAt =
        (protects || hasDatedHistory()) && isStopped && !quota.isAlarmed() ? unawaitedAt : now;
    // A write waits for half of the timeout, so a stalled watcher fails none.
    var lag = now - unawaitedAt >= timeout.toNanos() / 3 ? timeout.dividedBy(3) : timeout;
    sources.store.events().spareWatchersAfter(recent.olderThan(lag, now));
    if (sources.store.removableRevision() < view.compactRevision()) {
      var _ = sources.swept.get();
    }
    if (isStopped || now - askedAt >= member.limits().electionTimeout().toNanos()) {
      askedAt = now;
      if (retention.due() > Math.max(0, view.compactRevision())
          || hasDatedHistory()
          || mandate() != Mandate.NONE) {
        run(requests, freed);
      }
    }
  }

  /// Whether the store still has the rows of revisions that are older than a periodic retention.
  boolean hasDatedHistory() {
    return retention.dated() > Math.max(1, sources.store.sweptRevision());
  }

  private boolean isStopped() {
    return wanted.getAsLong() > 0 || !quota.fits(0) || quota.isAlarmed();
  }

  /// Decides now, or after the decision that is running. The next call retries a failed compaction.
  void run(RaftRequests requests, Runnable freed) {
    if (!member.hasLeader() || calls.getAndIncrement() > 0) {
      return;
    }
    long compacted = sources.store.view().compactRevision();
    CompletionStage<Void> swept =
        sources.store.sweptRevision() == compacted ? completedFuture(null) : sources.swept.get();
    var _ =
        swept
            .thenComposeAsync(_ -> decide(requests), sources.thread)
            .whenComplete((_, failure) -> {
              boolean isAskedAgain = calls.getAndSet(0) > 1;
              if (failure != null && !hasFailed && !isHarmless(Failures.cause(failure))) {
                LOGGER.warn("no automatic compaction: {}", Failures.cause(failure).toString());
              }
              hasFailed = failure != null;
              freed.run();
              boolean hasMoved = sources.store.view().compactRevision() > compacted;
              if (hasMoved && !isStopped()) {
                isFull = false; // the next writes that find it full wait for the archive anew
              }
              if ((isAskedAgain && failure == null) || (hasMoved && isStopped())) {
                run(requests, freed);
              }
            });
  }

  /// Another member or a client may have compacted further meanwhile.
  private static boolean isHarmless(Throwable failure) {
    return failure instanceof EtcdException rejected
        && (rejected.error() == EtcdError.COMPACTED || rejected.error() == EtcdError.STOPPED);
  }

  private CompletionStage<Void> decide(RaftRequests requests) {
    // The view is read last, so that it has none of the rows that the store says it has removed.
    long swept = sources.store.sweptRevision();
    View view = sources.store.view();
    if (swept != view.compactRevision()) {
      return completedFuture(null);
    }
    Evidence evidence = evidence(view);
    var decision = CompactionRule.decide(evidence);
    if (decision != CompactionRule.Keep.NO_NEED && evidence.writes() != Writes.IDLE) {
      sources.archive.expedite(view.revision());
    }
    return switch (decision) {
      case CompactionRule.Keep _ -> completedFuture(null);
      case CompactionRule.Expire(long revision) -> compact(requests, revision, () -> {});
      case CompactionRule.MakeRoom room -> compact(requests, room.revision(), () -> log(room));
      case CompactionRule.GiveBack _ -> {
        sources.disk.giveBack();
        yield completedFuture(null);
      }
    };
  }

  private Evidence evidence(View view) {
    long now = member.time().nanoTime();
    long settled = recent.olderThan(timeout, now);
    var revisions =
        new CompactionRule.Revisions(
            Math.max(0, view.compactRevision()),
            retention.due(),
            retention.expired(),
            retention.dated(),
            settled,
            Math.min(view.revision(), sources.archive.restorable()),
            view.revision());
    // The order matters: a rewriting that ends in between must not count its space twice.
    Files files = sources.disk.unreturned() > 0 ? Files.UNRETURNED : Files.RETURNED;
    files = sources.disk.isHeld() ? Files.HELD : files;
    List<Use> uses = uses(view, wanted.getAsLong());
    fullSince = isFull ? fullSince : now;
    isFull = uses.stream().anyMatch(use -> use.fill().used() >= 1);
    Writes writes = now - fullSince >= timeout.toNanos() / 4 ? Writes.OVERDUE : Writes.ACTIVE;
    return new Evidence(
        mandate(),
        member.isLeader(),
        quota.isAlarmed(),
        isStopped() || view.revision() > Math.max(firstRevision, settled) ? writes : Writes.IDLE,
        revisions,
        uses,
        files,
        (limit, share) ->
            view.revisionThatFrees(limit == Limit.INDEX ? Resource.INDEX : Resource.QUOTA, share));
  }

  private List<Use> uses(View view, long write) {
    double margin = protects ? MARGIN : UNPROTECTED_MARGIN;
    boolean isAlarmed = quota.isAlarmed();
    Fill store = reserved.forCompaction(view, Resource.QUOTA);
    double cost = space.fraction(Resource.QUOTA, write);
    double level = store.canMakeRoomFor(cost) ? 1 - cost : 1;
    store = isAlarmed ? store.of(Math.min(level, quota.managedLowWater())) : store.with(cost);
    Fill index =
        reserved.forCompaction(view, Resource.INDEX).of(isAlarmed ? Quota.MANAGED_LOW_WATER : 1);
    double files = view.liveBytes() + sources.disk.unreturned();
    double size = Math.max(1, files + sources.disk.room());
    var disk = new Fill(files / size, view.current().bytes(Resource.QUOTA) / size);
    return List.of(
        new Use(Limit.QUOTA, store, margin),
        new Use(Limit.INDEX, index, margin),
        new Use(
            Limit.DISK, disk.with(write / size), Math.max(margin, sources.disk.margin() / size)));
  }

  /// Whether a write would fit if there were no history.
  boolean canMakeRoomFor(long cost) {
    View view = sources.store.view();
    long history = view.liveBytes() - view.current().bytes(Resource.QUOTA);
    return space.fill(view, Resource.QUOTA).canMakeRoomFor(space.fraction(Resource.QUOTA, cost))
        && space.fill(view, Resource.INDEX).canMakeRoomFor(0)
        && cost <= history + sources.disk.unreturned() + sources.disk.room();
  }

  private CompletionStage<Void> compact(RaftRequests requests, long revision, Runnable applied) {
    var request = CompactionRequest.newBuilder().setRevision(revision);
    return requests
        .propose(Proposal.newBuilder().setCompaction(request), _ -> true)
        .thenRun(applied)
        .thenCompose(_ -> sources.swept.get());
  }

  private void log(CompactionRule.MakeRoom room) {
    boolean isYoung = room.isYoung() && retention.isSet();
    String young =
        room.revision() <= retention.dated()
            ? ". Only its recorded times show that this history is older than the retention"
            : ". This has removed history within --auto-compaction-retention";
    LOGGER
        .atLevel(isYoung || room.isUnarchived() ? Level.WARN : Level.INFO)
        .log(
            "compacted to revision {}, because history fills the store: its {} has too little room"
                + " for writes{}{}",
            room.revision(),
            room.limit().name().toLowerCase(Locale.ROOT),
            isYoung ? young : "",
            room.isUnarchived() ? ". The archive cannot restore all of this history" : "");
  }
}
