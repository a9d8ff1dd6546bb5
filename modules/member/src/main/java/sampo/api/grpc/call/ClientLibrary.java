package sampo.api.grpc.call;

import io.grpc.Metadata;
import java.util.regex.Pattern;
import sampo.net.WhenWithdrawn;

/// The libraries that [Diversion] tells apart. Add one only with a test of that library, and a row
/// in `ops/bench --impaired` which shows that it gains.
enum ClientLibrary {
  /// etcd's Go client, and so etcdctl and kube-apiserver.
  GO,
  /// grpc-java, and so jetcd.
  JAVA,
  /// `SampoClient` and `sampo`, which choose another member after "no leader".
  SAMPO,
  /// Any other, and a call that is meant for this member. It gets etcd's behavior.
  OTHER;

  private static final Metadata.Key<String> USER_AGENT =
      Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

  /// grpc-java retries by default since 1.40.
  private static final Pattern RETRYING_JAVA =
      Pattern.compile("grpc-java-netty/1\\.([4-9]\\d|\\d{3})\\.");

  static ClientLibrary of(Metadata headers) {
    String agent = String.valueOf(headers.get(USER_AGENT));
    if (WhenWithdrawn.SERVE.isIn(headers)) {
      return OTHER;
    } else if (WhenWithdrawn.REJECT.isIn(headers)) {
      return SAMPO;
    } else if (agent.contains("grpc-go/")) {
      return CallChecks.namesVersion(headers) ? GO : OTHER;
    } else if (!RETRYING_JAVA.matcher(agent).find()) {
      return OTHER;
    }
    // `SampoClient` up to 0.4.0 sends no header of its own, and jetcd sets no deadlines.
    return CallChecks.requiresLeader(headers) && CallChecks.timeout(headers).isPresent()
        ? SAMPO
        : JAVA;
  }
}
