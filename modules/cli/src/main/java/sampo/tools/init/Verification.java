package sampo.tools.init;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLException;
import sampo.backup.destination.AccessFailure;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.storage.Directories;
import sampo.tls.CertificateSource;
import sampo.tls.InvalidTls;
import sampo.tls.TlsProtocols;
import sampo.tls.TlsTrial;
import sampo.util.threads.Failures;

/// Checks the planned files as a whole, with the code that will read them. Each of them may be
/// valid, and their combination not work. What locks everybody out is rejected; the rest is a
/// warning, because a cluster may run with it.
final class Verification {

  private static final Path INSTALLED = Path.of("/etc/sampo");
  private static final List<String> PEM_FILES =
      List.of("cert.pem", "key.pem", "ca.pem", "client-ca.pem");

  /// The settings with which a member is no longer the one that the other files describe.
  private static final List<String> COMMON =
      List.of("name", "initial-cluster-token", "initial-advertise-peer-urls");

  private final PlannedFiles files;
  private final Warnings warnings;
  private final Instant now;

  Verification(PlannedFiles files, Warnings warnings, Instant now) {
    this.files = files;
    this.warnings = warnings;
    this.now = now;
  }

  /// @param clients the directories of the clients, with that of the administrator
  /// @throws InvalidSettings if the CAs have signed neither side
  void check(List<MemberFiles.Planned> members, List<String> clients) throws IOException {
    var servers = members.stream().map(one -> one.machine().name()).toList();
    var strangers = unsigned(servers, Issuer.CAS);
    var unknown = unsigned(clients, Issuer.CA);
    if (strangers.equals(servers)
        && unknown.contains("admin")
        && members.stream().allMatch(Verification::presentsItsCertificate)) {
      throw new InvalidSettings(
          ("the CA in %s has not signed the certificates, so these files would lock all clients"
                  + " out. Bring the former CA back, and change it with --change-ca. For a cluster"
                  + " that has never run, --renew signs them again")
              .formatted(files.path("admin")));
    }
    strangers.forEach(one -> warnOfUnsigned(one, Issuer.CAS));
    unknown.forEach(one -> warnOfUnsigned(one, Issuer.CA));
    for (String client : clients) {
      var _ = isValid(client);
    }
    boolean isAdminValid = isValid("admin") && !unknown.contains("admin");
    for (var member : members) {
      String name = member.machine().name();
      settings(member);
      peerSecret(name);
      backupKey(member.read().settings(), name);
      if (isValid(name) && !strangers.contains(name)) {
        strictClients(name);
        if (isAdminValid) {
          handshakes(member);
        }
      }
    }
  }

  private static boolean presentsItsCertificate(MemberFiles.Planned member) {
    return member.read().settings().security().clients().source()
            instanceof CertificateSource.Files own
        && own.certificate().equals(INSTALLED.resolve("cert.pem"));
  }

  private List<String> unsigned(List<String> directories, String cas) throws IOException {
    var unsigned = new ArrayList<String>();
    for (String directory : directories) {
      if (!files.certificates(cas).hasSigned(files.certificates(directory + "/cert.pem"))) {
        unsigned.add(directory);
      }
    }
    return unsigned;
  }

  private void warnOfUnsigned(String directory, String cas) {
    warnings.add(
        "No CA in %s has signed %s, so the other side rejects it. Append its CA to that file, or"
            + " run sampo init --renew.",
        files.path(cas), files.path(directory + "/cert.pem"));
  }

  /// Warns if the certificate of a directory or its CA has expired.
  private boolean isValid(String directory) throws IOException {
    String file = directory + "/cert.pem";
    Instant expiry = files.certificates(file).plus(files.certificates(Issuer.CAS)).path().expiry();
    if (expiry.isBefore(now)) {
      warnings.add(
          "%s or its CA has expired at %s. Run sampo init --renew.", files.path(file), expiry);
    }
    return !expiry.isBefore(now);
  }

  private void strictClients(String name) throws IOException {
    var path = files.certificates(name + "/cert.pem").plus(files.certificates(Issuer.CAS)).path();
    var objections = path.strictObjections();
    if (!objections.isEmpty()) {
      warnings.add(
          "Strict clients, such as those of Python 3.13, will reject the members: %s. Give a"
              + " corrected CA, with all CAs above it, as --ca-cert with --ca-key and --renew."
              + " For a keyUsage, openssl req takes -addext keyUsage=critical,keyCertSign,cRLSign.",
          String.join("; ", objections));
    }
  }

