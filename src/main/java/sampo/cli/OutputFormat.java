package sampo.cli;

/// The values of `--write-out`.
enum OutputFormat {
  simple,
  json,
  fields,
  table,
  protobuf;

  /// The failure of a command that has no output in this format.
  CommandFailed unsupported() {
    return new CommandFailed(CommandFailed.UNSUPPORTED, this + " not supported as output format");
  }
}
