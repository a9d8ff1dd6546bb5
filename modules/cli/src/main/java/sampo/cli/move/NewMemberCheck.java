package sampo.cli.move;

import static sampo.tools.init.Variables.quoted;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.config.ApplicationConf;
import sampo.config.AuthSettings;
import sampo.config.HostAddresses;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.node.tasks.RootUser;
import sampo.state.auth.JwtSettings;
import sampo.state.auth.JwtTokens;
import sampo.tls.CertificateSource;
import sampo.tls.InvalidTls;
import sampo.tls.LiveTls;
import sampo.tls.TlsSettings;
import sampo.util.text.TextDecoder;

/// Checks whether this machine could start the new member, once etcd has stopped.
///
/// @param user the account of its service
record NewMemberCheck(Settings settings, String user, MoveFindings findings) {

  /// The account of the shipped unit, which hides [#HIDDEN].
  static final String SERVICE_USER = "sampo";

  private static final List<String> HIDDEN = List.of("/home", "/root", "/tmp", "/var/tmp");

  /// Loads the certificates, secrets and keys as a member does.
  ///
  /// @return the fingerprint of the peer secret, if there is one
  /// @throws InvalidSettings if a file cannot be used
  Optional<String> load() {
    var security = settings.security();
    try {
      RootUser.requireUsable(security.auth());
      if (security.auth().token() instanceof AuthSettings.Token.Jwt(var options)) {
        var _ = JwtTokens.open(JwtSettings.of(options), InstantSource.fixed(Instant.EPOCH));
      }
      var _ = load("client", security.clients(), settings.clientSockets());
      return load("peer", security.peers(), settings.listenPeerUrls());
    } catch (InvalidTls | IllegalArgumentException unusable) {
      throw new InvalidSettings(String.valueOf(unusable.getMessage()));
    }
  }

  /// A self-signed certificate is left out, because loading would create it.
  private Optional<String> load(String side, TlsSettings tls, List<HttpUrl> urls) {
    if (!tls.isForAllUrls() && filesOf(tls, urls) == null) {
      return Optional.empty();
    }
    var options = new LiveTls.Options(Duration.ofDays(1), 1);
    try (var live = LiveTls.open(side, tls, settings.dataDir(), List.of(), options)) {
      if (live.secondsToExpiry() <= 0) {
        findings.problem(
            Subject.files, "the %s certificate or its CA has expired".formatted(side), "Renew it.");
      }
      return live.secretFingerprints().stream().findFirst();
    }
  }

  /// The password that the member gives root; empty for none.
  String rootPassword() throws IOException {
    Path file = settings.security().auth().rootPasswordFile();
    return file == null
        ? ""
        : TextDecoder.decode(Files.readAllBytes(file)).replaceFirst("[\r\n]+\\z", "");
  }

  /// The certificates that some URLs use; null if they have none from files.
  static CertificateSource.@Nullable Files filesOf(TlsSettings tls, List<HttpUrl> urls) {
    return tls.source() instanceof CertificateSource.Files files
            && urls.stream().anyMatch(HttpUrl::secure)
        ? files
        : null;
  }

  /// Whether the peer port of a member, or of etcd, requires a certificate from a CA.
  static boolean verifiesPeers(Settings settings) {
    var tls = settings.security().peers();
    return tls.requiresClientCertificate() && filesOf(tls, settings.listenPeerUrls()) != null;
  }

  /// @param restoredAt the directory that will get the backup; null for that of the settings
  void checkFiles(@Nullable Path configFile, @Nullable Path restoredAt)
      throws IOException, InterruptedException {
    Path data = settings.dataDir();
    if (restoredAt != null && !restoredAt.toAbsolutePath().normalize().equals(data)) {
      findings.problem(
          Subject.disk,
          "the backup goes to %s, but the member would start empty in %s"
              .formatted(restoredAt, data),
          "Name the same directory in data-dir, and in the commands of the switch.");
    }
    if (Files.exists(data, LinkOption.NOFOLLOW_LINKS) && !isEmptyDirectory(data)) {
      findings.problem(
          Subject.disk,
          data + " is no empty directory",
          "If no member uses it, move it aside: mv -T --backup=numbered %s %s"
              .formatted(quoted(data.toString()), quoted(data + ".before")));
    }
    if (!may("-e", Path.of("/"))) {
      findings.unknown(
          Subject.files,
          "cannot try the files as the user " + user,
          "Run the check as root. If there is no such user, name that of the service with"
              + " --service-user.");
      return;
    }
    // The switch gives the data directory itself to the user.
    Path parent = existing(Objects.requireNonNullElse(data.getParent(), data));
    if (!may("-x", parent) || !Files.isDirectory(parent) || !Files.isWritable(existing(data))) {
      findings.problem(
          Subject.disk,
          "%s cannot be written, or the user %s cannot reach it".formatted(data, user),
          "Let that user enter %s, on a disk that is not read-only.".formatted(parent));
    }
    for (Path file : files(configFile)) {
      checkReadable(file);
    }
  }

  private void checkReadable(Path file) throws InterruptedException {
    if (!may("-r", file)) {
      findings.problem(
          Subject.files,
          "the user %s cannot read %s".formatted(user, file),
          "Let it enter the directory, and run: chown %s %s"
              .formatted(quoted(user), quoted(file.toString())));
    } else if (user.equals(SERVICE_USER) && HIDDEN.stream().anyMatch(file::startsWith)) {
      findings.problem(Subject.files, "the service cannot see " + file, "Move it to /etc/sampo.");
    }
  }

