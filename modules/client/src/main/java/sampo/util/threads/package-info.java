/// The background threads of a member. A failure in one of their tasks is logged, and ends neither
/// the thread nor the later runs of the task.
@NullMarked
package sampo.util.threads;

import org.jspecify.annotations.NullMarked;
