package sampo.components;

import actors.Applier;
import com.google.protobuf.MessageLite;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.monitoring.metrics.DiskMetrics;
import sampo.monitoring.metrics.StoreMetrics;
import sampo.raft.EntryId;
import sampo.raft.proposal.ProposalKind;
import sampo.raft.proposal.wire.Proposal;
import sampo.service.Kv;
import sampo.service.Maintenance;

/// Updates the metrics of the store and of the disk, and logs requests that are slow to apply.
final class ApplyMetrics implements Applier.Listener, Kv.RangeTimes, Maintenance.WorkTimes {

  /// It has its released name, which users have in their logging configurations.
  private static final Logger LOGGER =
      LoggerFactory.getLogger("sampo.node.components.ApplyMetrics");

  private static final double NANOS = TimeUnit.SECONDS.toNanos(1);

  private final StoreMetrics store;
  private final DiskMetrics disk;
  private final long slowNanos;
  private volatile Runnable afterCommit = () -> {};

  /// @param slow a request that takes longer to apply is logged; zero to log none (etcd's
  ///   `--warning-apply-duration`)
  ApplyMetrics(StoreMetrics store, DiskMetrics disk, Duration slow) {
    this.slowNanos = slow.isZero() ? Long.MAX_VALUE : slow.toNanos();
    this.store = store;
    this.disk = disk;
  }

  @Override
  public void applied(Proposal proposal, @Nullable MessageLite answer, long nanos) {
    boolean success = answer != null;
    double seconds = nanos / NANOS;
    if (nanos > slowNanos) {
      store.slow();
      LOGGER.warn(
          // Operators look for the first words, which are those of etcd.
          "apply request took too long: {} ms for a {} of {} bytes, more than"
              + " --warning-apply-duration ({} ms)",
          TimeUnit.NANOSECONDS.toMillis(nanos),
          proposal.getRequestCase(),
          proposal.getSerializedSize(),
          TimeUnit.NANOSECONDS.toMillis(slowNanos));
    }
    switch (ProposalKind.of(proposal)) {
      case PUT -> {
        store.applied(StoreMetrics.Operation.PUT, success, seconds);
        if (success) {
          put(proposal.getPut());
        }
      }
      case DELETE_RANGE -> {
        store.applied(StoreMetrics.Operation.DELETE_RANGE, success, seconds);
        store.deleted();
      }
      case TXN -> {
        store.applied(StoreMetrics.Operation.TXN, success, seconds);
        if (answer instanceof TxnResponse response && count(proposal.getTxn(), response) > 1) {
          store.txn();
        }
      }
      case COMPACTION -> store.applied(StoreMetrics.Operation.COMPACTION, success, seconds);
      case LEASE_GRANT, LEASE_END, LEASE_CHECKPOINT, ALARM, AUTH, MEMBER, WRITER, UNKNOWN -> {}
    }
  }

  /// Counts the operations of the branch that a transaction has taken, including those of nested
  /// transactions.
  ///
  /// @return the number of operations
  private int count(TxnRequest request, TxnResponse response) {
    int operations = 0;
    var taken = response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
    for (int i = 0; i < taken.size(); i++) {
      var operation = taken.get(i);
      operations++;
      switch (operation.getRequestCase()) {
        case REQUEST_PUT -> put(operation.getRequestPut());
        case REQUEST_DELETE_RANGE -> store.deleted();
        case REQUEST_RANGE -> store.ranged();
        case REQUEST_TXN ->
            operations +=
                count(operation.getRequestTxn(), response.getResponses(i).getResponseTxn()) - 1;
        case REQUEST_NOT_SET -> {}
      }
    }
    return operations;
  }

  private void put(PutRequest request) {
    store.put(request.getKey().size() + request.getValue().size());
  }

  @Override
  public void range(double seconds) {
    store.range(seconds);
  }

  /// As in etcd, a slow read counts as a request that is slow to apply, and the time that it has
  /// waited for its read index counts too.
  @Override
  public void answered(long nanos) {
    if (nanos > slowNanos) {
      store.slow();
    }
  }

  @Override
  public void worked(StoreMetrics.Work work, long nanos) {
    store.worked(work, nanos / NANOS);
  }

  @Override
  public void refused(EntryId entry, Throwable bug) {
    store.refused();
    LOGGER.error(
        "the log entry {} could not be applied and had no effect, on all members: this is a bug."
            + " The status of the members names the entry",
        entry,
        bug);
  }

  @Override
  public void callbackFailed(Throwable cause) {
    LOGGER.error("code that waited for an applied entry has failed: this is a bug", cause);
  }

  @Override
  public void committed(long nanos) {
    disk.committed(nanos / NANOS);
    afterCommit.run();
  }

  /// Sets a short task that the applier runs after each batch.
  void afterCommit(Runnable task) {
    afterCommit = task;
  }
}
