package sampo.cli.move;

/// The subject of a finding. The names are the values of `--accept`.
enum Subject {
  files,
  disk,
  ports,
  health,
  members,
  addresses,
  certificate,
  clients,
  authentication,
  gateway,
  password,
  limits;

  /// Whether a problem of this subject can be meant. With the others, the member would not serve.
  boolean canBeDeliberate() {
    return this != files && this != disk && this != ports;
  }
}
