/// The wiring of one member. [sampo.SampoNode#start] lists the steps of the startup.
///
/// - [MemberStartup] runs the decision of `sampo.startup` on the [LocalMachine], with a
///   [PeerSurvey].
/// - [Core] starts and stops everything below the services.
/// - [Frontend] starts and stops the services and their threads.
/// - [ClientPorts], [HttpServices], [PortCheck]: the ports for clients.
/// - [Readiness] waits until the member can serve any request.
///
/// Both halves work on `sampo.components`, whose files are in `sampo.datadir`, and start
/// `sampo.health` and `sampo.autobackup`.
@NullMarked
package sampo.node;

import org.jspecify.annotations.NullMarked;
