/// The application of `ops/bench --java-clients`. The benchmark compiles [Contest] with either
/// [WithSampo] or [WithJetcd], against that library alone.
@NullMarked
package torture.contest;

import org.jspecify.annotations.NullMarked;
