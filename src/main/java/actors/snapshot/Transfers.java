package actors.snapshot;

import actors.snapshot.SnapshotTransfer.Progress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import sampo.raft.MemberId;

/// The progress of all members that fetch the files of a store, for the metrics and the web page.
/// Thread-safe.
public final class Transfers {

  private final Map<MemberId, Progress> byReceiver = new ConcurrentHashMap<>();

  /// The last report of each receiver that is not done.
  public List<Progress> running() {
    return List.copyOf(byReceiver.values());
  }

  void note(Progress progress) {
    byReceiver.put(progress.from(), progress);
  }

  void end(MemberId receiver) {
    byReceiver.remove(receiver);
  }
}
