package sampo.node.observe;

import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import sampo.config.IntegritySettings;
import sampo.config.IntegritySettings.FeatureGate;
import sampo.config.SampoVersion;
import sampo.etcd.EtcdVersion;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.memory.ClientMemory;
import sampo.monitoring.metrics.Metrics;
import sampo.raft.proposal.PendingReplies;
import sampo.service.Maintenance;
import sampo.service.request.MemberContext;
import sampo.service.request.RaftRequests;
import sampo.state.watch.Hub;

/// Registers the metrics that read the state of a member when Prometheus asks for them.
public final class MemberMetrics {

  private static final RangeRequest COUNT_ALL =
      RangeRequest.newBuilder()
          .setKey(KeyRange.ZERO_BYTE)
          .setRangeEnd(KeyRange.ZERO_BYTE)
          .setCountOnly(true)
          .build();

  private MemberMetrics() {}

  /// Registers the metrics of Raft, of requests and of keys. Call this once for each member.
  public static void register(
      Metrics metrics, MemberContext member, RaftRequests raftRequests, PendingReplies pending) {
    raft(metrics, member);
    requests(metrics, raftRequests, pending);
    keys(metrics, member);
    memory(metrics, member.memory());
    metrics.gauge(
        "etcd_debugging_auth_revision",
        "Revision of users and roles.",
        () -> member.permissions().state().revision());
    metrics.info(
        "etcd_server_id",
        "The member's id in hexadecimal, as a label.",
        "server_id",
        Long.toHexString(member.memberId()));
    metrics.info(
        "sampo_build_info",
        "The version of Sampo itself, as a label.",
        "version",
        SampoVersion.CURRENT);
    metrics.info(
        "etcd_server_version",
        "The release this member behaves as, as a label.",
        "server_version",
        EtcdVersion.SERVER);
    metrics.info(
        "etcd_cluster_version",
        "The version the cluster has agreed on, as a label.",
        "cluster_version",
        EtcdVersion.CLUSTER.replaceFirst("\\.\\d+$", ""));
  }

  private static void memory(Metrics metrics, ClientMemory memory) {
    metrics.gauge(
        "sampo_client_memory_bytes", "Bytes of the heap that clients hold.", memory::held);
    metrics.gauge(
        "sampo_client_memory_limit_bytes",
        "Bytes of the heap that clients may hold before the first is rejected.",
        memory::nearestLimit);
  }

  /// Registers the sizes of the store.
  ///
  /// @param indexBytes the memory of keys and their revisions
  /// @param indexLimit the most of it; at this size the member refuses writes
  public static void register(
      Metrics metrics, Maintenance.StoreSize size, LongSupplier indexBytes, long indexLimit) {
    metrics.together(
        Map.of(
            "etcd_mvcc_db_total_size_in_bytes",
            "Bytes of the store that count for the quota, with deleted data that is not freed yet.",
            "etcd_mvcc_db_total_size_in_use_in_bytes",
            "Bytes of the store that hold data.",
            "sampo_store_file_bytes",
            "Bytes of the store on disk."),
        () -> {
          long files = size.onDisk().getAsLong();
          long inUse = size.inUse().getAsLong();
          return Map.of(
              "etcd_mvcc_db_total_size_in_bytes", (double) total(files, inUse, size.quota()),
              "etcd_mvcc_db_total_size_in_use_in_bytes", (double) inUse,
              "sampo_store_file_bytes", (double) files);
        });
    metrics.gauge("etcd_server_quota_backend_bytes", "Bytes the store may grow to.", size::quota);
    metrics.gauge(
        "sampo_index_memory_bytes",
        "Bytes of the heap that keys and revisions take.",
        indexBytes::getAsLong);
    metrics.gauge(
        "sampo_index_memory_limit_bytes",
        "Bytes of the heap at which writes are refused.",
        () -> indexLimit);
  }

  /// The size that etcd's alerts compare with the quota. In etcd deleted data uses up the quota.
  /// Here it does not, and the member frees it by itself. So it counts for a third of what is left
  /// of the quota at most: then neither the size nor its forecast for the next hours
  /// (`predict_linear`) exceeds the quota because of deleted data.
  ///
  /// @param quota not positive for none
  static long total(long files, long inUse, long quota) {
    long deleted = Math.max(0, files - inUse);
    return inUse + (quota <= 0 ? deleted : Math.min(deleted, Math.max(0, quota - inUse) / 3));
  }

