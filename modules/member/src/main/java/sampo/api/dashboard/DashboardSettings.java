package sampo.api.dashboard;

import com.typesafe.config.Config;
import java.util.List;
import java.util.stream.Stream;

/// The settings of the web page.
///
/// @param enabled whether there is a page
/// @param editableWithoutAuth whether everybody may change keys on the page while authentication is
///   off
/// @param certificateOpensKeys whether a client certificate alone gives access to keys, leases and
///   users, and not only to the reports
/// @param hosts names of this member besides those in the URLs of the members
public record DashboardSettings(
    boolean enabled,
    boolean editableWithoutAuth,
    boolean certificateOpensKeys,
    List<String> hosts) {

  public DashboardSettings {
    hosts = List.copyOf(hosts);
  }

  /// @param config the configuration of the whole application, of which this reads
  ///   `sampo.dashboard`
  /// @param allowedHosts the value of `--host-whitelist`
  public static DashboardSettings of(Config config, List<String> allowedHosts) {
    var dashboard = config.getConfig("sampo.dashboard");
    return new DashboardSettings(
        dashboard.getBoolean("enabled"),
        dashboard.getBoolean("edit-without-auth"),
        dashboard.hasPath("certificate-opens-keys")
            && dashboard.getBoolean("certificate-opens-keys"),
        Stream.concat(dashboard.getStringList("hosts").stream(), allowedHosts.stream()).toList());
  }
}
