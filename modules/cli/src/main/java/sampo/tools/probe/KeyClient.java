package sampo.tools.probe;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import sampo.tools.verify.Operation;
import sampo.tools.verify.Outcome;

/// A client of the shared keys. It has at most one request in flight, and keeps to the rate of the
/// plan.
final class KeyClient implements Runnable {

  private static final long NANOS_PER_SECOND = Duration.ofSeconds(1).toNanos();

  /// A member that rejects requests does so at once. Without a pause, the client would send nothing
  /// but such requests.
  private static final long PAUSE_AFTER_FAILURE_NANOS = Duration.ofMillis(200).toNanos();

  private final int number;
  private final Plan plan;
  private final Endpoints endpoints;
  private final Recorder recorder;
  private final BooleanSupplier isStopped;
  private final RandomGenerator random;
  private final RequestChooser workload;

  KeyClient(
      int number, Plan plan, Endpoints endpoints, Recorder recorder, BooleanSupplier isStopped) {
    this.number = number;
    this.plan = plan;
    this.endpoints = endpoints;
    this.recorder = recorder;
    this.isStopped = isStopped;
    this.random = new SplittableRandom(plan.seed() + number);
    this.workload = new RequestChooser(Keys.shared(plan), number, random, !plan.mayBeEtcd());
  }

  @Override
  public void run() {
    long interval = NANOS_PER_SECOND / plan.callsPerSecond();
    while (!isStopped.getAsBoolean()) {
      long begun = System.nanoTime();
      RequestChooser.Invocation invocation = workload.next();
      call(endpoint(), invocation);
      long next = begun + interval / 2 + random.nextLong(interval);
      LockSupport.parkNanos(next - System.nanoTime());
    }
  }

  private String endpoint() {
    int all = endpoints.names().size();
    boolean changesMembers = number % 4 == 3;
    return endpoints.names().get(changesMembers ? random.nextInt(all) : number % all);
  }

  private void call(String endpoint, RequestChooser.Invocation invocation) {
    long called = recorder.now();
    Outcome outcome = Outcome.UNKNOWN;
    Status status = Status.OK;
    try {
      Message response = endpoints.call(endpoint, invocation.request(), plan.deadline());
      outcome = new Outcome.Answered(response);
      workload.remember(invocation.request(), response);
    } catch (StatusRuntimeException failure) {
      status = failure.getStatus();
    }
    long ended = recorder.now();
    Operation operation = new Operation(number, called, ended, invocation.request(), outcome);
    recorder.add(new Call(invocation.kind(), endpoint, operation, status, ended - called));
    if (!status.isOk()) {
      LockSupport.parkNanos(PAUSE_AFTER_FAILURE_NANOS);
    }
  }
}
