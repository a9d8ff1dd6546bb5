package sampo.cli.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import sampo.config.ApplicationConf;
import sampo.config.HttpUrl;
import sampo.config.Settings;
import sampo.datadir.StoredMembers;
import sampo.node.PortCheck;
import sampo.storage.Directories;
import sampo.tls.CertificateSource;

/// Tells the health check and `sampo-admin` of a container how to reach the member, so that they
/// read neither its flags nor its configuration file.
///
/// The file has lines `NAME=VALUE` without secrets, for `ops/container/member.sh`. Its name has the
/// PID namespace, because containers may share the directory.
final class ContainerNotice {

  private final List<String> lines;
  private final Logger logger;

  private ContainerNotice(List<String> lines, Logger logger) {
    this.lines = lines;
    this.logger = logger;
  }

  /// Writes the notice of a member that has not started yet.
  static ContainerNotice write(Settings settings, Logger logger) {
    // A second member that cannot start must not replace the file of the running one.
    PortCheck.requireFree(settings);
    var notice = new ContainerNotice(lines(settings), logger);
    notice.publish();
    return notice;
  }

  /// From now on, the member responds at its URLs.
  void started() {
    lines.add("SAMPO_HEALTH_STARTED=true");
    publish();
  }

  private void publish() {
    try {
      String namespace = Files.readSymbolicLink(Path.of("/proc/self/ns/pid")).toString();
      Path directory = Path.of(Files.isWritable(Path.of("/tmp")) ? "/tmp" : "/dev/shm");
      Directories.rename(
          Files.write(Files.createTempFile(directory, "sampo-member", ".part"), lines),
          directory.resolve("sampo-member-" + namespace.replaceAll("\\D", "")));
    } catch (IOException failed) {
      logger.warn(
          "the health check cannot find this member; mount a tmpfs at /tmp: {}", failed.toString());
    }
  }

  static List<String> lines(Settings settings) {
    var http = settings.service().http();
    var clients = settings.listenClientUrls();
    var withHttp = http.httpUrls().isEmpty() ? clients : http.httpUrls();
    var probed = local(Stream.concat(http.metricsUrls().stream(), withHttp.stream()));
    // A certificate names the advertised host.
    var endpoint =
        local(clients.stream())
            .filter(url -> !url.secure())
            .orElse(settings.advertiseClientUrls().getFirst());
    var lines = new ArrayList<String>();
    lines.add("SAMPO_HEALTH_URL=" + probed.orElse(withHttp.getFirst()));
    if (hasPeers(settings)) {
      lines.add("SAMPO_HEALTH_PID=" + ProcessHandle.current().pid());
    }
    lines.add("ETCD_ADVERTISE_CLIENT_URLS=" + endpoint);
    var source = settings.security().clients().source();
    if (endpoint.secure() && source instanceof CertificateSource.Files files) {
      lines.add("ETCD_CERT_FILE=" + files.certificate().toAbsolutePath());
      lines.add("ETCD_KEY_FILE=" + files.key().toAbsolutePath());
      if (files.trusted() != null) {
        lines.add("ETCD_TRUSTED_CA_FILE=" + files.trusted().toAbsolutePath());
      }
    } else if (endpoint.secure() && source instanceof CertificateSource.SelfSigned) {
      lines.add("ETCD_AUTO_TLS=true");
    }
    String password = settings.security().auth().effectivePasswordFile(ApplicationConf.load());
    if (!password.isEmpty()) {
      lines.add("SAMPO_ROOT_PASSWORD_FILE=" + Path.of(password).toAbsolutePath());
    }
    return lines;
  }

  /// A member with peers need only live to be healthy. Its data outrank its flags.
  private static boolean hasPeers(Settings settings) {
    var stored = StoredMembers.find(settings);
    return stored == null ? settings.initialCluster().members().size() > 1 : stored.hasPeers();
  }

  /// The first URL with a known TCP port, if possible without TLS, as the container reaches it.
  private static Optional<HttpUrl> local(Stream<HttpUrl> listened) {
    return listened
        .filter(url -> url.port() > 0)
        .min(Comparator.comparing(HttpUrl::secure))
        .map(url ->
            url.isWildcard()
                ? HttpUrl.parse((url.secure() ? "https" : "http") + "://127.0.0.1:" + url.port())
                : url);
  }
}
