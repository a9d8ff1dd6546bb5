package sampo.config.flags;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import sampo.config.AuthSettings;
import sampo.config.AutoCompaction;
import sampo.config.GoDuration;
import sampo.config.HttpUrl;
import sampo.config.IntegritySettings.FeatureGate;
import sampo.config.Settings;
import sampo.tls.CertificateSource;
import sampo.util.text.Characters;
import sampo.util.text.Verbatim;

/// Finds the flags that are accepted, but do not do what they seem to: they need another flag, or
/// their value matches nothing. Releases have served with them, so only those that leave a member
/// without its protection or its data are [Configuration#unmet]. A flag with its default value is
/// never reported, because templates set all flags.
final class IdleFlags {

  /// The flags with a name or a path that do not have the type [Path].
  private static final Set<String> VERBATIM =
      Set.of("--name", "--initial-cluster-token", "--initial-snapshot-identity", "--log-outputs");

  private final CommandSpec command;
  private final Settings settings;
  private final List<String> notes = new ArrayList<>();
  private final List<String> unmet = new ArrayList<>();

  /// The lines for [Configuration#notes()] and [Configuration#unmet].
  record Found(List<String> notes, List<String> unmet) {}

  private IdleFlags(CommandSpec command, Settings settings) {
    this.command = command;
    this.settings = settings;
  }

  /// @param command has the parsed values, from which the settings were made
  static Found find(CommandSpec command, Settings settings) {
    var idle = new IdleFlags(command, settings);
    idle.checkClientCertificates();
    idle.checkOtherTls();
    idle.checkServices();
    idle.checkValues();
    idle.checkQuotas();
    idle.checkPriorities();
    idle.checkSchemes();
    idle.checkVerbatim();
    idle.checkLoopback();
    return new Found(idle.notes, idle.unmet);
  }

  /// [Settings#notes] has the warnings.
  private void checkSchemes() {
    var security = settings.security();
    if (security.clients().isOn() && settings.clientSockets().stream().noneMatch(HttpUrl::secure)) {
      unmet.add("certificates for clients have no effect: give --listen-client-urls with https");
    }
    if (security.peers().isOn()
        && !security.peers().isForAllUrls()
        && settings.listenPeerUrls().stream().noneMatch(HttpUrl::secure)) {
      unmet.add("certificates for peers have no effect: give all peer URLs with https");
    }
  }

  /// Only the data directory is created. A wrong path of a file fails when that is opened.
  private void checkVerbatim() {
    for (var option : command.options()) {
      Object value = option.getValue();
      String flag = option.longestName();
      if (value instanceof Path || (value != null && VERBATIM.contains(flag))) {
        var items = value instanceof Collection<?> all ? all : List.of(value);
        for (Object item : items) {
          Verbatim.unprocessed(item.toString())
              .ifPresent(why -> notes.add(note(flag, item.toString(), why)));
        }
      }
    }
    if (value("data-dir") instanceof Path directory) {
      String advice = ": write the path itself, or create the directory if this name is meant";
      Verbatim.doubtOfNew(directory)
          .ifPresent(why -> unmet.add(note("--data-dir", directory.toString(), why + advice)));
    }
  }

  /// A proxy may forward to a loopback address, so these are only notes.
  private void checkLoopback() {
    var own = settings.initialAdvertisePeerUrls();
    checkListener(
        "--listen-client-urls", settings.listenClientUrls(), settings.advertiseClientUrls());
    checkListener("--listen-peer-urls", List.of(settings.listenPeerUrls().getFirst()), own);
    var all = settings.initialCluster().members().values().stream().flatMap(List::stream).toList();
    if (all.stream().anyMatch(IdleFlags::isRemote)) {
      all.stream()
          .filter(HttpUrl::isLoopback)
          .map(
              ("--initial-cluster: members on other machines cannot reach %s: give the"
                      + " address of its machine")
                  ::formatted)
          .forEach(notes::add);
    }
  }

