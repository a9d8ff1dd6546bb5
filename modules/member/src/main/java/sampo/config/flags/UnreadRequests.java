package sampo.config.flags;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.ParseResult;

/// Finds the flags for protection or for data that are given only where a member does not read
/// them: beside a configuration file, or in a variable of another form.
final class UnreadRequests {

  static final List<String> FLAGS =
      List.of(
          "cert-file",
          "auto-tls",
          "trusted-ca-file",
          "client-cert-auth",
          "client-crl-file",
          "client-cert-allowed-hostname",
          "peer-cert-file",
          "peer-auto-tls",
          "peer-trusted-ca-file",
          "peer-client-cert-auth",
          "peer-crl-file",
          "peer-cert-allowed-cn",
          "peer-cert-allowed-hostname",
          "peer-secret-file",
          "auth-root-password-file",
          "host-whitelist",
          "backup-dir",
          "backup-recipient",
          "auto-restore",
          "continue-from",
          "initial-snapshot",
          "initial-snapshot-to",
          "initial-snapshot-timeline");

  private UnreadRequests() {}

  /// One line for each place that asks for such a flag in vain.
  ///
  /// @param effective the flags that count
  static List<String> of(
      Map<String, Object> effective, boolean hasFile, ParseResult parsed, Environment environment) {
    var overridden = environment.overrides().keySet();
    return FLAGS.stream()
        .filter(flag -> !overridden.contains(flag))
        .filter(flag -> meeting(flag).noneMatch(each -> asks(effective.getOrDefault(each, ""))))
        .flatMap(flag ->
            places(flag, parsed, environment)
                .map(place ->
                    hasFile
                        ? "%s has no effect: set %s in the file of --config-file"
                            .formatted(place, flag)
                        : "%s has no effect: give its value as %s"
                            .formatted(place, FlagNames.variable(flag))))
        .toList();
  }

  /// The flags that meet a request for this one. A certificate takes the place of `auto-tls`, and a
  /// CA demands certificates. Clients need `client-cert-auth` besides, to be users by them.
  static Stream<String> meeting(String flag) {
    return switch (flag) {
      case "auto-tls" -> Stream.of(flag, "cert-file");
      case "peer-auto-tls" -> Stream.of(flag, "peer-cert-file");
      case "peer-client-cert-auth" -> Stream.of(flag, "peer-trusted-ca-file");
      default -> Stream.of(flag);
    };
  }

  /// Bitnami's image reads `ETCD_CFG_NAME`, and the file that `ETCD_NAME_FILE` names.
  private static Stream<String> places(String flag, ParseResult parsed, Environment environment) {
    String name = FlagNames.variable(flag);
    var variables =
        Stream.of(
                name,
                name + "_FILE",
                name.replace("ETCD_", "ETCD_CFG_"),
                name.replace("ETCD_", "SAMPO_"))
            .filter(each -> asks(environment.value(each)));
    var option = parsed.matchedOption("--" + flag);
    Object value = option == null ? null : option.getValue();
    return value != null && asks(value)
        ? Stream.concat(Stream.of("--" + flag), variables)
        : variables;
  }

  private static boolean asks(Object value) {
    return value instanceof Collection<?> items
        ? items.stream().anyMatch(UnreadRequests::asks)
        : !value.toString().equals("*") && UnsupportedFlags.asks(value.toString().strip());
  }
}
