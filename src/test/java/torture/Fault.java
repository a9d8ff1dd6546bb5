package torture;

import java.time.Duration;

/// A fault of some members or of their network or disks, which is undone after some time.
sealed interface Fault {

  /// The member that a fault affects.
  sealed interface Target {

    /// The member that is the leader when the fault begins.
    record TheLeader() implements Target {
      @Override
      public String toString() {
        return "the leader";
      }
    }

    /// A member by its index, from 0 on.
    record Number(int index) implements Target {
      @Override
      public String toString() {
        return "m" + (index + 1);
      }
    }
  }

  /// Returns how long the fault lasts.
  Duration lasts();

  /// Kills a member with SIGKILL.
  record Kill(Target target, Duration lasts) implements Fault {}

  /// Kills a member with SIGKILL, and again while it recovers.
  record KillTwice(Target target, Duration lasts) implements Fault {}

  /// Kills all members with SIGKILL at the same time.
  record KillAll(Duration lasts) implements Fault {}

  /// Lets a member reopen its store twice, and kills it with SIGKILL during the second time or just
  /// after it ([Reopenings]).
  record KillAtReopening(Target target, Duration lasts) implements Fault {}

  /// Pauses a member with SIGSTOP, and continues it with SIGCONT.
  record Pause(Target target, Duration lasts) implements Fault {}

  /// Terminates a member with SIGTERM, and starts it again after it has ended.
  record Terminate(Target target, Duration lasts) implements Fault {}

  /// Kills a member, deletes its data folder, and starts it again.
  record LoseData(Target target, Duration lasts) implements Fault {}

  /// Kills a member, overwrites bytes in a file of its journal or its store, and starts it again.
  ///
  /// @param seed chooses the file and the bytes
  record DamageData(Target target, long seed, Duration lasts) implements Fault {}

  /// Deletes all files `*.log` of a member, as a cleanup script does, and starts it again after a
  /// kill.
  ///
  /// @param whileRunning whether the kill follows the deletion; the member may then end before it
  record DeleteLogs(Target target, boolean whileRunning, Duration lasts) implements Fault {}

  /// Adds a new member, removes an old one once the new one votes, and deletes the data of the old
  /// one.
  ///
  /// @param lasts the time in which both are members
  record Replace(Target target, Duration lasts) implements Fault {}

  /// Cuts the network between one member and all others.
  record Isolate(Target target, Duration lasts) implements Fault {}

  /// Drops everything that one member sends.
  record Mute(Target target, Duration lasts) implements Fault {}

  /// Drops everything that the others send to one member.
  record Deafen(Target target, Duration lasts) implements Fault {}

  /// Cuts the network between two members; a third one still reaches both.
  record Part(Target one, Target other, Duration lasts) implements Fault {}

  /// Drops a percentage of the packets between members.
  record Lose(int percent, Duration lasts) implements Fault {}

  /// Lets all packets between members pass a slow link.
  ///
  /// @param clientsToo whether those of the clients do so as well
  record Slow(Network.Link link, boolean clientsToo, Duration lasts) implements Fault {}

  /// Loses the machine of a member, whose peers see no end of their connections. The member starts
  /// again with its data and its name at another address.
  record Move(Target target, Duration lasts) implements Fault {}

  /// The members that a fault affects together with its target.
  enum Scope {
    ONE,
    MAJORITY,
    ALL
  }

  /// A fault that needs [Disks].
  sealed interface OfDisks extends Fault {}

  /// Cuts the power of some members ([PowerCuts]).
  ///
  /// @param phase the phase of the target that the cut aims at
  record PowerCut(Target target, Scope scope, Phase phase, Duration lasts) implements OfDisks {}

  /// Delays each sync of a member.
  record SlowSyncs(Target target, Duration by, Duration lasts) implements OfDisks {}

  /// Lets no sync of some members return.
  record HungSyncs(Target target, Scope scope, Duration lasts) implements OfDisks {}

  /// Lets the disk of a member fail the writes of new blocks with an I/O error. Afterwards the disk
  /// is mounted again, and the member is started again.
  ///
  /// @param lasts the longest time, if the member does not end
  record FailWrites(Target target, Duration lasts) implements OfDisks {}
}
