package sampo.tools.init;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.config.InvalidSettings;
import sampo.tls.CertifiedKey.Subject;
import sampo.tls.ClientContext;

/// One run of `sampo init`. The directory `admin` has the originals, and the others follow from it.
///
/// 1. For a new cluster, generate the secrets and the shared settings. No later run generates one
///    of them again: the members have the first.
/// 2. Add the machines and variables of the request to the originals.
/// 3. Derive the directories of the machines and the clients, with the certificates that they lack.
/// 4. Write the files that differ. So a second run with the same request changes nothing.
public final class ClusterDirectory {

  private static final String MACHINES = "admin/machines";
  private static final String VARIABLES = "admin/variables";
  private static final List<String> SECRETS = List.of("peer-secret", "root-password", "backup-key");

  /// The user in a client's certificate is also the name of its directory.
  private static final Pattern CLIENT = Pattern.compile("\\w[\\w.:@-]{0,63}");

  /// The result of a run.
  ///
  /// @param changed the directories in which it has written
  /// @param expiry when the first certificate expires
  public record Result(
      boolean isNew,
      List<String> changed,
      List<Machine> machines,
      Instant expiry,
      List<String> warnings) {}

  private final InitRequest request;
  private final PlannedFiles files;
  private final Issuer issuer;
  private final List<String> warnings = new ArrayList<>();

  private ClusterDirectory(InitRequest request, Instant now) {
    this.request = request;
    this.files = new PlannedFiles(request.directory());
    this.issuer = new Issuer(files, request, now);
  }

  /// @throws InvalidSettings if the request or a file is rejected; then nothing was written
  /// @throws sampo.tls.InvalidTls the same for a certificate or a key
  public static Result update(InitRequest request, Instant now)
      throws IOException, GeneralSecurityException {
    return new ClusterDirectory(request, now).update();
  }

  private Result update() throws IOException, GeneralSecurityException {
    boolean isNew = !files.has(MemberFiles.SHARED);
    if (isNew) {
      create();
    }
    var known = machines();
    var added = request.machines().stream().filter(one -> !known.contains(one)).toList();
    append(MACHINES, added.stream().map(one -> one + "\n").collect(Collectors.joining()));
    var machines = machines();
    requireDistinct(machines, isNew);
    var members = new MemberFiles(files, machines);
    requireSameCluster(members);
    var variables = variables();
    issuer.prepare(members.token(), isNew);
    for (var machine : machines) {
      machine(machine, members, variables);
    }
    client("admin", "root", members, backupAccess(members, variables));
    client("admin/browser", "", members, "");
    for (var client : clients().entrySet()) {
      client("clients/" + client.getKey(), client.getValue(), members, "");
    }
    if (isNew) {
      warn(members, variables);
    }
    warnAtEachRun(machines);
    files.write();
    return new Result(isNew, files.directories(), machines, issuer.expiry(), warnings);
  }

  private void create() throws IOException, GeneralSecurityException {
    String backups = request.backups();
    if (request.machines().isEmpty() || backups == null) {
      throw new InvalidSettings(
          "a new cluster needs %s. For an existing one, give its --dir: there is none in %s"
              .formatted(
                  request.machines().isEmpty() ? "machines, as NAME=HOST" : "--backups URL",
                  request.directory().toAbsolutePath()));
    }
    var directories =
        Stream.concat(
            Stream.of("admin", "clients"), request.machines().stream().map(Machine::name));
    if (directories.anyMatch(files::has)) {
      throw new InvalidSettings(
          ("%s has directories of a cluster, but no %s. Bring that back, or give a new"
                  + " cluster another --dir")
              .formatted(request.directory(), MemberFiles.SHARED));
    }
    String name = Machine.checkedName(Objects.requireNonNullElse(request.name(), "sampo"));
    var key = Encryption.newKey();
    files.putKey("admin/peer-secret", random(32) + "\n");
    files.putKey("admin/root-password", random(16) + "\n");
    files.putKey(
        "admin/backup-key", "# public key: %s\n%s\n".formatted(key.getPublic(), key.getPrivate()));
    files.put(MACHINES, "# One NAME=HOST in each line. Run sampo init after a change.\n");
    files.put(VARIABLES, "# The variables of all members. Run sampo init after a change.\n");
    // The suffix keeps two clusters with equal names and addresses from restoring each other.
    files.put(
        MemberFiles.SHARED,
        MemberFiles.shared(
            name + "-" + random(3),
            MemberFiles.location(backups).toString(),
            key.getPublic().toString(),
            request.machines()));
  }

