package sampo.tools.init;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import sampo.config.InitialCluster;
import sampo.config.InvalidSettings;
import sampo.config.flags.Configuration;

/// Plans the originals in `admin` from the directories of the machines, which may be copies of
/// their `/etc/sampo`. Those have everything but the key of the CA and the list of the clients.
final class LostAdmin {

  private final PlannedFiles files;
  private final Warnings warnings;

  LostAdmin(PlannedFiles files, Warnings warnings) {
    this.files = files;
    this.warnings = warnings;
  }

  /// The directories that have the settings of a member.
  List<String> copies() throws IOException {
    if (!Files.isDirectory(files.path(""))) {
      return List.of();
    }
    try (var all = Files.list(files.path(""))) {
      return all.filter(one -> Files.exists(one.resolve("sampo.yml")))
          .map(one -> one.getFileName().toString())
          .sorted()
          .toList();
    }
  }

  /// @throws InvalidSettings if the directories are not those of all machines of one cluster
  void rebuild() throws IOException, GeneralSecurityException {
    String source = copies().getFirst();
    var cluster = clusterOf(source);
    for (String other : copies()) {
      var its = clusterOf(other);
      if (!its.token().equals(cluster.token()) || !cluster.members().containsKey(other)) {
        throw new InvalidSettings(
            "%s does not name %s as a member of its cluster: move the outdated one away"
                .formatted(files.path(source + "/sampo.yml"), files.path(other)));
      }
      if (!shared(other).equals(shared(source))
          || !files.text(other + "/variables").equals(files.text(source + "/variables"))) {
        warnings.add(
            "%s had other shared settings or variables, and now has those of %s.", other, source);
      }
    }
    var machines = new StringBuilder(ClusterDirectory.MACHINES_HEADING);
    for (var member : cluster.members().entrySet()) {
      machines.append(machine(member.getKey(), member.getValue().getFirst().host())).append('\n');
    }
    // An original that is left is newer than any copy.
    files.putKey(ClusterDirectory.MACHINES, machines.toString());
    files.putKey(
        ClusterDirectory.VARIABLES,
        ClusterDirectory.VARIABLES_HEADING
            + files.text(source + "/variables").replaceFirst("\\A# sampo init .*\n", ""));
    for (String name :
        Stream.concat(Secrets.NAMES.stream(), Stream.of("ca.pem", "client-ca.pem")).toList()) {
      files.putKey("admin/" + name, files.text(source + "/" + name));
    }
    // Until this file exists, the next run rebuilds what an interrupted one has left out.
    files.put(MemberFiles.SHARED, shared(source));
  }

  private String shared(String directory) throws IOException {
    return MemberFiles.sharedPart(files, directory + "/sampo.yml");
  }

  private InitialCluster clusterOf(String directory) throws IOException {
    String file = directory + "/sampo.yml";
    var settings = Configuration.parse(files.path(file), files.text(file)).settings();
    if (!settings.name().equals(directory)) {
      throw new InvalidSettings(
          "%s has the files of %s: give it that name"
              .formatted(files.path(directory), settings.name()));
    }
    return settings.initialCluster();
  }

  /// The host in the URLs of a machine, and the further names of its certificate.
  private Machine machine(String name, String host) throws IOException, GeneralSecurityException {
    var machine = Machine.parse(name + "=" + host).getFirst();
    if (!files.has(name)) {
      throw new InvalidSettings(
          "%1$s is missing: scp -r %2$s %1$s. If that machine is gone, create the directory empty"
              .formatted(
                  Variables.quoted(files.path(name).toString()),
                  Variables.quoted("root@" + machine.hostInUrl() + ":/etc/sampo")));
    }
    var hosts = new ArrayList<>(machine.hosts());
    if (files.has(name + "/cert.pem")) {
      files.certificates(name + "/cert.pem").hosts().stream()
          .filter(one -> !isSame(one, machine.host()))
          .forEach(hosts::add);
    }
    return new Machine(name, hosts);
  }

  /// An IPv6 address has several spellings.
  private static boolean isSame(String one, String other) {
    return (one.contains(":") && other.contains(":"))
        ? InetAddress.ofLiteral(one).equals(InetAddress.ofLiteral(other))
        : one.equals(other);
  }
}
