package sampo.client;

import java.util.List;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// An element of a watch; see [SampoClient#watch(sampo.etcd.etcdserverpb.WatchCreateRequest)].
public sealed interface WatchUpdate {

  /// Changes of the watched keys, in the order of their revisions. Each change is in exactly one
  /// update.
  ///
  /// @param revision the last revision whose changes have all been delivered. An application that
  ///   has processed this update can continue after a restart with `start_revision` = `revision +
  ///   1`. It is lower than the revision of these events if a transaction is too large for one
  ///   message; the next update then has the rest of it.
  /// @param events etcd's events, at least one
  record Events(long revision, List<Event> events) implements WatchUpdate {}

  /// A member has answered, and there were no changes. A watch without changes has such an update
  /// about every half of `sampo.client.attempt-timeout`.
  ///
  /// @param revision the last revision whose changes have all been delivered
  record Progress(long revision) implements WatchUpdate {}

  /// No member serves the watch at present. What the application knows may be out of date. The
  /// watch tries again, and no change is lost.
  ///
  /// @param cause a [ClientException], or an [sampo.etcd.EtcdException] of a member that cannot
  ///   serve now
  record Interrupted(RuntimeException cause) implements WatchUpdate {}

  /// A compaction has removed changes that were not delivered, or the history of the cluster has
  /// changed, as after a restore. The application must drop what it knows of the watched keys: the
  /// next updates are [Listed], with all present pairs.
  ///
  /// @param revision the first revision whose changes may be missing. It is 1 for another history,
  ///   whose revisions may be lower than those that were delivered.
  record Compacted(long revision) implements WatchUpdate {}

  /// Some of the pairs of all watched keys, ordered by key. If the list is compacted before it is
  /// complete, the next update is [Compacted], and the list begins again.
  ///
  /// @param revision the revision at which the whole list was read
  /// @param pairs the next pairs of the list; empty if there are none
  /// @param isLast whether the list is now complete. The next changes are those after `revision`.
  record Listed(long revision, List<KeyValue> pairs, boolean isLast) implements WatchUpdate {}
}
