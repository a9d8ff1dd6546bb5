package torture.ask;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// The use of one feature of the client by all applications during one fault, and its checker of
/// safety. Thread-safe.
interface Workload {

  /// The work that one thread does again and again.
  interface Step {

    /// @throws ExecutionException if a call has failed, as any may under faults
    void run(RandomGenerator random) throws InterruptedException, ExecutionException;
  }

  /// The steps of an application, by a name that is the same in all applications.
  Map<String, Step> steps(Application application);

  /// Checks what the steps have seen, after the last one has ended.
  ///
  /// @param reader reads the final state
  /// @throws ExecutionException if that read has failed; nothing was reported then
  void check(Application reader, Consumer<String> violations)
      throws InterruptedException, ExecutionException;
}