  private List<Path> files(@Nullable Path configFile) {
    var security = settings.security();
    var all = new ArrayList<@Nullable Path>();
    all.add(configFile);
    all.add(security.auth().rootPasswordFile());
    Stream.of(
            filesOf(security.clients(), settings.clientSockets()),
            filesOf(security.peers(), settings.listenPeerUrls()))
        .filter(Objects::nonNull)
        .forEach(files ->
            Collections.addAll(
                all,
                files.certificate(),
                files.key(),
                files.clientCertificate(),
                files.clientKey(),
                files.trusted(),
                files.revoked()));
    if (security.peers().source() instanceof CertificateSource.Secret(Path file)) {
      all.add(file);
    }
    if (security.auth().token() instanceof AuthSettings.Token.Jwt(var options)) {
      all.add(JwtSettings.of(options).publicKey());
      all.add(JwtSettings.of(options).privateKey());
    }
    return all.stream().filter(Objects::nonNull).distinct().toList();
  }

  /// Asks the kernel, which also knows groups and access control lists.
  ///
  /// @param test an operator of `test`
  private boolean may(String test, Path file) throws InterruptedException {
    // The shell's own test, because the PATH may have another program of that name.
    var command =
        new ArrayList<>(List.of("/bin/sh", "-c", "test $0 \"$1\"", test, file.toString()));
    if (!user.equals(System.getProperty("user.name"))) {
      command.addAll(0, List.of("runuser", "-u", user, "--"));
    }
    try {
      return new ProcessBuilder(command).redirectError(Redirect.DISCARD).start().waitFor() == 0;
    } catch (IOException noProgram) {
      return false;
    }
  }

  private static boolean isEmptyDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (var entries = Files.list(directory)) {
      return entries.allMatch(entry -> entry.endsWith("lost+found"));
    }
  }

  private static Path existing(Path path) {
    Path parent = path.getParent();
    return parent == null || Files.exists(path) ? path : existing(parent);
  }

  /// @param storeBytes the bytes in use in etcd's store
  void checkRoom(long storeBytes) throws IOException {
    long needed = storeBytes + ApplicationConf.load().getBytes("sampo.journal.disk-reserve");
    long free = Files.getFileStore(existing(settings.dataDir())).getUsableSpace();
    if (free < needed) {
      findings.problem(
          Subject.disk,
          "the disk of %s has %d MiB free, and the store with its reserve needs %d MiB"
              .formatted(settings.dataDir(), free >> 20, (needed >> 20) + 1),
          "Free or add space, or compact etcd's history.");
    }
  }

  /// @param others the sockets that stay when etcd stops
  /// @param mayBeProxied whether the process at etcd's port may only forward to its container
  void checkPorts(List<Listener> others, boolean mayBeProxied, @Nullable Path configFile) {
    var urls = new ArrayList<>(settings.clientSockets());
    urls.add(settings.listenPeerUrls().getFirst());
    urls.removeIf(HttpUrl::isUnixSocket);
    for (HttpUrl url : urls) {
      boolean isTaken = others.stream().anyMatch(listener -> listener.overlaps(url));
      if (isTaken && mayBeProxied) {
        findings.unknown(
            Subject.ports, "a second process listens at " + url, "Check that it ends with etcd.");
      } else if (isTaken) {
        findings.problem(
            Subject.ports,
            "another process than etcd listens at " + url,
            "Stop it, or choose another port.");
      }
      if (HostAddresses.of(url.host()).stream().noneMatch(NewMemberCheck::isLocal)) {
        findings.problem(
            Subject.ports, url + " is no address of this machine", "Listen at one that is.");
      }
    }
    if (configFile != null && LocalProcess.all().anyMatch(one -> one.isMemberWith(configFile))) {
      reportRunning();
    }
  }

  /// Finds the URLs of another machine, and those at which the member would not listen. Behind a
  /// proxy or NAT, etcd's own URL does not lead to its socket either.
  ///
  /// @param etcd null if unknown
  void checkAdvertised(@Nullable Settings etcd) {
    for (HttpUrl url : settings.advertiseClientUrls()) {
      boolean isForwarded =
          etcd != null
              && etcd.advertiseClientUrls().contains(url)
              && !leadsTo(url, etcd.listenClientUrls());
      if (!isForwarded && !leadsTo(url, settings.listenClientUrls())) {
        unreachable(Subject.addresses, "advertise-client-urls", url);
      }
    }
    var peer = settings.initialAdvertisePeerUrls().getFirst();
    boolean isForwarded =
        etcd != null
            && etcd.initialAdvertisePeerUrls().contains(peer)
            && !leadsTo(peer, etcd.listenPeerUrls());
    if (!isForwarded && !leadsTo(peer, settings.listenPeerUrls().subList(0, 1))) {
      unreachable(Subject.members, "initial-advertise-peer-urls", peer);
    }
  }

  private void unreachable(Subject subject, String setting, HttpUrl url) {
    findings.problem(
        subject,
        "%s has %s, where the new member would not listen".formatted(setting, url),
        "Copy the URLs of this machine's etcd, both those to listen at and the advertised ones.");
  }

  private static boolean leadsTo(HttpUrl url, List<HttpUrl> sockets) {
    return sockets.contains(url)
        || (!url.isUnixSocket()
            && HostAddresses.of(url.host()).stream()
                .filter(NewMemberCheck::isLocal)
                .map(address -> new Listener(address, url.port(), ""))
                .anyMatch(one ->
                    sockets.stream()
                        .anyMatch(own -> own.secure() == url.secure() && one.isCoveredBy(own))));
  }

  private static boolean isLocal(InetAddress address) {
    try (var socket = new Socket()) {
      socket.bind(new InetSocketAddress(address, 0));
      return true;
    } catch (IOException foreign) {
      return false;
    }
  }

  void reportRunning() {
    findings.problem(
        Subject.ports,
        "Sampo runs already",
        "Unless it has taken over from etcd, stop it: systemctl disable --now sampo");
  }
}
