package sampo.cli.connect;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import sampo.tls.ClientContext;

/// The TLS options of client commands, with etcdctl's flags and environment variables.
public final class Security {

  @Option(
      names = "--cacert",
      paramLabel = "PEM",
      description = "CA bundle that verifies the members; implies https.")
  private @Nullable Path trusted;

  @Option(names = "--cert", paramLabel = "PEM", description = "Client certificate; implies https.")
  private @Nullable Path certificate;

  @Option(names = "--key", paramLabel = "PEM", description = "Private key of --cert.")
  private @Nullable Path key;

  @Option(
      names = "--insecure-skip-tls-verify",
      description = "Do not verify the certificates of members; implies https.")
  private boolean believesAnybody;

  /// Whether endpoints without a scheme use TLS.
  public boolean isOn() {
    return trusted != null || certificate != null || key != null || believesAnybody;
  }

  /// The certificate to show; null for none.
  public @Nullable Path certificate() {
    return certificate;
  }

  /// TLS for the sockets of the JDK.
  ///
  /// @throws sampo.tls.InvalidTls if a file cannot be used
  public SSLContext ofJdk() {
    return ClientContext.of(trusted, certificate, key, believesAnybody).context();
  }

  /// TLS for gRPC.
  ///
  /// @throws sampo.tls.InvalidTls if a file cannot be used
  public SslContext context() {
    return forGrpc(ofJdk());
  }

  public static SslContext forGrpc(SSLContext ofJdk) {
    var http2 =
        new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            ApplicationProtocolNames.HTTP_2);
    return new JdkSslContext(
        ofJdk, true, null, IdentityCipherSuiteFilter.INSTANCE, http2, ClientAuth.NONE, null, false);
  }
}
