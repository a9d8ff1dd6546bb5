package sampo.backup.undo;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Runs the steps of an undo in transactions, a few at a time. One thread adds the steps.
///
/// A transaction compares the mod revision of each of its keys. If a compare fails, a lease has
/// ended, a permission is missing or a limit of the cluster is exceeded, the transaction is halved
/// until the key is found, and only that key is skipped. Any other failure ends the undo.
///
/// A missing key has the mod revision 0. So a key that is created and deleted again after the plan
/// goes unnoticed, and is restored.
public final class GuardedWrites implements Consumer<UndoStep>, AutoCloseable {

  /// A line of the audit log lists 100 keys, and each step has one compare and one write.
  private static final int MAX_STEPS = 50;

  private static final int MAX_BYTES = 512 << 10;
  private static final int MAX_IN_FLIGHT = 8;

  private final Keyspace keyspace;
  private final Consumer<UndoStep> outcomes;
  private final Semaphore slots = new Semaphore(MAX_IN_FLIGHT);
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private List<UndoStep> batch = new ArrayList<>();
  private long bytes;

  /// @param outcomes receives each step with the action that was taken, on several threads
  public GuardedWrites(Keyspace keyspace, Consumer<UndoStep> outcomes) {
    this.keyspace = keyspace;
    this.outcomes = outcomes;
  }

  /// Adds a step. Blocks while too many transactions are in flight, and fails if one has failed.
  @Override
  public void accept(UndoStep step) {
    if (!step.action().writes()) {
      outcomes.accept(step);
      return;
    }
    long size = 2L * step.key().size() + (step.past() == null ? 0 : step.past().getValue().size());
    if (batch.size() == MAX_STEPS || bytes + size > MAX_BYTES) {
      send();
    }
    batch.add(step);
    bytes += size;
  }

  /// Runs the remaining steps and waits for all. Fails if a transaction has failed.
  public void finish() {
    send();
    close();
    rethrow();
  }

  /// Waits for the transactions in flight, and sends no other.
  @Override
  public void close() {
    slots.acquireUninterruptibly(MAX_IN_FLIGHT);
    slots.release(MAX_IN_FLIGHT);
  }

  private void rethrow() {
    switch (failure.get()) {
      case null -> {}
      case RuntimeException failed -> throw failed;
      case Throwable failed -> throw new IllegalStateException(failed.toString(), failed);
    }
  }

  private void send() {
    rethrow();
    if (batch.isEmpty()) {
      return;
    }
    List<UndoStep> steps = batch;
    batch = new ArrayList<>();
    bytes = 0;
    slots.acquireUninterruptibly();
    Thread.ofVirtual()
        .name("undo")
        .start(() -> {
          try {
            write(steps);
          } catch (RuntimeException | Error failed) {
            failure.compareAndSet(null, failed);
          } finally {
            slots.release();
          }
        });
  }

  private void write(List<UndoStep> steps) {
    Action obstacle = attempt(steps);
    if (obstacle == null) {
      steps.forEach(outcomes);
    } else if (steps.size() > 1) {
      write(steps.subList(0, steps.size() / 2));
      write(steps.subList(steps.size() / 2, steps.size()));
    } else {
      UndoStep step = steps.getFirst();
      outcomes.accept(obstacle == Action.CONFLICT && isDone(step) ? step : step.as(obstacle));
    }
  }

  /// Why the steps were not written; null if they were.
  private @Nullable Action attempt(List<UndoStep> steps) {
    var txn = TxnRequest.newBuilder();
    steps.forEach(step -> txn.addCompare(guard(step)).addSuccess(operation(step)));
    try {
      return keyspace.txn(txn.build()).getSucceeded() ? null : Action.CONFLICT;
    } catch (EtcdException rejected) {
      return switch (rejected.error()) {
        case LEASE_NOT_FOUND -> Action.LEASE_ENDED;
        case REQUEST_TOO_LARGE, TOO_MANY_OPS -> Action.TOO_LARGE;
        case PERMISSION_DENIED -> Action.DENIED;
        default -> throw rejected;
      };
    }
  }

  /// Whether the key is as wanted, as after an attempt whose response was lost.
  private boolean isDone(UndoStep step) {
    var found = keyspace.range(RangeRequest.newBuilder().setKey(step.key()).build()).getKvsList();
    return step.isMetBy(found.isEmpty() ? null : found.getFirst());
  }

  private static Compare.Builder guard(UndoStep step) {
    return Compare.newBuilder()
        .setKey(step.key())
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(Compare.CompareResult.EQUAL)
        .setModRevision(step.current() == null ? 0 : step.current().getModRevision());
  }

  private static RequestOp.Builder operation(UndoStep step) {
    return step.past() == null
        ? RequestOp.newBuilder()
            .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(step.key()))
        : RequestOp.newBuilder()
            .setRequestPut(
                PutRequest.newBuilder()
                    .setKey(step.key())
                    .setValue(step.past().getValue())
                    .setLease(step.lease()));
  }
}
