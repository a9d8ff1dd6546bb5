/// The parts that the plugins of Pekko Persistence share. Not for applications.
///
/// - [Plugin]: the client and the settings of one plugin.
/// - [Payload]: an object of the application as bytes.
/// - [CallOrder], [RetriedRequests]: the order of the calls for one entity, and their retries.
@NullMarked
package sampo.pekko.plugin;

import org.jspecify.annotations.NullMarked;
