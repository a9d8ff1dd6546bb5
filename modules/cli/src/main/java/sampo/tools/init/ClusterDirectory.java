package sampo.tools.init;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.backup.destination.Location;
import sampo.config.InvalidSettings;
import sampo.tls.CertifiedKey.Subject;
import sampo.util.text.Verbatim;

/// One run of `sampo init`. The directory `admin` has the originals, and the others follow from it.
///
/// 1. For a new cluster, generate the secrets and the shared settings. No later run generates one
///    of them again: the members have the first. If `admin` is lost, take them from there.
/// 2. Add the machines and variables of the request to the originals.
/// 3. Derive the directories of the machines and the clients, with the certificates that they lack.
/// 4. Verify that all of them work together.
/// 5. Write the files that differ. So a second run with the same request changes nothing.
public final class ClusterDirectory {

  static final String MACHINES = "admin/machines";
  static final String MACHINES_HEADING =
      "# One NAME=HOST in each line. Run sampo init after a change.\n";
  static final String VARIABLES = "admin/variables";
  static final String VARIABLES_HEADING =
      "# The variables of all members. Run sampo init after a change.\n";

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
  private final Secrets secrets;
  private final Instant now;
  private final Warnings warnings = new Warnings();

  private ClusterDirectory(InitRequest request, Instant now) {
    this.request = request;
    this.now = now;
    this.files = new PlannedFiles(request.directory());
    this.issuer = new Issuer(files, request, now, warnings);
    this.secrets = new Secrets(files, warnings);
  }

  /// @throws InvalidSettings if the request or a file is rejected; then nothing was written
  /// @throws sampo.tls.InvalidTls the same for a certificate or a key
  public static Result update(InitRequest request, Instant now)
      throws IOException, GeneralSecurityException {
    return new ClusterDirectory(request, now).update();
  }

  private Result update() throws IOException, GeneralSecurityException {
    boolean isNew = begin();
    var known = machines();
    var added = request.machines().stream().filter(one -> !known.contains(one)).toList();
    append(MACHINES, added.stream().map(one -> one + "\n").collect(Collectors.joining()));
    var machines = machines();
    requireDistinct(machines, isNew);
    var members = new MemberFiles(files, machines);
    requireSameCluster(members);
    var variables = variables();
    issuer.prepare(members.token(), isNew);
    if (request.rootPassword() != null) {
      secrets.setPassword(request.rootPassword(), machines);
    }
    var planned = new ArrayList<MemberFiles.Planned>();
    for (var machine : machines) {
      planned.add(members.plan(machine, warnings));
      machine(machine, members, variables);
    }
    var clients = clients(members, variables);
    new Verification(files, warnings, now).check(planned, clients);
    if (isNew) {
      warn(members, variables);
    }
    warnAtEachRun(machines, variables);
    files.write();
    return new Result(isNew, files.directories(), machines, issuer.expiry(), warnings.all());
  }

