/// Judges watches: watchers must receive every matching event, once and in order. The events may
/// come from real members by gRPC, from a simulated cluster, or from a test.
@NullMarked
package sampo.tools.verify.watches;

import org.jspecify.annotations.NullMarked;
