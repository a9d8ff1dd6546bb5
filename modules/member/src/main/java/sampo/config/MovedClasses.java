package sampo.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.LinkedHashMap;
import java.util.Map;

/// Translates the class names in the `application.conf` of earlier releases, so that a copy of that
/// file keeps working after the classes have moved. An entry is never removed.
final class MovedClasses {

  /// Each released name with the package that has the class today.
  private static final Map<String, String> PACKAGES =
      Map.ofEntries(
          Map.entry("actors.EventLoopDispatcher$Configurator", "actors.runtime"),
          Map.entry("actors.ExactScheduler", "actors.runtime"),
          Map.entry("actors.Handshake$Refusal", "actors.peers"),
          Map.entry("actors.JoinRequests$Join", "actors.peers"),
          Map.entry("actors.PeerMessage", "actors.peers"),
          Map.entry("sampo.raft.remoting.PeerInstrument", "sampo.peerport"),
          Map.entry("sampo.raft.remoting.RemotingLogFilter", "sampo.peerport"),
          Map.entry("sampo.raft.wire.JournalSerializer", "sampo.wire"),
          Map.entry("sampo.raft.wire.RaftSerializer", "sampo.wire"),
          Map.entry("sampo.remoting.PeerInstrument", "sampo.peerport"),
          Map.entry("sampo.remoting.RemotingLogFilter", "sampo.peerport"),
          Map.entry("sampo.remoting.peerport.PeerInstrument", "sampo.peerport"),
          Map.entry("sampo.remoting.peerport.RemotingLogFilter", "sampo.peerport"),
          Map.entry("sampo.remoting.wire.JournalSerializer", "sampo.wire"),
          Map.entry("sampo.remoting.wire.RaftSerializer", "sampo.wire"),
          Map.entry("sampo.wire.JournalSerializer", "sampo.wire"),
          Map.entry("sampo.wire.RaftSerializer", "sampo.wire"));

  private MovedClasses() {}

  /// Returns a resolved configuration with today's names in its keys and values.
  static Config translate(Config config) {
    return ((ConfigObject) translate(config.root())).toConfig();
  }

  private static ConfigValue translate(ConfigValue value) {
    Object translated =
        switch (value) {
          case ConfigObject object -> {
            var entries = new LinkedHashMap<String, ConfigValue>();
            object.forEach((key, child) -> entries.put(translate(key), translate(child)));
            yield entries;
          }
          case ConfigList list -> list.stream().map(MovedClasses::translate).toList();
          default -> value.unwrapped() instanceof String text ? translate(text) : value;
        };
    return ConfigValueFactory.fromAnyRef(translated).withOrigin(value.origin());
  }

  private static String translate(String name) {
    String today = PACKAGES.get(name);
    return today == null ? name : today + name.substring(name.lastIndexOf('.'));
  }
}
