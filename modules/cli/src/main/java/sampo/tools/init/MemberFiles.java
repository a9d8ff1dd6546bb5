package sampo.tools.init;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import sampo.backup.destination.Location;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.flags.Configuration;

/// The settings of the members: those of `admin/cluster.yml`, and the URLs of each.
final class MemberFiles {

  static final String SHARED = "admin/cluster.yml";

  /// The checksum shows a change above this line, which the next run would silently undo.
  private static final String MARK =
      "# sampo init replaces the lines above (%08x). Settings of only this member go below.\n";

  private static final Pattern MARKED =
      Pattern.compile("(?m)^# sampo init .*\\((\\p{XDigit}{8})\\).*\n");

  /// The lines that [#plan] puts between the shared settings and the mark.
  private static final Pattern URLS =
      Pattern.compile("(?s)\nname: '[^\n]*\nadvertise-client-urls: .*");

  private static final Pattern DEFAULT_TOKEN =
      Pattern.compile("(?im)^[^#\\n]*initial-cluster-token\\W*etcd-cluster");

  /// A path that needs no quotes in a shell or in a unit of systemd.
  private static final String PLAIN_PATH = "(/[\\w.+@-]+)+";

  /// The settings of a member.
  ///
  /// @param read as the member will read them
  /// @param generated the same without its own lines
  record Planned(Machine machine, Configuration read, Configuration generated) {}

  private final PlannedFiles files;
  private final List<Machine> machines;
  private final String shared;
  private final Settings settings;
  private final String backups;

  /// @throws InvalidSettings if a member would reject the shared settings
  MemberFiles(PlannedFiles files, List<Machine> machines) throws IOException {
    this.files = files;
    this.machines = machines;
    // A member reads only the first document, so nothing may end it before the URLs.
    this.shared = files.text(SHARED).replaceAll("(?m)^(---|\\.\\.\\.)\\h*$", "");
    var read =
        Configuration.parse(
            files.path(SHARED), shared + "advertise-client-urls: https://localhost:2379\n");
    // A line without a value gives the default.
    String token = read.settings().initialCluster().token();
    if (token.isBlank()
        || (token.equals("etcd-cluster") && !DEFAULT_TOKEN.matcher(shared).find())) {
      throw new InvalidSettings(
          ("%s has no initial-cluster-token, so the machines would get the settings of another"
                  + " cluster. Add that line. If the file was emptied, delete it: sampo init then"
                  + " takes it from the directories of the machines")
              .formatted(files.path(SHARED)));
    }
    this.settings = read.settings();
    this.backups = String.valueOf(read.flags().getOrDefault("backup-dir", ""));
  }

  /// The shared settings of a new cluster.
  static String shared(String token, String backups, String recipient, List<Machine> machines)
      throws IOException {
    boolean hasIpv6 = machines.stream().anyMatch(one -> one.host().contains(":"));
    return PlannedFiles.template("cluster.yml")
        .formatted(token, hasIpv6 ? "[::]" : "0.0.0.0", backups.replace("'", "''"), recipient);
  }

  /// @throws InvalidSettings if it is no place for the backups of a service
  static Location location(String backups) {
    Location location;
    try {
      location = Location.parse(backups);
    } catch (IllegalArgumentException wrong) {
      throw new InvalidSettings("--backups: " + wrong.getMessage());
    }
    if (location instanceof Location.Directory(var path)
        && (!path.normalize().toString().matches(PLAIN_PATH)
            || path.normalize().startsWith("/var/lib/sampo/data"))) {
      throw new InvalidSettings(
          "--backups is s3://BUCKET/PREFIX, or an absolute path on the machines, of letters, digits"
              + " and ._+@-, outside of the data directory");
    }
    return location;
  }

  String token() {
    return settings.initialCluster().token();
  }

  /// The `--backup-dir`; empty if the operator has removed it.
  String backups() {
    return backups;
  }

  String endpoints() {
    return machines.stream().map(this::clientUrl).collect(Collectors.joining(","));
  }

  private String clientUrl(Machine machine) {
    return url(settings.listenClientUrls().getFirst(), machine);
  }

  private String peerUrl(Machine machine) {
    return url(settings.listenPeerUrls().getFirst(), machine);
  }

