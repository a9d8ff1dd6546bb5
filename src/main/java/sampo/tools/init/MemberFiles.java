package sampo.tools.init;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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
        && (!path.normalize().toString().matches("(/[\\w.+@-]+)+")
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
  void plan(Machine machine) throws IOException {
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
    var own = Configuration.parse(files.path(file), text).flags().get("backup-dir");
    files.put(file, text);
    String directory =
        own != null && location(own.toString()) instanceof Location.Directory(var path)
            ? path.normalize().toString()
            : "";
    files.put(
        machine.name() + "/install",
        PlannedFiles.template("install")
            .replace("'@BACKUPS@'", Variables.quoted(directory))
            .replace("'@MEMBER@'", Variables.quoted(machine.name() + " of " + token())));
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