  /// Registers the active alarms.
  public static void register(Metrics metrics, Maintenance maintenance) {
    metrics.gauges(
        "etcd_debugging_server_alarms",
        "1 for each alarm that is on.",
        set ->
            maintenance
                .alarms()
                .forEach(alarm ->
                    set.of(1, Long.toHexString(alarm.getMemberID()), alarm.getAlarm().name())),
        "server_id",
        "alarm_type");
  }

  /// Registers the feature gates that can be switched.
  public static void register(Metrics metrics, IntegritySettings settings) {
    var enabled =
        metrics.gauge(
            "etcd_server_feature_enabled",
            "Whether a feature is on, of those that a switch turns here.",
            "name",
            "stage");
    for (var gate :
        List.of(
            FeatureGate.CompactHashCheck,
            FeatureGate.InitialCorruptCheck,
            FeatureGate.LeaseCheckpoint)) {
      enabled.labelValues(gate.name(), "ALPHA").set(settings.isOn(gate) ? 1 : 0);
    }
  }

  /// Registers the state of the watchers.
  public static void register(Metrics metrics, Hub watches) {
    metrics.gauge(
        "sampo_watch_fullest_stream_ratio",
        "Watchers of the stream that has most, as a part of sampo.watch.max-watchers-per-stream.",
        watches::fullestStream);
    metrics.gauge(
        "etcd_debugging_mvcc_watch_stream_total", "Watch streams that are open.", watches::streams);
    metrics.gauge(
        "etcd_debugging_mvcc_watcher_total", "Watchers on all streams.", watches::watchers);
    metrics.gauge(
        "etcd_debugging_mvcc_slow_watcher_total",
        "Watchers that have not been sent all there is for them.",
        watches::slowWatchers);
    metrics.gauge(
        "etcd_debugging_mvcc_pending_events_total",
        "Revisions that watch streams have still to look at, counted for each stream.",
        watches::backlog);
    metrics.counter(
        "etcd_debugging_mvcc_events_total",
        "Events sent to watchers since the start.",
        watches::eventsSent);
    metrics.gauge(
        "sampo_watch_lag_revisions",
        "Revisions that the watch stream farthest behind has still to look at.",
        watches::maxBacklog);
  }

  private static void raft(Metrics metrics, MemberContext member) {
    var status = member.status();
    metrics.gauge(
        "etcd_server_has_leader",
        "1 if this member sees a leader.",
        () -> member.hasLeader() ? 1 : 0);
    metrics.gauge(
        "etcd_server_is_leader",
        "1 if this member leads.",
        () -> status.get().self().equals(status.get().leader()) ? 1 : 0);
    metrics.gauge(
        "etcd_server_is_learner",
        "1 if this member has no vote.",
        () -> member.isLearner() ? 1 : 0);
    metrics.gauge(
        "sampo_disk_stalled",
        "1 while a write to the log or the store takes longer than sampo.journal.stall-after.",
        () -> status.get().diskStalls() ? 1 : 0);
    metrics.counter(
        "etcd_server_leader_changes_seen_total",
        "Leaders seen since the start.",
        () -> status.get().leaderChanges());
    metrics.gauge(
        "etcd_server_proposals_committed_total",
        "Commit index of the log.",
        () -> status.get().commitIndex());
    metrics.gauge(
        "etcd_server_proposals_applied_total",
        "Index of the last entry applied.",
        () -> status.get().lastApplied());
  }

  private static void requests(Metrics metrics, RaftRequests raftRequests, PendingReplies pending) {
    metrics.gauge(
        "etcd_server_proposals_pending",
        "Proposals of this member that wait to be applied.",
        pending::size);
    metrics.counter(
        "etcd_server_proposals_failed_total",
        "Proposals of this member that were given up.",
        pending::failed);
    metrics.counter(
        "etcd_server_read_indexes_failed_total",
        "Linearizable reads that got no read index.",
        raftRequests::readsFailed);
  }

  private static void keys(Metrics metrics, MemberContext member) {
    var views = member.views();
    metrics.gauge(
        "etcd_debugging_mvcc_current_revision",
        "Revision of the store.",
        () -> views.get().revision());
    metrics.gauge(
        "etcd_debugging_mvcc_compact_revision",
        "Oldest revision that can be read.",
        () -> views.get().compactRevision());
    metrics.gauge(
        "etcd_debugging_mvcc_keys_total",
        "Keys that are there.",
        () -> views.get().range(COUNT_ALL).getCount());
  }
}
