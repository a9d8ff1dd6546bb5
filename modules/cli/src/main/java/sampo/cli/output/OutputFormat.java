package sampo.cli.output;

import sampo.cli.process.CommandFailed;

/// The values of `--write-out`.
public enum OutputFormat {
  simple,
  json,
  fields,
  table,
  protobuf;

  /// The failure of a command that has no output in this format.
  public CommandFailed unsupported() {
    return new CommandFailed(CommandFailed.UNSUPPORTED, this + " not supported as output format");
  }
}
