package sampo.cli.move;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.cli.connect.ExitCodes;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.config.Settings;

/// The etcd that a new member replaces: the process that listens at its addresses.
///
/// @param process null if this user cannot see it
/// @param settings null if they cannot be learned
/// @param listeners all its sockets
/// @param ports those that are not for peers
record RunningEtcd(
    @Nullable LocalProcess process,
    @Nullable Settings settings,
    List<Listener> listeners,
    List<Port> ports) {

  private static final Pattern FLAG = Pattern.compile("(?<![^\\s'])--[a-z][a-z0-9-]*");

  /// @param given further addresses at which etcd may listen
  /// @return empty if nothing listens
  static Optional<RunningEtcd> find(
      Settings member,
      List<HttpUrl> given,
      List<Listener> all,
      Duration timeout,
      MoveFindings findings) {
    var found =
        Stream.of(member.listenClientUrls(), member.listenPeerUrls(), given)
            .flatMap(List::stream)
            .flatMap(url -> all.stream().filter(listener -> listener.overlaps(url)))
            .distinct()
            .toList();
    if (found.isEmpty()) {
      return Optional.empty();
    }
    var process = LocalProcess.owning(found.getFirst()).orElse(null);
    if (process == null) {
      findings.unknown(
          Subject.addresses,
          "this user cannot see etcd's process, and so its other addresses and its settings",
          "Run the check as root, outside of a container.");
    }
    var descriptors = process == null ? null : process.descriptors();
    var own =
        descriptors == null
            ? found
            : all.stream().filter(listener -> descriptors.contains(listener.socket())).toList();
    var settings = process == null ? null : settings(process, findings);
    var peers = (settings == null ? member : settings).listenPeerUrls();
    var forClients =
        own.stream().filter(listener -> peers.stream().noneMatch(listener::overlaps)).toList();
    return Optional.of(
        new RunningEtcd(process, settings, own, probe(forClients, timeout, findings)));
  }

  private static @Nullable Settings settings(LocalProcess process, MoveFindings findings) {
    try {
      return process.configuration().settings();
    } catch (IOException | InvalidSettings unusable) {
      findings.unknown(
          Subject.limits,
          "the settings of etcd (process %d) cannot be read: %s"
              .formatted(process.id(), withoutValues(unusable)),
          "Compare them with the new ones yourself, above all max-request-bytes, max-txn-ops,"
              + " auto-compaction-retention, auth-token and client-cert-auth.");
      return null;
    }
  }

  /// The parser quotes the values that it rejects, and those of another process may be secrets.
  private static String withoutValues(Exception failure) {
    if (failure instanceof IOException) {
      return ExitCodes.reason(failure);
    }
    var flags = FLAG.matcher(String.valueOf(failure.getMessage())).results();
    return "a member would reject "
        + flags.findFirst().map(MatchResult::group).orElse("one of them");
  }

  private static List<Port> probe(
      List<Listener> listeners, Duration timeout, MoveFindings findings) {
    var ports = new ArrayList<Port>();
    for (Listener listener : listeners) {
      try {
        ports.add(Port.probe(listener, timeout));
      } catch (IOException failed) {
        findings.unknown(
            Subject.addresses,
            "a TLS handshake at %s has failed: %s"
                .formatted(listener.url(true).address(), ExitCodes.reason(failed)),
            "Check that etcd serves there, and try again, with a longer --command-timeout.");
      }
    }
    return ports;
  }

  /// Reports each address of etcd at which the member would not serve the same clients.
  void compareAddresses(Settings member, MoveFindings findings) {
    for (Port port : ports) {
      boolean isForGrpc = settings != null && serves(settings.listenClientUrls(), port);
      if (!serves(isForGrpc ? member.listenClientUrls() : member.clientSockets(), port)) {
        boolean isForMetrics =
            settings != null && serves(settings.service().http().metricsUrls(), port);
        missing(port.url(), isForMetrics ? "listen-metrics-urls" : "listen-client-urls", findings);
      }
    }
    // The probes see neither a Unix socket, nor http beside https at one port.
    for (HttpUrl url : settings == null ? List.<HttpUrl>of() : settings.clientSockets()) {
      boolean isProbed = ports.stream().anyMatch(port -> serves(List.of(url), port));
      if (!isProbed && !member.clientSockets().contains(url)) {
        missing(url, "listen-client-urls", findings);
      }
    }
  }

  private static boolean serves(List<HttpUrl> urls, Port port) {
    return urls.stream()
        .anyMatch(url -> url.secure() == port.isSecure() && port.listener().isCoveredBy(url));
  }

  private static void missing(HttpUrl url, String setting, MoveFindings findings) {
    findings.problem(
        Subject.addresses,
        "etcd serves at %s, and the new member would not".formatted(url),
        "Put %s into %s.".formatted(url, setting));
  }
}
