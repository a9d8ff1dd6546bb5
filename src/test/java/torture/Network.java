package torture;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/// The network between the members, and the faults that it supports.
public sealed interface Network permits Loopback, Namespaces {

  /// The kinds of network faults.
  enum Ability {
    /// Drop everything from one member to another.
    CUT,
    /// Drop some packets.
    LOSE,
    /// Delay packets, and limit the bandwidth.
    DELAY,
    /// Give a host another address.
    MOVE
  }

  /// The condition of the links between hosts.
  ///
  /// @param kilobitsPerSecond in each direction between two hosts; 0 for no limit
  record Link(Duration roundTrip, int kilobitsPerSecond, int lossPercent) {}

  Set<Ability> abilities();

  /// Returns the faults that are not supported, with the reason, one line for each.
  List<String> limitations();

  /// Returns the address of a member.
  String host(int member);

  /// Lets peers reach the hosts by names, so that their addresses can change. To be called before
  /// [#peerHost].
  void nameHosts();

  /// Returns the host in the peer URL of a member.
  String peerHost(int member);

  /// Returns the command line that runs a command on the host of a member.
  List<String> on(int member, List<String> command);

  /// Drops everything from one member to another from now on.
  void cut(int from, int to);

  /// Drops a percentage of the packets between members from now on.
  void lose(int percent);

  /// Lets all packets between members pass such a link from now on.
  ///
  /// @param clientsToo whether those between members and this process do so as well
  void slow(Link link, boolean clientsToo);

  /// Gives the name of a host another address. Nothing responds at the former one.
  void move(int member);

  /// Undoes all network faults, except that hosts keep their addresses.
  void heal();
}