  private void settings(MemberFiles.Planned member) {
    Path file = files.path(member.machine().name() + "/sampo.yml");
    var own = member.read().flags();
    var shared = member.generated().flags();
    for (String note : member.read().notes()) {
      // The shared lines come first, so they have the same numbers in both files.
      boolean isShared = member.generated().notes().contains(note);
      Path origin = isShared ? files.path(MemberFiles.SHARED) : file;
      warnings.add("%s: %s.", origin, note.replace(file + ": ", ""));
    }
    var lost =
        shared.keySet().stream()
            .filter(flag ->
                !own.containsKey(flag)
                    || (Boolean.TRUE.equals(shared.get(flag))
                        && Boolean.FALSE.equals(own.get(flag))))
            .toList();
    if (!lost.isEmpty()) {
      warnings.add(
          "The own lines of %s switch off %s. A map replaces the whole shared one: repeat its"
              + " other lines.",
          file, String.join(", ", lost));
    }
    COMMON.stream()
        .filter(flag -> !Objects.equals(own.get(flag), shared.get(flag)))
        .forEach(flag ->
            warnings.add("%s has its own %s, which the other members do not expect.", file, flag));
    var endpoint = member.generated().settings().advertiseClientUrls().getFirst();
    if (member.read().settings().listenClientUrls().stream()
        .noneMatch(url -> serves(url, endpoint, member.machine()))) {
      warnings.add(
          "The listen-client-urls of %s lack %s, which the clients get as its endpoint.",
          file, endpoint);
    }
  }

  /// A name may stand for any address but that of the loopback device.
  private static boolean serves(HttpUrl listening, HttpUrl endpoint, Machine machine) {
    return listening.secure() == endpoint.secure()
        && listening.port() == endpoint.port()
        && (listening.isWildcard()
            || listening.host().equals(machine.host())
            || (listening.isLoopback() == machine.isLoopback()
                && !machine.host().matches("[\\d.]+")));
  }

  private void peerSecret(String name) throws IOException {
    String file = name + "/peer-secret";
    try {
      TlsTrial.requireSecret(files.path(file), files.bytes(file));
    } catch (InvalidTls unusable) {
      warnings.add("%s will not start: %s.", name, unusable.getMessage());
    }
  }

  /// Encrypts a text as the member will, and decrypts it with its key.
  private void backupKey(Settings settings, String name) throws IOException {
    var encryption = settings.service().backups().encryption();
    String key = name + "/backup-key";
    String identity = settings.service().membership().restore().identity();
    Path onDisk = files.path(Files.exists(files.path(key)) ? key : "admin/backup-key");
    if (!encryption.encrypts()
        || !Path.of(identity).equals(INSTALLED.resolve("backup-key"))
        || !Files.exists(onDisk)) {
      return;
    }
    Path scratch = Files.createTempDirectory("sampo-init");
    try (var written = new Location.Directory(scratch).open(encryption)) {
      written.write("trial", new byte[1]);
      var identities = Encryption.withIdentities(List.of(onDisk));
      Path stored = Directories.list(scratch).getFirst();
      identities.decrypted(Files.newInputStream(stored), "trial").close();
    } catch (AccessFailure | IllegalArgumentException otherKey) {
      warnings.add(
          "%s is not the key of the backup-recipient of %s, which so cannot restore its backups.",
          onDisk, name);
    } finally {
      for (Path file : Directories.list(scratch)) {
        Files.delete(file);
      }
      Files.delete(scratch);
    }
  }

  /// Connects the administrator to a member, by each of its names and each version of TLS.
  private void handshakes(MemberFiles.Planned member) throws IOException {
    String name = member.machine().name();
    var settings = member.read().settings();
    var tls = settings.security().clients();
    var contents = new HashMap<Path, byte[]>();
    add(contents, INSTALLED, name);
    add(contents, Path.of("admin"), "admin");
    // Only the machine has the files that the operator has added.
    if (!(tls.source() instanceof CertificateSource.Files own) || !TlsTrial.hasAll(own, contents)) {
      return;
    }
    var admin =
        new CertificateSource.Files(
            Path.of("admin/cert.pem"),
            Path.of("admin/key.pem"),
            null,
            null,
            Path.of(Issuer.CAS),
            null);
    var hosts = new LinkedHashSet<>(List.of(member.machine().host()));
    settings.advertiseClientUrls().stream()
        .filter(url -> url.secure() && !url.isUnixSocket())
        .forEach(url -> hosts.add(url.host()));
    try {
      var trial = new TlsTrial(tls, own, admin, contents);
      hosts.forEach(host -> connect(trial, tls.protocols(), name, host));
    } catch (InvalidTls unusable) {
      warnings.add("%s will not start: %s.", name, unusable.getMessage());
    }
  }

  private void add(Map<Path, byte[]> contents, Path place, String directory) throws IOException {
    for (String file : PEM_FILES) {
      contents.put(place.resolve(file), files.bytes(directory + "/" + file));
    }
  }

  /// The newest version comes first. So an older one fails only for its cipher suites.
  private void connect(TlsTrial trial, TlsProtocols protocols, String name, String host) {
    for (var version : protocols.versions().reversed()) {
      try {
        trial.handshake(host, version);
      } catch (SSLException rejected) {
        boolean hasSuites =
            version == TlsProtocols.Version.V1_2 && !protocols.cipherSuites().isEmpty();
        warnings.add(
            "The administrator cannot connect to %s at %s with %s: %s. %s",
            name,
            host,
            version.flag(),
            Failures.cause(rejected).getMessage(),
            hasSuites
                ? "The keys are EC keys, so cipher-suites needs one with ECDSA."
                : "Check its client-transport-security, and its names in %s."
                    .formatted(files.path(ClusterDirectory.MACHINES)));
        return;
      }
    }
  }
}
