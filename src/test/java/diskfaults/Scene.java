package diskfaults;

import java.nio.file.Path;
import java.util.List;

/// The members or databases, and their state, when a [Fault] occurs.
enum Scene {
  DATABASES(1),
  MEMBER(97),
  INSTALLATION(293),
  STOPPED_QUIET(7),
  STOPPED_BUSY(7),
  RESTORED(7),
  RESTORED_AND_USED(7),
  RUNNING_QUIET(7),
  RUNNING_BUSY(7),
  STOPPED_PEER(21),
  RUNNING_PEER(21);

  /// The large [Sample] has one of so many faults.
  final int step;

  Scene(int step) {
    this.step = step;
  }

  Trials in(Path directory, boolean isNative) throws Exception {
    return switch (this) {
      case DATABASES -> new DatabaseCalls(directory, isNative);
      case MEMBER -> new MemberCalls(directory);
      case INSTALLATION -> new InstallationCalls(directory);
      case STOPPED_QUIET, STOPPED_BUSY, RESTORED, RESTORED_AND_USED ->
          new StoppedFiles(directory, this);
      case RUNNING_QUIET, RUNNING_BUSY -> new RunningFiles(directory, this == RUNNING_BUSY);
      case STOPPED_PEER, RUNNING_PEER -> new PeerFiles(directory, this == RUNNING_PEER);
    };
  }

  /// Whether LevelDB is native, in the order of the trials. The first meets most kinds of files, so
  /// the scenes take turns.
  List<Boolean> levelDbs() {
    return switch (this) {
      case DATABASES, MEMBER, STOPPED_QUIET, RUNNING_BUSY, STOPPED_PEER -> List.of(true, false);
      case INSTALLATION, STOPPED_BUSY, RUNNING_QUIET, RUNNING_PEER -> List.of(false, true);
      case RESTORED, RESTORED_AND_USED -> List.of(true);
    };
  }

  boolean damagesRunningMembers() {
    return compareTo(RUNNING_QUIET) >= 0;
  }

  boolean failsCalls() {
    return compareTo(INSTALLATION) <= 0;
  }
}