  private void checkListener(String flag, List<HttpUrl> listened, List<HttpUrl> advertised) {
    if (listened.stream().allMatch(HttpUrl::isLoopback)) {
      advertised.stream()
          .filter(IdleFlags::isRemote)
          .map(url ->
              ("%s has only a loopback address, but other machines are told to use"
                      + " %s: listen at that address, or at 0.0.0.0")
                  .formatted(flag, url))
          .forEach(notes::add);
    }
  }

  private static boolean isRemote(HttpUrl url) {
    return !url.isLoopback() && !url.isUnixSocket() && !url.isWildcard();
  }

  private void checkClientCertificates() {
    var tls = settings.security().clients();
    if (!has("cert-file")) {
      reportUnmet(
          "without --cert-file and --key-file, so no client needs a certificate",
          "trusted-ca-file",
          "client-cert-auth",
          "client-crl-file",
          "client-cert-allowed-hostname");
    } else if (!tls.requiresClientCertificate()) {
      reportUnmet("without --trusted-ca-file", "client-crl-file", "client-cert-allowed-hostname");
    } else {
      var urls = new ArrayList<>(settings.listenClientUrls());
      urls.addAll(settings.service().http().httpUrls());
      if (settings.clientSockets().stream().anyMatch(HttpUrl::secure)) {
        urls.stream()
            .filter(url -> !url.secure())
            .forEach(url -> report("at " + url + ", which has no TLS", "client-cert-auth"));
      }
    }
    if (!settings.service().http().gateway()) {
      report("with --enable-grpc-gateway=false", "grpc-gateway-cert-auth");
    } else if (!has("client-cert-auth")) {
      report("without --client-cert-auth", "grpc-gateway-cert-auth");
    }
  }

  private void checkOtherTls() {
    if (!has("peer-cert-file")) {
      reportUnmet(
          "without --peer-cert-file and --peer-key-file",
          "peer-trusted-ca-file",
          "peer-client-cert-auth",
          "peer-crl-file",
          "peer-cert-allowed-cn",
          "peer-cert-allowed-hostname",
          "peer-client-cert-file",
          "peer-client-key-file");
    }
    for (String side : List.of("", "peer-")) {
      if (has(side + "cert-file")) {
        report("beside --" + side + "cert-file", side + "auto-tls");
      }
    }
    var sides = List.of(settings.security().clients(), settings.security().peers());
    if (sides.stream().noneMatch(tls -> tls.source() instanceof CertificateSource.SelfSigned)) {
      report("without --auto-tls or --peer-auto-tls", "self-signed-cert-validity");
    }
    if (sides.stream().noneMatch(tls -> tls.isOn())) {
      report("without TLS", "cipher-suites", "tls-min-version", "tls-max-version");
    }
  }

  private void checkServices() {
    var service = settings.service();
    if (service.space().autoCompaction() instanceof AutoCompaction.Off) {
      report("without --auto-compaction-retention", "auto-compaction-mode");
    }
    if (settings.security().auth().token() instanceof AuthSettings.Token.Jwt) {
      report("on JWT: add ttl=TIME to --auth-token instead", "auth-token-ttl");
    } else if (text("auth-token").matches("simple\\s*,\\s*\\S.*")) {
      notes.add("--auth-token: options have no effect on simple tokens; see --auth-token-ttl");
    }
    if (Duration.ZERO.equals(value("grpc-keepalive-interval"))) {
      report("with --grpc-keepalive-interval=0", "grpc-keepalive-timeout");
    }
    if (!service.integrity().isOn(FeatureGate.CompactHashCheck)
        && service.integrity().compactHashCheckTime().isPositive()) {
      report("with --feature-gates=CompactHashCheck=false", "compact-hash-check-time");
    }
    if (service.backups().location() == null) {
      report("without --backup-dir", "backup-delete");
    }
    if (!service.membership().restore().isOn()) {
      report("without --initial-snapshot or --auto-restore", "initial-snapshot-declared-at");
    }
  }

