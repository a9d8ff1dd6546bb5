package sampo.health;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.config.HttpUrl;
import sampo.config.Settings;
import sampo.monitoring.insight.MemberSite;
import sampo.tls.CertificateSource;
import sampo.tls.TlsSettings;

/// Finds out where this process runs, for the commands of its findings.
public final class OwnMachine {

  private static final Pattern NAMESPACE = Pattern.compile("\\.([^.]+)\\.svc(?:\\.|$)");
  private static final Pattern UNIT = Pattern.compile("(?m)/([^/\\s]+)\\.service$");
  private static final Pattern SETTINGS_FILE = Pattern.compile("-config-file[= ](\\S+)");

  private OwnMachine() {}

  public static MemberSite of(Settings settings) {
    String host =
        settings.advertiseClientUrls().stream()
            .filter(url -> !isLocal(url) && !url.isWildcard())
            .map(url -> url.host().replaceAll("[\\[\\]]", ""))
            .findFirst()
            .orElse("");
    String file = group(SETTINGS_FILE, System.getProperty("sun.java.command", ""), "");
    var certificate = file(settings.security().clients());
    var kind = kind(System.getenv());
    return new MemberSite(
        kind,
        host,
        switch (kind) {
          case POD -> System.getenv().getOrDefault("POD_NAME", "");
          case CONTAINER -> System.getenv().getOrDefault("HOSTNAME", "");
          case SYSTEMD -> group(UNIT, controlGroups(), "sampo");
          case PROCESS -> "";
        },
        group(NAMESPACE, host, ""),
        ProcessHandle.current().pid(),
        file.isEmpty() ? "" : Path.of(file).toAbsolutePath().toString(),
        certificate != null
            && Files.exists(certificate.resolveSibling("client-ca.pem"))
            && Files.exists(certificate.resolveSibling("variables")),
        settings.dataDir().toAbsolutePath().normalize().toString());
  }

  /// The chart sets `POD_NAME`, and Docker names the host of a container after its id.
  private static MemberSite.Kind kind(Map<String, String> environment) {
    if (environment.containsKey("KUBERNETES_SERVICE_HOST") && environment.containsKey("POD_NAME")) {
      return MemberSite.Kind.POD;
    } else if (environment.containsKey("NOTIFY_SOCKET")) {
      return MemberSite.Kind.SYSTEMD;
    }
    return environment.getOrDefault("HOSTNAME", "").matches("[0-9a-f]{12}")
        ? MemberSite.Kind.CONTAINER
        : MemberSite.Kind.PROCESS;
  }

  /// The unit's file for a recovery, if it still exists and has given this process a variable that
  /// counts again at the next loss.
  static Optional<Path> harmfulRecoveryFile() {
    boolean isHarmful =
        Stream.of("SAMPO_INITIAL_CLUSTER", "SAMPO_INITIAL_SNAPSHOT_ACCEPT_LOSS")
            .anyMatch(System.getenv()::containsKey);
    return Optional.of(Path.of("/etc/sampo/recovery"))
        .filter(file -> isHarmful && Files.exists(file));
  }

  private static String controlGroups() {
    try {
      return Files.readString(Path.of("/proc/self/cgroup"));
    } catch (IOException noLinux) {
      return "";
    }
  }

  private static String group(Pattern pattern, String text, String otherwise) {
    var match = pattern.matcher(text);
    return match.find() ? match.group(1) : otherwise;
  }

  static boolean isLocal(HttpUrl url) {
    return url.isUnixSocket() || url.host().matches("localhost|127\\.[\\d.]+|\\[?::1]?");
  }

  /// The file of a certificate; null if the member has none.
  static @Nullable Path file(TlsSettings tls) {
    return tls.source() instanceof CertificateSource.Files files
        ? files.certificate().toAbsolutePath()
        : null;
  }
}
