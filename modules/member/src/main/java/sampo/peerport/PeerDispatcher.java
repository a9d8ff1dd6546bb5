package sampo.peerport;

import com.typesafe.config.Config;

/// The thread of remoting, its sockets and TLS. With few CPUs it is that of the Raft actor, so that
/// no message wakes another one. With many, that thread would limit the writes of a leader.
public final class PeerDispatcher {

  /// Pekko's setting for the dispatcher of its streams.
  public static final String SETTING = "pekko.remote.artery.advanced.use-dispatcher";

  private static final String OF_RAFT = "sampo.dispatchers.raft";
  private static final String OWN = "sampo.dispatchers.remoting";

  private PeerDispatcher() {}

  /// The value of [#SETTING] on a machine. Another dispatcher that an operator has chosen stays.
  public static String choose(Config file, int cpus) {
    String given = file.getString(SETTING);
    return given.equals(OF_RAFT) && cpus >= file.getInt("sampo.raft.remoting-thread-cpus")
        ? OWN
        : given;
  }

  static String ofSockets(Config config) {
    return config.getString(SETTING).equals(OWN) ? OWN : OF_RAFT;
  }
}
