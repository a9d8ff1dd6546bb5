package sampo.cli.transfer;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.Security;
import sampo.cli.connect.UserOptions;
import sampo.tls.ClientContext;
import sampo.tools.client.Dial;

/// The options for the cluster that `sampo import` reads: those of every client command, with
/// `from-` before their names.
final class SourceOptions {

  @Option(
      names = "--from",
      required = true,
      paramLabel = "URL[,URL]",
      description = "Endpoints of the source, the cluster to copy.")
  private String endpoints = "";

  @Option(
      names = "--from-cacert",
      paramLabel = "PEM",
      description = "CA bundle to verify the source's certificates; implies https.")
  private @Nullable Path trusted;

  @Option(
      names = "--from-cert",
      paramLabel = "PEM",
      description = "Client certificate for the source; implies https.")
  private @Nullable Path certificate;

  @Option(names = "--from-key", paramLabel = "PEM", description = "Private key of --from-cert.")
  private @Nullable Path key;

  @Option(
      names = "--from-insecure-skip-tls-verify",
      description = "Do not verify the source's certificates; implies https.")
  private boolean skipsVerification;

  @Option(
      names = "--from-user",
      paramLabel = "NAME[:PASSWORD]",
      description = "User at the source, with the role root.")
  private @Nullable String user;

  @Option(
      names = "--from-password",
      paramLabel = "PASSWORD",
      description = "The user's password; then --from-user is the whole name.")
  private @Nullable String password;

  /// @param options the options for the other cluster, which report errors
  List<String> endpoints(ClientOptions options) {
    boolean tls = trusted != null || certificate != null || key != null || skipsVerification;
    return options.endpoints("--from", endpoints, tls);
  }

  /// @throws sampo.tls.InvalidTls if a file cannot be used
  Dial dial(ClientOptions options) {
    boolean secure = endpoints(options).stream().anyMatch(Dial::isSecure);
    return new Dial(
        secure
            ? Security.forGrpc(
                ClientContext.of(trusted, certificate, key, skipsVerification).context())
            : null,
        UserOptions.login("--from-user", user, password, options),
        "--from-");
  }
}