  private static String random(int bytes) {
    byte[] random = new byte[bytes];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  private void append(String file, String lines) throws IOException {
    if (!lines.isEmpty()) {
      files.put(file, files.text(file) + lines);
    }
  }

  private List<Machine> machines() throws IOException {
    return files.lines(MACHINES, line -> Machine.parse(line.replaceFirst("\\s#.*", ""))).stream()
        .flatMap(List::stream)
        .toList();
  }

  private void requireDistinct(List<Machine> machines, boolean isNew) {
    if (machines.isEmpty()) {
      throw new InvalidSettings(files.path(MACHINES) + " has no machine: add lines of NAME=HOST");
    }
    for (int i = 0; i < machines.size(); i++) {
      for (var other : machines.subList(0, i)) {
        if (other.collidesWith(machines.get(i))) {
          throw new InvalidSettings(
              "%s and %s have the same name or host".formatted(other, machines.get(i))
                  + (isNew
                      ? ""
                      : ". To change a machine, edit %s. Another cluster needs another --dir"
                          .formatted(files.path(MACHINES))));
        }
      }
    }
  }

  private void requireSameCluster(MemberFiles members) {
    String backups = request.backups();
    String name = request.name();
    if ((backups != null && !MemberFiles.location(backups).toString().equals(members.backups()))
        || (name != null && !members.token().matches(Pattern.quote(name) + "(-\\p{XDigit}{6})?"))) {
      throw new InvalidSettings(
          ("%s has the cluster %s, with backups in %s. Another cluster needs another"
                  + " --dir. To move the backups, edit %s")
              .formatted(
                  request.directory(),
                  members.token(),
                  members.backups(),
                  files.path(MemberFiles.SHARED)));
    }
  }

  private Map<String, String> variables() throws IOException {
    var variables = new TreeMap<String, String>();
    files
        .lines(VARIABLES, Variables::parse)
        .forEach(one -> variables.put(one.getKey(), one.getValue()));
    for (var given : request.variables().entrySet()) {
      String line = Variables.line(given.getKey(), given.getValue());
      if (!given.getValue().equals(variables.put(given.getKey(), given.getValue()))) {
        files.put(
            VARIABLES,
            files.text(VARIABLES).replaceAll("(?m)^" + given.getKey() + "=.*\n", "") + line);
      }
    }
    return variables;
  }

  private static String lines(
      Map<String, String> variables, String prefix, Predicate<String> names) {
    return variables.entrySet().stream()
        .filter(one -> names.test(one.getKey()))
        .map(one -> prefix + Variables.line(one.getKey(), one.getValue()))
        .collect(Collectors.joining());
  }

  private void copySecrets(Machine machine) throws IOException {
    for (String secret : SECRETS) {
      String original = "admin/" + secret;
      String copy = machine.name() + "/" + secret;
      if (!files.has(copy)) {
        if (!files.has(original) || files.text(original).isBlank()) {
          throw new InvalidSettings(
              "%s is missing or empty: copy it from /etc/sampo of a member"
                  .formatted(files.path(original)));
        }
        files.putKey(copy, files.text(original));
      } else if (files.has(original) && !files.text(original).equals(files.text(copy))) {
        warnings.add(
            "%s differs from %s, and was kept. Delete it to get a new copy."
                .formatted(files.path(copy), files.path(original)));
      }
    }
  }

  private void machine(Machine machine, MemberFiles members, Map<String, String> variables)
      throws IOException, GeneralSecurityException {
    String name = machine.name();
    members.plan(machine);
    issuer.issue(name, new Subject(name, "", machine.hosts()));
    files.put(name + "/client-ca.pem", files.bytes(Issuer.CA));
    files.put(
        name + "/variables",
        "# sampo init writes this file from admin/variables.\n" + lines(variables, "", _ -> true));
    copySecrets(machine);
    String login =
        "export ETCDCTL_USER=root ETCDCTL_PASSWORD=\"$(cat \"$sampo_directory/root-password\")\"\n";
    env(name, Path.of("/etc/sampo"), members, login + backupAccess(members, variables));
  }

  /// The lines of `env` with which commands read the backups.
  private static String backupAccess(MemberFiles members, Map<String, String> variables) {
    return "export SAMPO_BACKUPS=%s\n".formatted(Variables.quoted(members.backups()))
        + "export SAMPO_BACKUP_IDENTITY=\"$sampo_directory/backup-key\"\n"
        + lines(variables, "export ", name -> name.startsWith("AWS_"));
  }

  /// The users in the certificates of the clients, by the names of the clients.
  private Map<String, String> clients() throws IOException {
    var users = new TreeMap<String, String>();
    if (files.has("clients")) {
      try (var all = Files.list(files.path("clients"))) {
        all.filter(one -> Files.exists(one.resolve("cert.pem")))
            .forEach(
                one ->
                    users.put(
                        one.getFileName().toString(),
                        ClientContext.commonName(one.resolve("cert.pem"))));
      }
    }
    request.users().forEach(name -> addClient(users, name, name));
    request.passwordClients().forEach(name -> addClient(users, name, ""));
    return users;
  }

  private static void addClient(Map<String, String> users, String name, String user) {
    if (!CLIENT.matcher(name).matches()) {
      throw new InvalidSettings(
          ("\"%s\" is no name of a client: use up to 64 of A-Z, a-z, 0-9 and _, and after"
                  + " the first also .:@-")
              .formatted(name));
    }
    if (!users.computeIfAbsent(name, _ -> user).equals(user)) {
      throw new InvalidSettings(
          name + " cannot be both a --client and a --password-client: use another name");
    }
  }

  /// @param user empty for a client that logs in with a password
  /// @param more further lines of its `env`
  private void client(String directory, String user, MemberFiles members, String more)
      throws IOException, GeneralSecurityException {
    String name = directory.substring(directory.lastIndexOf('/') + 1);
    var issued = issuer.issue(directory, new Subject(name, user, List.of()));
    if (issued.isPresent() && user.isEmpty()) {
      String password = directory + "/p12-password";
      files.putKey(password, random(12) + "\n");
      files.put(
          directory + "/cert.p12",
          issued.get().pkcs12(members.token(), files.text(password).strip()));
    }
    env(directory, files.path(directory).toAbsolutePath().normalize(), members, more);
  }

  /// @param place where the directory is, for shells that do not tell the path of a sourced file
  private void env(String directory, Path place, MemberFiles members, String more)
      throws IOException {
    files.put(directory + "/ca.pem", files.bytes(Issuer.CAS));
    files.put(
        directory + "/env",
        PlannedFiles.template("env")
                .formatted(
                    Variables.quoted(place.toString()), Variables.quoted(members.endpoints()))
            + more);
  }

  private void warnAtEachRun(List<Machine> machines) {
    if (request.users().contains("root")) {
      warnings.add("The certificate of the client root is that of an administrator.");
    }
    if (!machines.stream().allMatch(Machine::isLoopback)) {
      machines.stream()
          .filter(Machine::isLoopback)
          .forEach(
              one ->
                  warnings.add(
                      "The other machines cannot reach %s. Change its host in %s."
                          .formatted(one, files.path(MACHINES))));
    }
    SECRETS.stream()
        .map(secret -> "admin/" + secret)
        .filter(original -> !files.has(original))
        .forEach(
            original ->
                warnings.add(
                    files.path(original) + " is missing: copy it from /etc/sampo of a member."));
    if (issuer.isLimitedByCa()) {
      warnings.add(
          "The certificates expire early, with their CA. Renew the CA with its key, and then run"
              + " sampo init --renew, for an existing CA with --ca-cert and --ca-key.");
    }
  }

  /// Warns of the choices for a new cluster that work, but are easily regretted.
  private void warn(MemberFiles members, Map<String, String> variables) {
    if (request.machines().size() < 3) {
      warnings.add("A cluster of fewer than three machines stops when one of them fails.");
    } else if (request.machines().size() % 2 == 0) {
      warnings.add("An even number of machines tolerates no more failures than one machine less.");
    }
    if (request.caCertificate() != null) {
      warnings.add(
          "Each client certificate of this CA logs in the user of its common name, also root. If"
              + " others can get one, use an intermediate CA for this cluster alone.");
    }
    switch (MemberFiles.location(members.backups())) {
      case Location.Directory(var path) ->
          warnings.add(
              Stream.of("/home", "/root", "/tmp", "/var/tmp").anyMatch(path::startsWith)
                  ? "The systemd unit hides %s from the member. Change backup-dir in %s."
                      .formatted(path, files.path(MemberFiles.SHARED))
                  : ("Mount another disk at %s on each machine, or the backups are lost"
                          + " with the data.")
                      .formatted(path));
      case Location.Bucket _ -> {
        if (variables.keySet().stream().noneMatch(name -> name.startsWith("AWS_"))) {
          warnings.add(
              "The members have no credentials for the bucket. Add them first: sampo init --env"
                  + " AWS_ACCESS_KEY_ID --env AWS_SECRET_ACCESS_KEY, with AWS_REGION or"
                  + " AWS_ENDPOINT_URL.");
        }
      }
    }
  }
}
