package sampo.components;

import actors.peers.Handshake;
import actors.peers.PeerAddresses;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import sampo.config.Identity;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.monitoring.audit.AuditLog;
import sampo.monitoring.audit.AuditSettings;
import sampo.monitoring.insight.Insight;
import sampo.monitoring.metrics.Metrics;
import sampo.raft.EntryId;
import sampo.raft.HistoryFence;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.impairment.WithdrawalStatus;
import sampo.raft.proposal.PendingReplies;
import sampo.raft.proposal.RequestIds;
import sampo.raft.proposal.wire.ProposalOrBuilder;
import sampo.service.request.BulkReads;
import sampo.service.request.DeletionCost;
import sampo.service.request.LeaderHistory;
import sampo.service.request.MemberContext;
import sampo.service.request.Quota;
import sampo.state.mvcc.Store;
import sampo.storage.IoFailure;
import sampo.util.time.Time;

/// The parts of a member that exist before its actors start. Actors and services share them.
///
/// @param peers the members and their addresses, as the log names them now
/// @param status what the Raft actor says of itself
/// @param leaderHistory the leaders that this member has seen, by which a timeout is explained
/// @param replies the requests that wait for their proposal to be applied
/// @param insight the load by kind, prefix and client
/// @param withdrawal whether the member sends its clients to other members
/// @param time the clocks and the scheduler of the member
public record MemberComponents(
    Settings settings,
    NodeConfig config,
    DiskSpace disk,
    Instruments instruments,
    Certificates certificates,
    MemberAuth auth,
    MemberState state,
    PeerAddresses peers,
    MemberStatus status,
    LeaderHistory leaderHistory,
    PendingReplies replies,
    Insight insight,
    WithdrawalStatus withdrawal,
    Time time) {

  /// Opens the store and creates the other parts.
  ///
  /// @param connections says which peers have been connected; not called before the actors run
  /// @param onMembers called by the Raft actor when the log names other members
  /// @param open gets each part that has a thread or a file at once, because the next one may fail
  /// @param store gets the store, which stays open longer than the actors
  public static MemberComponents open(
      NodeConfig config,
      Time time,
      DiskSpace disk,
      LeaderHistory.Connections connections,
      Consumer<Membership> onMembers,
      CloseStack open,
      CloseStack store) {
    var settings = config.settings();
    var instruments = Instruments.create(settings.service().watch().slowApply());
    var certificates = open.add(Certificates.open(settings, config, instruments.registry(), true));
    var auth = MemberAuth.open(settings.security().auth(), config.file(), time);
    var state = MemberState.open(config, instruments.leases());
    store.add(state.store());
    var audit = open.add(audit(config));
    var moved = moved(settings, state);
    var peers = peers(settings, state, moved);
    var first = settings.initialCluster();
    var follow =
        onMembers.andThen(now -> peers.follow(moved.addresses(now, state.membership(first))));
    var status = status(config, state, peers, follow, time);
    count(status, instruments.registry());
    var timeout = config.limits().electionTimeout();
    var leaderHistory = new LeaderHistory(status::status, connections, timeout, time::nanoTime);
    return new MemberComponents(
        settings,
        config,
        disk,
        instruments,
        certificates,
        auth,
        state,
        peers,
        status,
        leaderHistory,
        replies(config, leaderHistory, time),
        insight(config, status, audit),
        new WithdrawalStatus(),
        time);
  }

  private static MemberStatus status(
      NodeConfig config,
      MemberState state,
      PeerAddresses peers,
      Consumer<Membership> onMembers,
      Time time) {
    return new MemberStatus(
        config.settings().name(),
        config.settings().memberId(),
        config.journal().stallAfter(),
        onMembers,
        state.store()::appliedIndex,
        peers,
        time);
  }

  private static PendingReplies replies(NodeConfig config, LeaderHistory leaderHistory, Time time) {
    return new PendingReplies(
        new RequestIds(config.settings().memberId().value(), new SecureRandom().nextLong()),
        // The queue decides who is rejected, so those that arrive need a place first.
        config.limits().maxPending() + 1024,
        config.limits().requestTimeout(),
        leaderHistory,
        time::nanoTime);
  }

  private static Insight insight(NodeConfig config, MemberStatus status, AuditLog audit) {
    var self = config.settings().memberId();
    boolean counts = config.file().getBoolean("sampo.insight.count-requests");
    return Insight.of(counts, () -> self.equals(status.leader()), audit);
  }

  /// Opens the audit log, if the settings name a file.
  ///
  /// @throws InvalidSettings if the file cannot be written
  private static AuditLog audit(NodeConfig config) {
    var audit = AuditSettings.of(config.file());
    try {
      return AuditLog.open(audit, config.settings().name());
    } catch (UncheckedIOException unusable) {
      throw new InvalidSettings(
          "sampo.audit.file: " + IoFailure.explainFile(String.valueOf(audit.file()), unusable));
    }
  }

  private static MovedPeers moved(Settings settings, MemberState state) {
    var members = state.membership(settings.initialCluster());
    return MovedPeers.of(settings, members, state.members()::nameOf);
  }

  private static PeerAddresses peers(Settings settings, MemberState state, MovedPeers moved) {
    var first = settings.initialCluster();
    var members = state.membership(first);
    return new PeerAddresses(
        first.clusterId(), moved.addresses(members, members), fence(state.store()));
  }

  private static HistoryFence fence(Store store) {
    var applied = new EntryId(store.appliedIndex(), store.appliedTerm());
    return new HistoryFence(
        new SecureRandom().nextLong(), true, applied, store.termMarks(), store::lineage);
  }

  private static void count(MemberStatus status, Metrics registry) {
    registry.counter(
        "sampo_forwarded_proposals_refused_total",
        "Forwarded proposals that may not enter the log.",
        status::refusedProposals);
    registry.counter(
        "sampo_disk_stalls_total",
        "Times that a write to the log or the store took longer than sampo.journal.stall-after.",
        status::diskStalls);
  }

  /// The member as its services see it.
  ///
  /// @param bulkReads runs large reads
  public MemberContext context(Executor bulkReads) {
    return new MemberContext(
        settings.initialCluster().clusterId(),
        settings.memberId().value(),
        status::status,
        state.store()::view,
        new BulkReads(bulkReads, config.file().getInt("sampo.limits.max-waiting-bulk-reads"), time),
        config.limits(),
        auth.permissions(),
        config.clientMemory(this::indexBytes, () -> peers.members().size(), time),
        insight,
        withdrawal,
        settings.service().membership().role().servesAsLearner(),
        time);
  }

  /// The stake of the member in its cluster now.
  public Handshake.Stake stake() {
    var identity = settings.initialCluster().identity();
    boolean isAssumed = identity == null || identity.basis() == Identity.Basis.ASSUMED;
    return Handshake.Stake.of(isAssumed && status.hasNoEntry(), status.isNew());
  }

  /// The recent size of the store's files.
  public long bytesOnDisk() {
    return state.files().size(time.nanoTime());
  }

  /// The memory of the keys, their revisions and the leases.
  public long indexBytes() {
    return state.store().view().indexBytes() + state.leases().memory();
  }

  /// Deletions of a few thousand keys always pass: only they can make the index smaller.
  private boolean canApply(ProposalOrBuilder request) {
    var view = state.store().view();
    long used = view.retainedIndexBytes() + state.leases().memory();
    return DeletionCost.of(view, request)
        <= Math.max(1 << 20, config.memory().indexCeiling() - used);
  }

  /// The quota of the store, which also refuses writes when the disk is almost full.
  public Quota quota(MemberContext member) {
    return new Quota(
        member,
        config.quotaBounds(),
        () -> state.store().view().liveBytes(),
        new Quota.IndexMemory(
            this::indexBytes,
            config.memory().indexLimit(),
            config.memory().indexCeiling(),
            this::canApply),
        disk.guard()::admits,
        new Quota.Alarms(state.alarms()::raised, state.alarms()::foundByMembers),
        id -> leaderHistory.isConnected(new MemberId(id)),
        time::nanoTime);
  }
}
