/// The settings of a member, as records that check their values.
///
/// [Settings] contains all others. [sampo.config.flags] reads them from flags, the environment or a
/// file. Settings of `application.conf` are in `sampo.node` instead.
///
/// | type | what it is for |
/// |---|---|
/// | [InitialCluster], [MembershipSettings] | members, their ids, and elections |
/// | [SecuritySettings], [AuthSettings] | TLS and users |
/// | [ServiceSettings] | contains the settings of the services: |
/// | [RequestSettings], [ConnectionSettings], [HttpSettings] | requests and connections |
/// | [SpaceSettings], [AutoCompaction] | the size of the store |
/// | [WatchSettings], [IntegritySettings] | watchers and slow requests; corruption checks |
/// | [LogSettings] | the log |
/// | [HttpUrl], [Urls], [GoDuration] | the formats of values |
@NullMarked
package sampo.config;

import org.jspecify.annotations.NullMarked;
