package sampo.cli.server;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import sampo.cli.connect.ClientOptions;
import sampo.cli.process.Invocation;
import sampo.config.flags.FlagNames;
import sampo.tools.client.Endpoint;
import sampo.tools.proxy.Dialer;
import sampo.tools.proxy.EndpointPool;
import sampo.tools.proxy.TcpProxy;

/// `sampo gateway start`: etcd's `gateway`.
@Command(
    name = Gateway.NAME,
    description = {
      "Forwards TCP connections to the members.",
      "An unreachable member is skipped for --retry-delay."
    },
    preprocessor = FlagNames.class,
    exitCodeOnInvalidInput = 1,
    mixinStandardHelpOptions = true)
public final class Gateway implements Callable<Integer> {

  public static final String NAME = "gateway";

  @Mixin private final ProxyOptions options = new ProxyOptions();

  @Option(
      names = "--retry-delay",
      paramLabel = "TIME",
      defaultValue = "1m",
      converter = ClientOptions.GoTime.class,
      description = "Delay before an unreachable member is retried (default: ${DEFAULT-VALUE}).")
  private Duration retryDelay = Duration.ZERO;

  @Override
  public Integer call() throws IOException, InterruptedException {
    // Clients and members encrypt the bytes, so the scheme of an endpoint means nothing here.
    var members =
        options.endpoints(false).stream()
            .map(member -> new Endpoint(member.host(), member.port(), false))
            .toList();
    var pool =
        new EndpointPool(
            members,
            new Dialer(null, Duration.ofSeconds(5)),
            retryDelay,
            Invocation.time()::nanoTime);
    try (var port = options.listen(new TcpProxy(pool))) {
      ProxyOptions.run(port, "ready to proxy client requests", members);
    }
    return 0;
  }
}
