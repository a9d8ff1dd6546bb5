package sampo.monitoring.insight;

import java.util.concurrent.TimeUnit;

/// Where the time of a request went, in nanoseconds.
///
/// @param queue from its arrival until Raft takes it, and the waits of a large read for memory and
///   for a thread
/// @param disk the write to the log of this member, at a leader also the wait for earlier writes
/// @param replication the rest of the time until a quorum has a write. For a linearizable read, the
///   question whether the leader still leads, and the wait for a thread.
/// @param apply the work of the store
/// @param send until the client has taken the answer
public record Stages(long queue, long disk, long replication, long apply, long send) {

  static final Stages NONE = new Stages(0, 0, 0, 0, 0);

  Stages plus(Stages more) {
    return new Stages(
        queue + more.queue,
        disk + more.disk,
        replication + more.replication,
        apply + more.apply,
        send + more.send);
  }

  /// The sum of all stages.
  long total() {
    return queue + disk + replication + apply + send;
  }

  /// The same in microseconds.
  Stages inMicros() {
    return new Stages(
        micros(queue), micros(disk), micros(replication), micros(apply), micros(send));
  }

  private static long micros(long nanos) {
    return TimeUnit.NANOSECONDS.toMicros(nanos);
  }
}
