package sampo.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import sampo.cli.connect.ClientOptions;

/// `sampo options`.
@Command(
    name = "options",
    description = {
      "Shows the flags that all client commands accept.",
      "They may come before or after the command. Each has an environment variable, such as"
          + " ETCDCTL_ENDPOINTS for --endpoints."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
final class OptionsCommand implements Runnable {

  @Mixin ClientOptions options = new ClientOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
