package sampo.peerport;

import actors.peers.PeerMessage;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The settings of remoting that follow from the flags of a member. They are not in
/// `application.conf`, because users run copies of that file from earlier releases.
public final class PeerPortSettings {

  static final String BULK_PATHS = "pekko.remote.artery.large-message-destinations";

  private static final String ADVANCED = "pekko.remote.artery.advanced.";
  private static final String FRAME_SIZE = ADVANCED + "maximum-frame-size";
  private static final String QUEUE_SIZE = ADVANCED + "outbound-message-queue-size";
  private static final String CONNECT_TIMEOUT = ADVANCED + "tcp.connection-timeout";
  private static final String SILENCE_TIMEOUT = "sampo.raft.peer-silence-timeout";

  /// Long enough for two retransmissions of a packet on any link that the election timeout suits.
  private static final int ELECTION_TIMEOUTS_OF_SILENCE = 3;

  private static final Duration MIN_SILENCE = Duration.ofSeconds(3);

  /// See [RemotingClients]. The tables of compression would be most of an application's memory.
  private static final Map<String, Object> FOR_CLIENTS =
      Map.of(
          ADVANCED + "compression.manifests.max",
          "off",
          ADVANCED + "remove-quarantined-association-after",
          RemotingClients.REMOVAL);

  private PeerPortSettings() {}

  /// @param frameBytes the size of the largest message
  public static Map<String, Object> of(Config file, long frameBytes, Duration electionTimeout) {
    long frame = Math.max(frameBytes, file.getBytes(FRAME_SIZE));
    Duration silence =
        longer(MIN_SILENCE, electionTimeout.multipliedBy(ELECTION_TIMEOUTS_OF_SILENCE));
    var settings = new HashMap<String, Object>(FOR_CLIENTS);
    settings.putAll(
        Map.of(
            // TLS is below the transport (PeerTls).
            "pekko.remote.artery.transport",
            "tcp",
            PeerDispatcher.SETTING,
            PeerDispatcher.choose(file, Runtime.getRuntime().availableProcessors()),
            FRAME_SIZE,
            frame,
            BULK_PATHS,
            List.of(PeerMessage.Bulk.PATH + "/**"),
            ADVANCED + "maximum-large-frame-size",
            frame,
            ADVANCED + "large-buffer-pool-size",
            2,
            ADVANCED + "outbound-large-message-queue-size",
            file.getInt(QUEUE_SIZE),
            CONNECT_TIMEOUT,
            longer(file.getDuration(CONNECT_TIMEOUT), electionTimeout),
            SILENCE_TIMEOUT,
            isGiven(file) ? file.getDuration(SILENCE_TIMEOUT) : silence));
    return settings;
  }

  /// The time after which a connection to a machine that acknowledges nothing is opened again; zero
  /// for the timeouts of the operating system.
  static Duration silenceTimeout(Config config) {
    return isGiven(config) ? config.getDuration(SILENCE_TIMEOUT) : Duration.ZERO;
  }

  private static boolean isGiven(Config config) {
    return config.hasPath(SILENCE_TIMEOUT) && !config.getString(SILENCE_TIMEOUT).equals("auto");
  }

  private static Duration longer(Duration one, Duration other) {
    return Collections.max(List.of(one, other));
  }
}
