package sampo.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import sampo.cli.connect.ClientOptions;
import sampo.cli.syntax.VersionText;
import sampo.etcd.EtcdVersion;

/// `sampo version`. The first lines are those of the etcdctl whose commands these are.
@Command(
    name = "version",
    description = "Prints the version.",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
final class VersionCommand implements Runnable {

  /// Scripts give them to all commands.
  @SuppressWarnings("UnusedVariable") // the parser checks them
  @Mixin
  private ClientOptions options = new ClientOptions();

  @Override
  public void run() {
    var api = EtcdVersion.CLUSTER;
    System.out.println("etcdctl version: " + EtcdVersion.SERVER);
    System.out.println("API version: " + api.substring(0, api.lastIndexOf('.')));
    System.out.println(new VersionText().getVersion()[0].replaceFirst(" ", " version: "));
  }
}
