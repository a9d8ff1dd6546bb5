package sampo.autobackup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.backup.archive.Archive;
import sampo.backup.archive.Owner;
import sampo.backup.destination.Destination;
import sampo.config.BackupSettings;
import sampo.startup.MemberRecord;
import sampo.state.mvcc.Store;
import sampo.storage.IoFailure;

/// Keeps the [MemberRecord] of a running member's cluster in its backup location. Thread-safe.
///
/// 1. The records are listed: at startup, before a backup, when the members change or one first
///    starts, and regularly.
/// 2. If they are outdated, a leader confirms that the member knows the current members.
/// 3. A record is written for each token that the cluster has had, because a member with data also
///    runs without its `--initial-` flags.
/// 4. The records that it replaces are deleted.
final class MemberRecorder {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final Duration IN_BUCKET = Duration.ofMinutes(5);
  private static final Duration IN_DIRECTORY = Duration.ofSeconds(15);
  private static final Duration RETRY = Duration.ofSeconds(5);
  private static final String DEFAULT_TOKEN = "etcd-cluster";

  /// The addresses of the members that the store has; see [MemberRecord].
  record Members(Set<String> addresses, Set<String> unstarted) {}

  /// @param confirm a linearizable read; fails without a leader
  record Cluster(
      long id,
      String token,
      Supplier<Members> members,
      Supplier<CompletableFuture<Boolean>> confirm,
      Store store) {}

  private final BackupSettings settings;
  private final Destination destination;
  private final Cluster cluster;
  private final InstantSource clock;
  private final Set<Long> tokens = new TreeSet<>();
  private final ReentrantLock lock = new ReentrantLock();
  private Members recorded = new Members(Set.of(), Set.of());
  private Instant lastAttempt = Instant.EPOCH;
  private volatile @Nullable IOException failure;

  MemberRecorder(
      BackupSettings settings, Destination destination, Cluster cluster, InstantSource clock) {
    this.settings = settings;
    this.destination = destination;
    this.cluster = cluster;
    this.clock = clock;
    tokens.add(MemberRecord.hash(cluster.token));
  }

  /// The failure of the last attempt.
  Optional<IOException> failure() {
    return Optional.ofNullable(failure);
  }

  /// Calls [#update] if that is due.
  void tick() throws InterruptedException {
    if (lock.tryLock()) {
      try {
        updateIfDue();
      } finally {
        lock.unlock();
      }
    }
  }

  private void updateIfDue() throws InterruptedException {
    Duration regular = settings.folder() == null ? IN_BUCKET : IN_DIRECTORY;
    Duration since = Duration.between(lastAttempt, clock.instant()).abs();
    boolean isDue = since.compareTo(failure == null ? regular : RETRY) >= 0;
    // Without a leader, the location is not even listed.
    if ((isDue || (failure == null && !recorded.equals(cluster.members.get()))) && isConfirmed()) {
      update();
    }
  }

  private boolean isConfirmed() throws InterruptedException {
    try {
      var _ = cluster.confirm.get().get();
      return true;
    } catch (ExecutionException | CancellationException noLeader) {
      return false;
    }
  }

  /// A failure is only reported, because it must not prevent a backup.
  void update() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      lastAttempt = clock.instant();
      var records = MemberRecords.list(destination);
      if (!isCurrent(records) && isConfirmed()) {
        write(records, cluster.members.get(), 0);
      }
      failure = null;
    } catch (IOException failed) {
      if (failure == null && !Thread.currentThread().isInterrupted()) {
        LOGGER.warn("the members are not recorded in {}: {}", destination, IoFailure.text(failed));
      }
      failure = failed;
    } finally {
      lock.unlock();
    }
  }

  /// Records a revision above which each later recovery begins.
  void reserve(long revision) throws IOException, InterruptedException {
    lock.lockInterruptibly();
    try {
      var records = MemberRecords.list(destination);
      tokens.addAll(records.tokensOf(cluster.id));
      write(records, cluster.members.get(), revision);
      failure = null;
    } finally {
      lock.unlock();
    }
  }

  private boolean isCurrent(MemberRecords records) {
    tokens.addAll(records.tokensOf(cluster.id));
    var current =
        records.newest().stream()
            .filter(each ->
                each.clusterId() == cluster.id
                    && recorded.equals(new Members(each.addresses(), each.unstarted())));
    return recorded.equals(cluster.members.get()) && current.count() == tokens.size();
  }

  private void write(MemberRecords records, Members members, long reserved) throws IOException {
    long revision = cluster.store.view().revision();
    Predicate<MemberRecord> isPredecessor =
        each ->
            each.revision() <= revision
                && !Collections.disjoint(each.addresses(), members.addresses);
    // A survivor that runs without its token has continued under a new cluster id.
    if (cluster.token.equals(DEFAULT_TOKEN) && !cluster.store.lineage().origins().isEmpty()) {
      records.newest().reversed().stream()
          .filter(isPredecessor)
          .findFirst()
          .ifPresent(last -> tokens.addAll(records.tokensOf(last.clusterId())));
    }
    records.write(
        cluster.id,
        tokens,
        members.addresses,
        members.unstarted,
        Math.max(revision, reserved),
        clock.millis());
    recorded = members;
    if (settings.keep().deletes()) {
      deleteReplaced(records, isPredecessor.and(each -> tokens.contains(each.token())));
    }
  }

  /// The last record of an earlier cluster says whose its backups are, and stays as long as they
  /// do.
  private void deleteReplaced(MemberRecords records, Predicate<MemberRecord> isPredecessor) {
    try {
      var saved = Archive.owners(destination).stream().map(Owner::clusterId).toList();
      var gone =
          records.newest().stream()
              .filter(isPredecessor)
              .map(MemberRecord::clusterId)
              .filter(id -> !saved.contains(id))
              .toList();
      records.delete(each -> each.clusterId() == cluster.id || gone.contains(each.clusterId()));
    } catch (IOException rejected) {
      LOGGER.debug("older records of the members stay in {}", destination, rejected);
    }
  }
}
