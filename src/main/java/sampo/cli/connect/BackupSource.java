package sampo.cli.connect;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import sampo.destination.Destination;
import sampo.destination.Location;

/// The options of a command that reads backups or the archive.
public final class BackupSource {

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // picocli sets it
  private CommandSpec command;

  /// Opens a location for reading.
  ///
  /// @param location a directory, or `s3://BUCKET/PREFIX`
  public Destination open(String location) {
    try {
      return Location.parse(location).open();
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(command.commandLine(), invalid.getMessage());
    }
  }
}
