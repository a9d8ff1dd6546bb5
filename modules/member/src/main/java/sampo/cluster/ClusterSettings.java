package sampo.cluster;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import sampo.config.InvalidSettings;
import sampo.config.ReservedPrefixes;
import sampo.util.text.Verbatim;

/// The section `sampo.cluster`, which `sampo-pekko.conf` documents.
///
/// @param members the peer address of each name
/// @param name that of this node; empty if its host tells
/// @param reserved the prefixes of the keys that the Pekko cluster needs to stay up
record ClusterSettings(
    NavigableMap<String, Address> members,
    String name,
    String dataDir,
    String peerSecretFile,
    List<String> flags,
    List<ByteString> reserved) {

  private static final String SECTION = "sampo.cluster";
  private static final Set<String> KNOWN =
      Set.of("members", "name", "data-dir", "peer-secret-file", "flags");

  private static final String RESERVED = "reserved-prefixes";
  private static final List<String> DATA_PREFIXES =
      List.of(
          "pekko.persistence.state.sampo.prefix",
          "pekko.persistence.journal.sampo.prefix",
          "pekko.persistence.snapshot-store.sampo.prefix");
  private static final List<String> COORDINATION_PREFIXES =
      List.of(
          "pekko.coordination.lease.sampo.prefix",
          "pekko.coordination.lease.sampo-resolver.prefix",
          "pekko.discovery.sampo.prefix",
          "sampo.pekko.clusters");

  private static final Pattern ADDRESS =
      Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+]):(\\d{1,5})");
  private static final Pattern IP_ADDRESS = Pattern.compile("[\\d.]+|\\[.*]");

  /// A peer address.
  record Address(String host, int port) {
    @Override
    public String toString() {
      return host + ":" + port;
    }

    boolean isLoopback() {
      try {
        return host.equals("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
      } catch (IllegalArgumentException name) {
        return false;
      }
    }
  }

  /// @throws InvalidSettings if a setting is unknown or wrong, or no member is named
  static ClusterSettings of(Config config) {
    try {
      var section = config.getConfig(SECTION);
      for (String key : section.root().keySet()) {
        if (!KNOWN.contains(key)) {
          throw new InvalidSettings(
              "%s.%s is no setting: there are %s"
                  .formatted(SECTION, key, KNOWN.stream().sorted().toList()));
        }
      }
      return new ClusterSettings(
          members(section),
          section.getString("name").strip(),
          section.getString("data-dir"),
          section.getString("peer-secret-file"),
          section.getStringList("flags"),
          reserved(config));
    } catch (ConfigException wrong) {
      throw new InvalidSettings(SECTION + ": " + wrong.getMessage());
    }
  }

  /// An empty prefix, or one around those of Pekko Persistence, would give the room to the
  /// application's data.
  private static List<ByteString> reserved(Config config) {
    var data = DATA_PREFIXES.stream().map(path -> prefix(config, path).orElse("")).toList();
    var reserved = new ArrayList<ByteString>();
    for (String path : COORDINATION_PREFIXES) {
      var prefix = prefix(config, path);
      if (prefix.isPresent() && data.stream().anyMatch(own -> own.startsWith(prefix.get()))) {
        LoggerFactory.getLogger(ClusterSettings.class)
            .warn(
                "{} is \"{}\", which the application's data have too, so a full store has no room"
                    + " for its keys: give them a prefix of their own",
                path,
                prefix.get());
      } else {
        prefix.map(ByteString::copyFromUtf8).ifPresent(reserved::add);
      }
    }
    return List.copyOf(reserved);
  }

  /// The component that needs a prefix reports a wrong one, if the application uses it.
  private static Optional<String> prefix(Config config, String path) {
    try {
      return Optional.of(config.getString(path));
    } catch (ConfigException noText) {
      return Optional.empty();
    }
  }

  private static NavigableMap<String, Address> members(Config section) {
    var members = new TreeMap<String, Address>();
    section
        .getObject("members")
        .unwrapped()
        .forEach((name, value) -> members.put(name, address(name, value)));
    if (members.isEmpty()) {
      throw new InvalidSettings(
          SECTION
              + ".members is empty: name each member, as in members { m1 = \"10.0.0.1:2380\" }");
    }
    if (Set.copyOf(members.values()).size() < members.size()) {
      throw new InvalidSettings(SECTION + ".members has an address twice: " + members);
    }
    return members;
  }

  private static Address address(String name, Object value) {
    var parts = ADDRESS.matcher(String.valueOf(value).strip());
    int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
    if (port < 2 || port > 65_535) {
      throw new InvalidSettings(
          ("%s.members.%s is \"%s\": write host:peer-port in quotes, as in \"10.0.0.1:2380\", and"
                  + " quote a name that has a dot")
              .formatted(SECTION, name, value));
    }
    return new Address(parts.group(1), port);
  }

  /// The name of the member that this node runs.
  ///
  /// @param host that of the node's Pekko remoting, if it has any
  /// @param resolve the addresses of a host. Pekko's default host is an address, also where the
  ///   members have names.
  /// @throws InvalidSettings if neither the name nor the host tells
  Optional<String> ownMember(Optional<String> host, Function<String, List<InetAddress>> resolve) {
    if (!name.isEmpty()) {
      var doubt = Verbatim.doubt(name).filter(_ -> !members.containsKey(name));
      if (doubt.isPresent()) {
        throw new InvalidSettings(
            ("%s.name \"%s\" %s, so this node would run no member: write one of %s, or a"
                    + " substitution without quotes, such as ${HOSTNAME}")
                .formatted(SECTION, name, doubt.get(), members.keySet()));
      }
      return Optional.of(name).filter(members::containsKey);
    }
    String remedy =
        ": set %s.name to one of %s, or to another name on a node that is only a client"
            .formatted(SECTION, members.keySet());
    String own =
        host.orElseThrow(() ->
            new InvalidSettings(
                "this actor system has no remoting, so no host tells its member" + remedy));
    var names = membersAt(own::equalsIgnoreCase);
    if (names.isEmpty()) {
      var known = new TreeMap<String, List<InetAddress>>();
      Stream.concat(Stream.of(own), members.values().stream().map(Address::host))
          .forEach(one -> known.computeIfAbsent(one, resolve));
      names = membersAt(other -> !Collections.disjoint(known.get(own), known.get(other)));
      if (names.isEmpty()) {
        known.values().removeIf(addresses -> !addresses.isEmpty());
        checkThatItIsAClient(List.copyOf(known.keySet()), remedy);
      }
    }
    if (names.size() > 1) {
      throw new InvalidSettings("several members have this node's host " + own + remedy);
    }
    return names.stream().findFirst();
  }

  /// A member that runs as a client by mistake is ready, so a rolling restart would go on and take
  /// the quorum. But a client must start while the name of a member is gone.
  private void checkThatItIsAClient(List<String> unresolved, String remedy) {
    String directory = valueInFlags("data-dir").orElse(dataDir);
    boolean hasData = !directory.isBlank() && Files.isDirectory(Path.of(directory, "member"));
    if (hasData && !unresolved.isEmpty()) {
      throw new InvalidSettings(
          ("%s has the data of a member, but the hosts %s have no address now, so this node cannot"
                  + " tell its member. Start it again when they resolve. To need no DNS%s")
              .formatted(directory, unresolved, remedy));
    }
    if (hasData || !unresolved.isEmpty()) {
      LoggerFactory.getLogger(ClusterSettings.class)
          .warn(
              "this node runs no member, although {}{}",
              hasData
                  ? directory + " has the data of one"
                  : "the hosts " + unresolved + " have no address now",
              remedy);
    }
  }

  private List<String> membersAt(Predicate<String> host) {
    return members.keySet().stream().filter(one -> host.test(addressOf(one).host)).toList();
  }

  private Address addressOf(String member) {
    return Objects.requireNonNull(members.get(member));
  }

  /// The flags of a member. Its client port is the one below its peer port, and only at a loopback
  /// address: the application uses the peer port, which the secret protects.
  ///
  /// @param token keeps the members of different applications apart
  /// @throws InvalidSettings if there is no data directory
  List<String> flagsOf(String member, String token) {
    if (isGiven("peer-secret-file")) {
      throw new InvalidSettings(
          "%s.flags has --peer-secret-file, which the client needs too: set %s.peer-secret-file"
              .formatted(SECTION, SECTION));
    }
    var own = addressOf(member);
    var derived = new LinkedHashMap<String, String>();
    derived.put("name", member);
    derived.put("data-dir", dataDir);
    derived.put("initial-advertise-peer-urls", "http://" + own);
    // As in etcd, a member listens only at an IP address.
    String bound =
        IP_ADDRESS.matcher(own.host).matches() || own.host.equals("localhost")
            ? own.host
            : "0.0.0.0";
    derived.put("listen-peer-urls", "http://" + new Address(bound, own.port));
    if (!isGiven("listen-client-urls")) {
      derived.put("listen-client-urls", "http://" + clientAddress(own));
      derived.put("advertise-client-urls", "http://" + clientAddress(own));
    }
    addShared(derived, token);
    // The prefixes of repeated flags add up. Only an empty list takes the derived ones away.
    boolean keepsReserved =
        flags.stream().noneMatch(word -> word.matches("--?" + RESERVED + "=\\s*"));
    derived.keySet().removeIf(flag -> isGiven(flag) && !(flag.equals(RESERVED) && keepsReserved));
    if (derived.containsKey("data-dir") && dataDir.isBlank()) {
      throw new InvalidSettings(
          "%s.data-dir is empty: name a directory for the member %s that outlasts this process"
              .formatted(SECTION, member));
    }
    return Stream.concat(derived.entrySet().stream().map(ClusterSettings::flag), flags.stream())
        .toList();
  }

  /// Members at loopback addresses share a machine, so those with the same port cannot all listen
  /// at 127.0.0.1.
  private Address clientAddress(Address own) {
    long sharing =
        members.values().stream().filter(one -> one.isLoopback() && one.port == own.port).count();
    boolean needsOwnHost = own.isLoopback() && sharing > 1 && !own.host.equals("localhost");
    return new Address(needsOwnHost ? own.host : "127.0.0.1", own.port - 1);
  }

  private void addShared(Map<String, String> flags, String token) {
    flags.put("initial-cluster", initialCluster());
    flags.put("initial-cluster-token", token);
    flags.put("initial-cluster-state", "auto");
    // An application has no operator of etcd who compacts its store.
    flags.put("protect-quota", "true");
    flags.put(RESERVED, ReservedPrefixes.format(reserved));
    // A request that waits while the application starts or collects garbage is no fault.
    flags.put("warning-apply-duration", "1s");
    flags.put("warning-unary-request-duration", "3s");
    if (!peerSecretFile.isEmpty()) {
      flags.put("peer-secret-file", peerSecretFile);
    }
  }

  private static String flag(Map.Entry<String, String> flag) {
    return "--" + flag.getKey() + "=" + flag.getValue();
  }

  private boolean isGiven(String flag) {
    return flags.stream().anyMatch(word -> word.matches("(?s)--?" + flag + "(=.*)?"));
  }

  /// The last value of a flag, which is written as `--name=a` or `--name a`.
  private Optional<String> valueInFlags(String flag) {
    for (int i = flags.size() - 1; i >= 0; i--) {
      String[] word = flags.get(i).split("=", 2);
      if (word[0].matches("--?" + flag)) {
        return word.length == 2 ? Optional.of(word[1]) : flags.stream().skip(i + 1L).findFirst();
      }
    }
    return Optional.empty();
  }

  private String initialCluster() {
    return members.entrySet().stream()
        .map(member -> member.getKey() + "=http://" + member.getValue())
        .collect(Collectors.joining(","));
  }
}