  private static String url(HttpUrl listening, Machine machine) {
    return (listening.secure() ? "https://" : "http://")
        + machine.hostInUrl()
        + ":"
        + listening.port();
  }

  /// Plans `sampo.yml` and `install`.
  Planned plan(Machine machine, Warnings warnings) throws IOException {
    String file = machine.name() + "/sampo.yml";
    String generated =
        shared
            + """

            name: '%s'
            advertise-client-urls: %s
            initial-advertise-peer-urls: %s
            initial-cluster: %s

            """
                .formatted(
                    machine.name(),
                    clientUrl(machine),
                    peerUrl(machine),
                    machines.stream()
                        .map(one -> one.name() + "=" + peerUrl(one))
                        .collect(Collectors.joining(",")));
    String text =
        generated
            + MARK.formatted(checksum(generated))
            + (files.has(file) ? ownSettings(file) : "");
    var read = Configuration.parse(files.path(file), text);
    files.put(file, text);
    files.put(machine.name() + "/install", install(machine, read, warnings));
    return new Planned(machine, read, Configuration.parse(files.path(file), generated));
  }

  private String install(Machine machine, Configuration read, Warnings warnings)
      throws IOException {
    var own = read.flags().get("backup-dir");
    String directory =
        own != null && location(own.toString()) instanceof Location.Directory(var path)
            ? path.normalize().toString()
            : "";
    // The service runs in this directory.
    var data =
        Path.of("/var/lib/sampo")
            .resolve(
                String.valueOf(read.flags().getOrDefault("data-dir", machine.name() + ".etcd")))
            .normalize()
            .toString();
    var logs = read.settings().log().outputs().stream();
    return PlannedFiles.template("install")
        .replace("'@BACKUPS@'", Variables.quoted(directory))
        .replace("'@DATA@'", Variables.quoted(data))
        .replace("'@OPEN_DATA@'", Variables.quoted(toOpen(Stream.of(data), warnings)))
        .replace("'@LOGS@'", Variables.quoted(toOpen(logs, warnings)))
        .replace("'@MEMBER@'", Variables.quoted(machine.name() + " of " + token()));
  }

  /// Whether the unit gives the member another directory at this path, or none.
  static boolean isHidden(Path path) {
    return Stream.of("/home", "/root", "/tmp", "/var/tmp").anyMatch(path::startsWith);
  }

  /// The paths that `install` lets the member write to, separated by spaces. `/var/lib/sampo` is
  /// open already, and a relative path is below it.
  private static String toOpen(Stream<String> paths, Warnings warnings) {
    var open = new ArrayList<String>();
    for (var path :
        paths.filter(one -> one.matches("/(?!dev/|var/lib/sampo/).*")).map(Path::of).toList()) {
      if (isHidden(path)) {
        warnings.add("The systemd unit hides %s from the member. Choose another path.", path);
      } else if (path.normalize().toString().matches(PLAIN_PATH)) {
        open.add(path.normalize().toString());
      } else {
        warnings.add(
            "install cannot let the member write to %s. Use only letters, digits and ._+@-.", path);
      }
    }
    return String.join(" ", open);
  }

  /// The text of `admin/cluster.yml` from which a member's file was derived.
  static String sharedPart(PlannedFiles files, String file) throws IOException {
    String text = files.text(file);
    var mark = MARKED.matcher(text);
    if (!mark.find()) {
      throw new InvalidSettings(files.path(file) + " is no file of sampo init");
    }
    return URLS.matcher(text.substring(0, mark.start())).replaceFirst("");
  }

  private String ownSettings(String file) throws IOException {
    String text = files.text(file);
    var mark = MARKED.matcher(text);
    if (!mark.find()
        || Long.parseLong(mark.group(1), 16) != checksum(text.substring(0, mark.start()))) {
      throw new InvalidSettings(
          ("%s was changed above its line \"# sampo init replaces\", and the change would"
                  + " be lost. Move it below that line, or make it in %s and delete this file")
              .formatted(files.path(file), files.path(SHARED)));
    }
    return text.substring(mark.end());
  }

  /// Ignores white space, which editors change.
  private static long checksum(String text) {
    var checksum = new CRC32();
    checksum.update(text.replaceAll("\\s", "").getBytes(UTF_8));
    return checksum.getValue();
  }
}
