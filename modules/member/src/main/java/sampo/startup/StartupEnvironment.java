package sampo.startup;

import java.io.IOException;
import java.util.Set;
import sampo.config.Identity;

/// The files and connections on which a [Startup] acts. Each method may block. An [IOException] is
/// a failure of the data directory, and ends the process.
public interface StartupEnvironment {

  /// A step with the backups or with Kubernetes has failed, and may succeed later. The message is
  /// for an operator.
  final class Unavailable extends Exception {
    private static final long serialVersionUID = 1;

    public Unavailable(String message) {
      super(message);
    }
  }

  /// A cluster that has not served a client yet.
  record NewCluster(long clusterId, long revision) {}

  /// See [Evidence#replicas].
  Set<String> replicas() throws Unavailable, InterruptedException;

  /// Reads the log and the store, without taking part in their cluster.
  Disk.Inspected inspect() throws InterruptedException;

  /// Reads the backup location. A failure is a part of the result.
  BackupDirContents readBackups();

  /// Asks the member at an address to add this one. The request may be lost.
  void requestJoin(String address);

  /// Restores a backup beside the data directory, in place of any earlier result.
  NewCluster stage(Decision.Restore restore) throws Unavailable, IOException;

  /// Writes the [MemberRecord] of a cluster to the backup location, if the member has one.
  ///
  /// @param isDeclared whether to note too that the declared state was restored
  void reserve(NewCluster cluster, Set<String> addresses, boolean isDeclared) throws Unavailable;

  /// Puts the result of [#stage] in place, atomically. Other data are moved aside.
  void acceptStaged() throws IOException;

  /// Gives all other members up. After a crash in between, the disk is [Disk.Continuing].
  void continueAlone(long firstRevision) throws IOException, InterruptedException;

  /// Moves the data directory aside, unless it is that of a member with these ids.
  void vacateFor(Identity identity) throws IOException;
}
