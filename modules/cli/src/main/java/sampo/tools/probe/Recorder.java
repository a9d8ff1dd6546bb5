package sampo.tools.probe;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import sampo.tools.verify.Operation;

/// Records all finished calls, with the times of one monotonic clock.
public final class Recorder {

  private final long started = System.nanoTime();
  private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
  private volatile long lastWrite = Long.MIN_VALUE;

  /// Returns the nanoseconds since the recording began.
  public long now() {
    return System.nanoTime() - started;
  }

  void add(Call call) {
    calls.add(call);
    if (call.succeeded() && call.kind().writes()) {
      lastWrite = call.operation().end();
    }
  }

  /// Returns about when the response to the last successful write arrived, on the clock of [#now].
  public long lastWrite() {
    return lastWrite;
  }

  /// Returns the calls, roughly in the order in which they ended.
  public List<Call> calls() {
    return List.copyOf(calls);
  }

  /// Returns the operations for the judge: all except those that cannot have reached a member.
  List<Operation> operations() {
    return calls.stream().filter(Call::mayHaveHappened).map(Call::operation).toList();
  }
}
