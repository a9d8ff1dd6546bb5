package sampo.cli.connect;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import sampo.cli.output.Answer;
import sampo.tools.client.Connection;

/// A command that sends requests to the members, prints what they answer, and ends.
@Command(exitCodeOnInvalidInput = 128, mixinStandardHelpOptions = true)
public abstract class Request implements Callable<Integer> {

  @Mixin public ClientOptions options = new ClientOptions();

  /// Sends the requests.
  protected abstract Answer send(Connection cluster);

  @Override
  public Integer call() {
    try (Connection cluster = options.connect()) {
      options.print(send(cluster));
    }
    return 0;
  }
}
