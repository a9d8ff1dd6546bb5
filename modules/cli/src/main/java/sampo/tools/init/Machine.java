package sampo.tools.init;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sampo.config.HostAddresses;
import sampo.config.InvalidSettings;
import sampo.config.Urls;

/// A machine of the cluster. Its name and hosts are safe in paths, commands and YAML strings.
///
/// @param hosts first the one in its URLs, then further names of its certificate
public record Machine(String name, List<String> hosts) {

  private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{0,62}");
  private static final Pattern DNS_NAME =
      Pattern.compile("(?=.{1,253}$)\\w[\\w-]{0,62}(\\.\\w[\\w-]{0,62})*");

  /// A variable that lacks its `--env`. Its value may be a secret, which must not be looked up in
  /// DNS.
  private static final Pattern VARIABLE = Pattern.compile("[A-Z]{2,}_[A-Z]{2,}[A-Z0-9_]*");

  /// Parses `NAME=HOST[,HOST...]`. As in `--initial-cluster`, commas may separate machines too.
  ///
  /// @throws InvalidSettings if the text is something else
  public static List<Machine> parse(String text) {
    var machines = new ArrayList<Machine>();
    for (String one : text.split(",(?=[^,]*=)", -1)) {
      String[] parts = one.split("=", 2);
      if (VARIABLE.matcher(parts[0].strip()).matches()) {
        throw new InvalidSettings(
            "%s looks like a variable: give --env before each one. For a machine, use lower case"
                .formatted(parts[0].strip()));
      }
      var hosts = parts.length < 2 ? List.<String>of() : Urls.parts(parts[1]);
      if (hosts.isEmpty() || hosts.getFirst().startsWith("*")) {
        throw new InvalidSettings(
            "a machine is NAME=HOST, such as m1=10.0.0.1, not \"%s\"".formatted(one));
      }
      String name = checkedName(parts[0].strip());
      if (Stream.of("admin", "clients").anyMatch(name::equalsIgnoreCase)) {
        throw new InvalidSettings(name + " is the name of another directory: rename the machine");
      }
      machines.add(new Machine(name, hosts.stream().map(Machine::checkedHost).distinct().toList()));
    }
    return machines;
  }

  static String checkedName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new InvalidSettings(
          "\"%s\" is no name: use up to 63 of A-Z, a-z, 0-9 and _, and after the first also . and -"
              .formatted(name));
    }
    return name;
  }

  private static String checkedHost(String written) {
    String host =
        written
            .strip()
            .toLowerCase(Locale.ROOT)
            .replaceFirst("^\\[(.*)]$", "$1")
            .replaceFirst("\\.$", "");
    if (!(host.matches("[\\d.]*|[\\p{XDigit}.]*:[\\p{XDigit}:.]*")
        ? isAddress(host)
        : DNS_NAME.matcher(host.replaceFirst("^\\*\\.", "")).matches())) {
      throw new InvalidSettings(
          ("\"%s\" is no host: give the name or the IP address by which others reach the"
                  + " machine, without a scheme, user or port. The ports are in admin/cluster.yml")
              .formatted(written));
    }
    return host;
  }

  /// Forms such as `10.1` and `010.0.0.1` mean other addresses to other programs.
  private static boolean isAddress(String host) {
    try {
      var address = InetAddress.ofLiteral(host);
      return !address.isAnyLocalAddress()
          && (address instanceof Inet6Address || address.getHostAddress().equals(host));
    } catch (IllegalArgumentException other) {
      return false;
    }
  }

  public String host() {
    return hosts.getFirst();
  }

  /// The host as it stands before a colon.
  public String hostInUrl() {
    return host().contains(":") ? "[" + host() + "]" : host();
  }

  boolean isLoopback() {
    return HostAddresses.isLoopback(host());
  }

  /// Whether both would have one directory, also on a file system that ignores case, or one URL.
  boolean collidesWith(Machine other) {
    return name.equalsIgnoreCase(other.name) || host().equals(other.host());
  }

  @Override
  public String toString() {
    return name + "=" + String.join(",", hosts);
  }
}
