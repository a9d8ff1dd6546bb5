package simulation;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import sampo.service.space.Compactor;
import sampo.state.mvcc.Store;
import sampo.util.time.Time;

/// The files of a member's store, across its processes. As with LevelDB, what a compaction removes
/// takes its room until the files are rewritten, which takes time. The journal takes no room.
final class SpaceDisk implements Compactor.Disk, Compactor.AgesFile {

  private final long capacity;
  private final Duration rewriting;
  private @Nullable Store store;
  private @Nullable Time time;

  /// The part of [Store#removedBytes] that has left the files; negative after a restart.
  private long returned;

  private boolean isRewriting;
  private String ages = "";

  SpaceDisk(long capacity, Duration rewriting) {
    this.capacity = capacity;
    this.rewriting = rewriting;
  }

  /// A new process finds the files as the last one has left them.
  void open(Store next, Time ofProcess) {
    returned = next.removedBytes() - unreturned();
    store = next;
    time = ofProcess;
    isRewriting = false;
  }

  @Override
  public long room() {
    return capacity - unreturned() - (store == null ? 0 : store.view().liveBytes());
  }

  @Override
  public long unreturned() {
    return store == null ? 0 : store.removedBytes() - returned;
  }

  @Override
  public boolean isHeld() {
    return isRewriting;
  }

  @Override
  public void giveBack() {
    if (store == null || time == null || isRewriting) {
      return;
    }
    isRewriting = true;
    long removed = store.removedBytes();
    var _ =
        time.schedule(
            rewriting,
            Runnable::run,
            () -> {
              returned = removed;
              isRewriting = false;
            });
  }

  void loseAges() {
    ages = "";
  }

  @Override
  public String read() {
    return ages;
  }

  @Override
  public void write(String text) {
    ages = text;
  }
}
