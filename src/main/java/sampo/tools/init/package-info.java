/// The files of a production cluster, which `sampo init` writes. Nothing here uses the network.
///
/// - `ClusterDirectory`: the steps of one run
/// - `Machine`, `Variables`: the operator's input
/// - `MemberFiles`, `Issuer`: the settings of a member; the CA and its certificates
/// - `Secrets`, `Clients`: the secrets and their copies; the list of the applications
/// - `LostAdmin`: the originals again, from the files of the machines
/// - `Verification`, `Warnings`: whether the files work together
/// - `PlannedFiles`: writes the result once all input is accepted
@NullMarked
package sampo.tools.init;

import org.jspecify.annotations.NullMarked;
