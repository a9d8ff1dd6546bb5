package sampo.cli.admin;

import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import sampo.tls.SharedSecret;

/// `sampo application-secret`: the secret with which an application connects to members that share
/// one.
@Command(
    name = "application-secret",
    description = {
      "Derives the secret for applications from the peer secret.",
      "Applications need it to call members that have --peer-secret-file. It does not let them act"
          + " as members."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class ApplicationSecret implements Callable<Integer> {

  @Parameters(paramLabel = "FILE", description = "The file with the secret of the members.")
  private Path file = Path.of("");

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    var out = spec.commandLine().getOut();
    SharedSecret.ofApplications(file).forEach(out::println);
    return 0;
  }
}