  /// Plans the originals if there are none.
  ///
  /// @return whether the cluster is new
  private boolean begin() throws IOException, GeneralSecurityException {
    var lost = new LostAdmin(files, warnings);
    if (files.has(MemberFiles.SHARED)) {
      if (lost.copies().isEmpty()) {
        warnings.add(
            "%s had no directory of a machine. The new ones lack the members' own settings. An"
                + " application that %s does not list keeps its old certificate: compare with"
                + " sampo user list, and add it with --client.",
            request.directory(), files.path("admin/clients"));
      }
      return false;
    }
    if (request.machines().isEmpty() && request.backups() == null && !lost.copies().isEmpty()) {
      lost.rebuild();
      if (!files.has("clients")) {
        warnings.add(
            "The machines do not know the applications. Add each with --client or"
                + " --password-client, or it keeps its old certificate.");
      }
      return false;
    }
    create();
    return true;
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
                  + " cluster another --dir. If it is lost, see guides/maintenance.md")
              .formatted(request.directory(), MemberFiles.SHARED));
    }
    String name = Machine.checkedName(Objects.requireNonNullElse(request.name(), "sampo"));
    String recipient = secrets.create();
    files.put(MACHINES, MACHINES_HEADING);
    files.put(VARIABLES, VARIABLES_HEADING);
    // The suffix keeps two clusters with equal names and addresses from restoring each other.
    files.put(
        MemberFiles.SHARED,
        MemberFiles.shared(
            name + "-" + Secrets.random(3),
            MemberFiles.location(backups).toString(),
            recipient,
            request.machines()));
  }

  private void append(String file, String lines) throws IOException {
    if (!lines.isEmpty()) {
      files.put(file, files.text(file) + lines);
    }
  }

  private List<Machine> machines() throws IOException {
    return files.lines(MACHINES, line -> Machine.parse(Verbatim.withoutComment(line))).stream()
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
    if (files.text(VARIABLES).isBlank()) {
      warnings.add(
          "%s is empty, so the machines get none of its former variables. Copy them from"
              + " /etc/sampo/variables of a member, or write a comment line if there are none.",
          files.path(VARIABLES));
    }
    var variables = new TreeMap<String, String>();
    files
        .lines(VARIABLES, Variables::parse)
        .forEach(one -> variables.put(one.getKey(), one.getValue()));
    for (var given : request.variables().entrySet()) {
      String line = Variables.line(given.getKey(), given.getValue());
      if (!given.getValue().equals(variables.put(given.getKey(), given.getValue()))) {
        files.put(
            VARIABLES,
            files
                    .text(VARIABLES)
                    .replaceAll("(?m)^\\h*(export\\h+)?" + given.getKey() + "\\h*=.*\n", "")
                + line);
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

  private void machine(Machine machine, MemberFiles members, Map<String, String> variables)
      throws IOException, GeneralSecurityException {
    String name = machine.name();
    issuer.issue(name, new Subject(name, "", machine.hosts()));
    issuer.copyTo(machine);
    files.put(
        name + "/variables",
        "# sampo init writes this file from admin/variables.\n" + lines(variables, "", _ -> true));
    secrets.copyTo(machine);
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

  /// Plans the directories of the administrator and the applications, and returns their names.
  private List<String> clients(MemberFiles members, Map<String, String> variables)
      throws IOException, GeneralSecurityException {
    client("admin", "root", members, backupAccess(members, variables));
    client("admin/browser", "", members, "");
    var directories = new ArrayList<>(List.of("admin", "admin/browser"));
    for (var client : Clients.plan(files, request, warnings).entrySet()) {
      directories.add("clients/" + client.getKey());
      client(directories.getLast(), client.getValue(), members, "");
    }
    return directories;
  }

  /// @param user empty for a client that logs in with a password
  /// @param more further lines of its `env`
  private void client(String directory, String user, MemberFiles members, String more)
      throws IOException, GeneralSecurityException {
    String name = directory.substring(directory.lastIndexOf('/') + 1);
    var issued = issuer.issue(directory, new Subject(name, user, List.of()));
    if (issued.isPresent() && user.isEmpty()) {
      String password = directory + "/p12-password";
      files.putKey(password, Secrets.random(12) + "\n");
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

  private void warnAtEachRun(List<Machine> machines, Map<String, String> variables)
      throws IOException {
    if (request.users().contains("root")) {
      warnings.add("The certificate of the client root is that of an administrator.");
    }
    if (!machines.stream().allMatch(Machine::isLoopback)) {
      machines.stream()
          .filter(Machine::isLoopback)
          .forEach(one ->
              warnings.add(
                  "The other machines cannot reach %s. Change its host in %s.",
                  one, files.path(MACHINES)));
    }
    secrets.warnOfMissing();
    for (String line : files.lines(VARIABLES, one -> one)) {
      if (Variables.looksExpanded(line)) {
        warnings.add(
            "%1$s: nothing is expanded in the value of %2$s. To take it from this shell, run sampo"
                + " init --env %2$s. If the text is meant, put it in single quotes.",
            files.path(VARIABLES), Variables.parse(line).getKey());
      }
    }
    if (variables.containsKey("AWS_ACCESS_KEY_ID")
        != variables.containsKey("AWS_SECRET_ACCESS_KEY")) {
      warnings.add("The members need both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.");
    }
  }

  /// Warns of the choices for a new cluster that work, but are easily regretted.
  private void warn(MemberFiles members, Map<String, String> variables) {
    if (request.machines().size() < 3) {
      warnings.add("A cluster of fewer than three machines stops when one of them fails.");
    } else if (request.machines().size() % 2 == 0) {
      warnings.add("An even number of machines tolerates no more failures than one machine less.");
    }
    switch (MemberFiles.location(members.backups())) {
      case Location.Directory(var path) ->
          warnings.add(
              "%s",
              MemberFiles.isHidden(path)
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
