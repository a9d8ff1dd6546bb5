/// The files of a production cluster, which `sampo init` writes. Nothing here uses the network.
///
/// - `ClusterDirectory`: the steps of one run
/// - `Machine`, `Variables`: the operator's input
/// - `MemberFiles`, `Issuer`: the settings of a member; the CA and its certificates
/// - `PlannedFiles`: writes the result once all input is accepted
@NullMarked
package sampo.tools.init;

import org.jspecify.annotations.NullMarked;
