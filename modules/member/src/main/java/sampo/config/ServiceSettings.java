package sampo.config;

/// The settings of the services of a member.
public record ServiceSettings(
    RequestSettings requests,
    ConnectionSettings connections,
    HttpSettings http,
    SpaceSettings space,
    WatchSettings watch,
    IntegritySettings integrity,
    MembershipSettings membership,
    BackupSettings backups) {

  /// These settings with or without `--force-new-cluster`.
  ServiceSettings forced(boolean isForced) {
    return with(membership.forced(isForced));
  }

  ServiceSettings with(MembershipSettings other) {
    return new ServiceSettings(
        requests, connections, http, space, watch, integrity, other, backups);
  }
}