  private void checkValues() {
    for (String flag : List.of("cors", "host-whitelist")) {
      if (list(flag).contains("*") && list(flag).size() > 1) {
        notes.add("--%s allows everything, because it has *: remove that".formatted(flag));
      }
    }
    check("cors", Literals::origin);
    check("host-whitelist", host -> host.equals("*") ? null : Literals.host(host));
    check("client-cert-allowed-hostname", host -> Literals.host(withoutWildcard(host)));
    check("peer-cert-allowed-hostname", host -> Literals.host(withoutWildcard(host)));
    check("peer-cert-allowed-cn", name -> Literals.name(withoutWildcard(name)));
    check("log-outputs", Literals::logFile);
  }

  /// A name such as `*.example.com` matches the certificates that have this very wildcard.
  private static String withoutWildcard(String name) {
    return name.startsWith("*.") ? name.substring(2) : name;
  }

  private void checkQuotas() {
    var space = settings.service().space();
    if (!space.protectsQuota()) {
      report("without --protect-quota", "reserved-prefixes");
    }
    var found = new TreeSet<String>();
    space
        .prefixQuotas()
        .forEach((bytes, size) -> {
          String prefix = bytes.toStringUtf8();
          String why =
              size > space.quotaBytes()
                  ? "limits nothing, because its size is above --quota-backend-bytes"
                  : null;
          if (Literals.prefix(prefix) != null || Literals.hasSize(prefix)) {
            why =
                "limits only the keys that begin with exactly this text: list each prefix"
                    + " without wildcards or quotes, with commas between them, such as"
                    + " /tenants/a/=100MB,/tenants/b/=1GiB";
          }
          if (why != null) {
            found.add(note("--prefix-quota", prefix, why));
          }
        });
    notes.addAll(found);
  }

  /// A list with one member, as that of the chart, does not tell who else will join.
  private void checkPriorities() {
    var members = settings.initialCluster().members().keySet();
    var priorities = settings.service().membership().role().priorities();
    for (String name : new TreeSet<>(priorities.byName().keySet())) {
      if (Literals.name(name) != null || (members.size() > 1 && !members.contains(name))) {
        notes.add(
            note(
                "--leader-priority",
                name,
                "counts only at a member with exactly this name, and --initial-cluster has none"));
      }
    }
  }

  /// @param problem returns the end of the sentence about an item; null if it is fine
  private void check(String flag, Function<String, @Nullable String> problem) {
    for (String item : list(flag)) {
      String why = problem.apply(item);
      if (why != null) {
        notes.add(note("--" + flag, item, why));
      }
    }
  }

  static String note(String setting, String value, String why) {
    return "%s: \"%s\" %s".formatted(setting, Characters.visible(value), why);
  }

  /// Notes those of the flags that are set.
  private void report(String condition, String... flags) {
    for (String flag : flags) {
      if (has(flag)) {
        notes.add("--%s has no effect %s".formatted(flag, condition));
      }
    }
  }

  /// As [#report], for flags that ask for protection.
  private void reportUnmet(String condition, String... flags) {
    int before = notes.size();
    report(condition, flags);
    unmet.addAll(notes.subList(before, notes.size()));
  }

  /// Whether a flag has a value other than its default.
  private boolean has(String flag) {
    String usual = command.findOption("--" + flag).defaultValue();
    return switch (value(flag)) {
      case null -> false;
      case Collection<?> _ -> !list(flag).isEmpty();
      case Duration time -> usual == null || !time.equals(GoDuration.parse(usual));
      case Object other -> !other.toString().isEmpty() && !other.toString().equals(usual);
    };
  }

  private @Nullable Object value(String flag) {
    return command.findOption("--" + flag).getValue();
  }

  private String text(String flag) {
    return String.valueOf(value(flag));
  }

  private List<String> list(String flag) {
    return value(flag) instanceof Collection<?> items
        ? items.stream().map(String::valueOf).filter(item -> !item.isBlank()).toList()
        : List.of();
  }
}
