/// The files of a production cluster, which `sampo init` writes. Nothing here uses the network.
///
/// - `ClusterDirectory`: the steps of one run
/// - `Machine`, `Variables`: the operator's input
/// - `MemberFiles`, `Issuer`: the settings of a member; the CA and its certificates
/// - `Secrets`, `Clients`: the secrets and their copies; the list of the applications
/// - `LostAdmin`: the originals again, from the files of the machines
/// - `Verification`, `Warnings`: whether the files work together
/// - `PlannedFiles`: writes the result once all input is accepted
///
/// Released defaults cannot change, so new clusters get the safe settings from these files. A
/// service with join tokens would need its own availability and revocation. These clusters require
/// client certificates, because etcd's flags cannot make them optional. The certificate of a member
/// has no common name, so it logs in no user.
@NullMarked
package sampo.tools.init;

import org.jspecify.annotations.NullMarked;
