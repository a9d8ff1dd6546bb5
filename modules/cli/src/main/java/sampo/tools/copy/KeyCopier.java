package sampo.tools.copy;

import java.time.Duration;
import java.util.List;
import java.util.function.DoubleConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.client.WatchFeed;
import sampo.tools.copy.TargetWriter.Change;

/// Copies keys: by passes that compare all of them, and by applying the changes of the source.
///
/// A pass applies the changes before each page, and reads the page at the revision of the last one.
/// So the pages that it has compared stay equal, and the source need not keep any revision for
/// longer than one page takes.
final class KeyCopier implements AutoCloseable {

  /// The number of compactions in a row after which a page or a pass is given up.
  private static final int MAX_COMPACTIONS = 10;

  private final ClusterClient source;
  private final ClusterClient target;
  private final TargetWriter writer;
  private final TargetHistory history;
  private final Leases leases;
  private final PendingChanges pending = new PendingChanges();
  private CreationOrder order = new CreationOrder();
  private @Nullable WatchFeed feed;
  private @Nullable KeyComparison comparison;
  private long differences;

  KeyCopier(
      ClusterClient source,
      ClusterClient target,
      TargetWriter writer,
      TargetHistory history,
      Leases leases) {
    this.source = source;
    this.target = target;
    this.writer = writer;
    this.history = history;
    this.leases = leases;
  }

  /// The revision of the source up to which all changes were applied.
  long revision() {
    return feed().revision();
  }

  /// The number of keys that the source has at that revision, after a pass.
  long count() {
    return comparison == null ? 0 : comparison.count();
  }

  private WatchFeed feed() {
    if (feed == null) {
      feed = source.changesAfter(source.revision(), false);
    }
    return feed;
  }

  /// Compares all keys, and writes those that differ.
  ///
  /// @param afterPage receives the fraction that is done
  /// @return the number of differences
  long pass(DoubleConsumer afterPage) {
    for (int attempt = 0; attempt < MAX_COMPACTIONS; attempt++) {
      if (tryPass(afterPage)) {
        return differences;
      }
    }
    throw compactsTooOften();
  }

  private boolean tryPass(DoubleConsumer afterPage) {
    differences = 0;
    order = new CreationOrder();
    var pass = new KeyComparison(source, target, new Repair());
    comparison = pass;
    int compactions = 0;
    while (!pass.isAtEnd()) {
      if (!catchUp()) {
        return false;
      }
      try {
        pass.comparePage(revision()).forEach(order::note);
        compactions = 0;
      } catch (CopyFailed failed) {
        if (!failed.is(EtcdError.COMPACTED)) {
          throw failed;
        }
        if (++compactions == MAX_COMPACTIONS) {
          throw compactsTooOften();
        }
      }
      flush();
      afterPage.accept(pass.progress());
    }
    return true;
  }

  static CopyFailed compactsTooOften() {
    return new CopyFailed(
        "the source compacts its history faster than the import can read it: let it keep more"
            + " (--auto-compaction-retention), or stop its clients, and start the import again");
  }

  private final class Repair implements KeyComparison.Differences {
    @Override
    public void outdated(KeyValue original, boolean isMissing) {
      differences++;
      add(new Change(original.getKey(), original));
    }

    @Override
    public void surplus(KeyValue copy) {
      if (history.isOwn(copy)) {
        differences++;
        add(new Change(copy.getKey(), null));
      }
    }
  }

  /// Applies all changes that the source has now.
  ///
  /// @return false if the source has compacted some, so that a new pass is needed
  boolean catchUp() {
    return applying(() -> feed().advanceTo(source.revision(), source.timeout(), this::apply));
  }

  /// Applies the changes that arrive next, if any do in time.
  ///
  /// @return as [#catchUp]
  boolean poll(Duration timeout) {
    return applying(() -> {
      boolean hasMore = feed().poll(timeout, this::apply) != null;
      for (int i = 0; hasMore && i < TargetWriter.MAX_KEYS && !feed().isEmpty(); i++) {
        hasMore = feed().poll(Duration.ZERO, this::apply) != null;
      }
    });
  }

  private boolean applying(Runnable read) {
    try {
      read.run();
    } catch (CopyFailed failed) {
      if (!failed.is(EtcdError.COMPACTED)) {
        throw failed;
      }
      close();
    }
    flush();
    return feed != null;
  }

  private void apply(Event event) {
    var key = event.getKv().getKey();
    if (!ImportMarker.isReserved(key)) {
      if (comparison != null) {
        comparison.count(event);
      }
      var original = event.getKv();
      order.note(original);
      var change = new Change(key, event.getType() == Event.EventType.PUT ? original : null);
      if (change.lease() != 0 && original.getVersion() == 1) {
        makeRoomFor(change);
        pending.addCreation(change, original.getCreateRevision());
      } else {
        add(change);
      }
    }
  }

  /// Deletes the keys that are out of their [CreationOrder] at the target, and creates them again.
  /// It needs a complete pass, and takes the values from the target: the source may have moved on.
  ///
  /// @param progress receives the fraction that is done
  void restoreOrder(DoubleConsumer progress) {
    var misplaced = order.misplacedAt(target);
    for (int i = 0; i < misplaced.size(); i++) {
      var position = misplaced.get(i);
      var read = RangeRequest.newBuilder().setKey(position.key()).build();
      for (var copy : target.call(KVGrpc.getRangeMethod(), read).getKvsList()) {
        var put = new Change(position.key(), copy);
        if (!pending.hasRoomFor(put)) {
          flush();
          progress.accept((double) i / misplaced.size());
        }
        pending.add(new Change(position.key(), null));
        pending.addCreation(put, position.atSource());
      }
    }
    flush();
  }

  private void add(Change change) {
    makeRoomFor(change);
    pending.add(change);
  }

  /// A full transaction means a backlog, which a transaction for each new key might never clear. So
  /// its order is left to [#restoreOrder].
  private void makeRoomFor(Change change) {
    if (!pending.hasRoomFor(change)) {
      write(pending.take());
    }
  }

  private void flush() {
    pending.takeInOrder().forEach(this::write);
  }

  private void write(List<Change> changes) {
    leases.renewIfDue();
    boolean isWritten = changes.isEmpty();
    while (!isWritten) {
      leases.provide(
          changes.stream().map(Change::lease).filter(id -> id != 0).collect(Collectors.toSet()));
      try {
        writer.write(changes);
        isWritten = true;
      } catch (CopyFailed rejected) {
        if (!rejected.is(EtcdError.LEASE_NOT_FOUND)) {
          throw rejected;
        }
        leases.check();
      }
    }
  }

  @Override
  public void close() {
    if (feed != null) {
      feed.close();
      feed = null;
    }
  }
}
