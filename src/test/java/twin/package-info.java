/// Checks what members make of the things that operators do to data directories, beside two twins
/// that get the same treatment: etcd and Sampo 0.5.0.
///
/// 1. [Sequence] generates [Step]s from a seed. They name no file of any server.
/// 2. [Trial] runs them on processes of one [Server], up to the first [Outcome] that is not right.
///    The [Model] knows which states were real, and which one the operator has put in place.
/// 3. [Comparison] then runs the same steps on the twins, and gives the verdict.
///
/// The steps are hot and cold copies, mirrors, rollbacks, swaps, restores, stray files, a new owner
/// and lost disks, for one member or three. `TwinTest` has the rules of the verdict, and `Model`
/// the only excuse.
///
/// `ops/test --all` runs 9 sequences, and a release 63. This command runs more:
///
/// ```
/// ops/test -Dtest=TwinTest -Dprocess.classpath=$PWD/target/sampo.jar -Dtwin.seeds=200
/// ```
///
/// A seed fixes the steps, but not the moments at which LevelDB compacts or a member deletes old
/// files, so a failure may need several runs.
///
/// **Seed 114 is known to fail**, because both twins serve it. Its hot copy lacks a volume of the
/// journal that was begun after the files were listed. That looks like a lost volume with
/// acknowledged writes, so the member refuses, and its command restores the store.
@NullMarked
package twin;

import org.jspecify.annotations.NullMarked;
