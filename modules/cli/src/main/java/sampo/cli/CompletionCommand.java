package sampo.cli;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `sampo completion`.
@Command(
    name = "completion",
    description = {
      "Prints a shell completion script.",
      "To load it, run source <(sampo completion bash)."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
final class CompletionCommand implements Runnable {

  /// The name that the command had before. It takes no shell.
  @Command(name = "generate-completion", hidden = true)
  static final class OldName extends AutoComplete.GenerateCompletion {}

  @Parameters(paramLabel = "bash|zsh", description = "The shell.")
  private String shell = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    switch (shell) {
      case "bash", "zsh" ->
          System.out.println(AutoComplete.bash("sampo", spec.root().commandLine()));
      default ->
          throw new ParameterException(
              spec.commandLine(), "there are scripts for bash and zsh, not for " + shell);
    }
  }
}
