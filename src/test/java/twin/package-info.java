/// Checks what members make of the things that operators do to data directories, beside two twins
/// that get the same treatment: etcd and Sampo 0.5.0.
///
/// 1. [Sequence] generates [Step]s from a seed. They name no file of any server.
/// 2. [Trial] runs them on processes of one [Server], up to the first [Outcome] that is not right.
///    The [Model] knows which states were real, and which one the operator has put in place.
/// 3. [Comparison] then runs the same steps on the twins, and gives the verdict.
@NullMarked
package twin;

import org.jspecify.annotations.NullMarked;
