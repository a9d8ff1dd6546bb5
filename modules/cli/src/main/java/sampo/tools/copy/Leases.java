package sampo.tools.copy;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.tools.copy.Ledger.Lease;
import sampo.tools.copy.TargetWriter.Change;

/// Copies leases, with their ids and their granted TTLs.
///
/// 1. A lease is granted at the target with its full TTL: no request sets the remaining time.
/// 2. It is renewed there for as long as the source has it, so the source is only asked for the
///    list of its leases.
/// 3. When the source does not have it any more, it is revoked, but only after its keys are gone.
///    They are deleted like all others, by transactions that cannot hit a foreign write.
final class Leases {

  private static final int MAX_CONCURRENT = 64;
  private static final long RENEWAL_INTERVAL_MILLIS = 250;

  /// The TTL of a lease that has already ended at the source, but that a key needs until its
  /// deletion arrives.
  private static final long PLACEHOLDER_TTL = 60;

  /// The leases of the source.
  ///
  /// @param ttls the granted TTLs, in seconds
  /// @param deadlines the times of their expiry, in milliseconds of the epoch
  record Snapshot(Map<Long, Long> ttls, Map<Long, Long> deadlines) {}

  private final ClusterClient source;
  private final ClusterClient target;
  private final Ledger ledger;
  private final TargetWriter writer;
  private final TargetHistory history;
  private final boolean merges;
  private final DoubleConsumer progress;

  /// The leases that the source had when it was last asked.
  private Set<Long> alive = new HashSet<>();

  /// With `--merge`, the leases that the target had at the start.
  private Set<Long> preexisting = Set.of();

  private long lastRenewal;

  /// @param progress receives the fraction that is done of a long operation
  Leases(
      ClusterClient source,
      ClusterClient target,
      Ledger ledger,
      TargetWriter writer,
      TargetHistory history,
      boolean merges,
      DoubleConsumer progress) {
    this.source = source;
    this.target = target;
    this.ledger = ledger;
    this.writer = writer;
    this.history = history;
    this.merges = merges;
    this.progress = progress;
  }

  /// Checks the leases of the target before anything is written, and after its keys were checked.
  ///
  /// @param continues whether an earlier import has written to the target
  void start(boolean continues) {
    var present = ids(target);
    var found = lookUp(target, present, !ledger.isComplete());
    if (merges) {
      preexisting = present;
      for (long id : List.copyOf(ledger.leases().keySet())) {
        var lease = found.get(id);
        if (lease == null || lease.getGrantedTTL() != entry(id).granted()) {
          ledger.setLease(id, null);
        }
      }
    } else if (!ledger.isComplete()) {
      // Release 0.2.0 has recorded no leases, and has left one for the marker of each run.
      var originals = ids(source);
      found.forEach((id, lease) -> {
        boolean wasOfMarker = lease.getGrantedTTL() == ImportMarker.TTL.toSeconds();
        if (originals.contains(id) || lease.getKeysCount() > 0 || (continues && wasOfMarker)) {
          adopt(lease);
        }
      });
    }
    check(present);
    requireGrantedTtls(found);
  }

  private void adopt(LeaseTimeToLiveResponse lease) {
    ledger.setLease(lease.getID(), new Lease(lease.getGrantedTTL(), lease.getGrantedTTL(), 0));
  }

  /// @throws CopyFailed if another client has granted or revoked a lease of the target
  void check() {
    check(ids(target));
  }

  private void check(Set<Long> present) {
    for (long id : present) {
      if (!merges && !ledger.leases().containsKey(id)) {
        throw CopyFailed.foreign(Names.lease(id));
      }
    }
    forget(List.copyOf(Sets.difference(ledger.leases().keySet(), present)));
  }

  private void requireGrantedTtls(Map<Long, LeaseTimeToLiveResponse> found) {
    found.forEach((id, lease) -> {
      var entry = ledger.leases().get(id);
      if (entry != null && entry.granted() != lease.getGrantedTTL()) {
        throw CopyFailed.conflict("granted " + Names.lease(id));
      }
    });
  }

  /// Removes the entries of leases that have ended at the target.
  private void forget(List<Long> ended) {
    for (long id : ended) {
      if (!entry(id).mayHaveExpired()) {
        throw CopyFailed.conflict("revoked " + Names.lease(id));
      }
    }
    if (!ended.isEmpty()) {
      history.check();
      ended.forEach(id -> ledger.setLease(id, null));
    }
  }

  Snapshot readSource() {
    long now = System.currentTimeMillis();
    var found = lookUp(source, ids(source), false);
    return new Snapshot(
        Map.copyOf(Maps.transformValues(found, LeaseTimeToLiveResponse::getGrantedTTL)),
        Map.copyOf(Maps.transformValues(found, lease -> now + 1000 * (lease.getTTL() + 1))));
  }

  /// Copies the leases that the source has granted or lost since the last call.
  void follow() {
    check();
    alive = ids(source);
    revokeUnused(Sets.difference(ledger.leases().keySet(), alive));
    var added = lookUp(source, Sets.difference(alive, ledger.leases().keySet()), false);
    grant(Maps.transformValues(added, LeaseTimeToLiveResponse::getGrantedTTL));
    writer.saveLedger();
  }

  /// Makes the leases of the target those of a snapshot, with no less time left.
  ///
  /// @return false if keys were deleted for that, which have to be copied again
  boolean copy(Snapshot wanted) {
    check();
    var ttls = wanted.ttls();
    alive = new HashSet<>(ttls.keySet());
    revokeUnused(Sets.difference(ledger.leases().keySet(), alive));
    grant(ttls);
    var different = Sets.filter(ledger.leases().keySet(), id -> isDifferent(id, ttls));
    boolean hasKeptKeys = different.isEmpty();
    if (!hasKeptKeys) {
      var replaced = Set.copyOf(different);
      deleteKeys(replaced);
      revokeUnused(replaced);
      grant(ttls);
    }
    renew(
        Maps.filterEntries(
                ledger.leases(),
                e -> e.getValue().deadline() < wanted.deadlines().getOrDefault(e.getKey(), 0L))
            .keySet());
    writer.saveLedger();
    return hasKeptKeys;
  }

  private boolean isDifferent(long id, Map<Long, Long> ttls) {
    Long ttl = ttls.get(id);
    return ttl != null && ttl != entry(id).ttl();
  }

  /// Reads the leases of the target, and compares them with a snapshot. A further lease is a
  /// difference unless it has keys: these are compared with their leases elsewhere.
  boolean isEqual(Snapshot wanted) {
    var ttls = wanted.ttls();
    var found = lookUp(target, ttls.keySet(), false);
    requireGrantedTtls(found);
    check();
    var further = Sets.difference(ledger.leases().keySet(), ttls.keySet());
    return found.size() == ttls.size()
        && ledger.leases().keySet().containsAll(ttls.keySet())
        && ttls.keySet().stream().noneMatch(id -> isDifferent(id, ttls))
        && lookUp(target, further, true).values().stream().allMatch(l -> l.getKeysCount() > 0);
  }

  /// Makes sure that the target has the leases of some keys.
  void provide(Set<Long> ids) {
    var missing = List.copyOf(Sets.difference(ids, ledger.leases().keySet()));
    var found = lookUp(source, missing, false);
    alive.addAll(found.keySet());
    grant(
        Maps.toMap(
            missing,
            id -> found.containsKey(id) ? found.get(id).getGrantedTTL() : PLACEHOLDER_TTL));
  }

  /// Grants those of some leases that have no entry.
  private void grant(Map<Long, Long> ttls) {
    var missing = List.copyOf(Sets.difference(ttls.keySet(), ledger.leases().keySet()));
    int done = 0;
    for (var batch : Lists.partition(missing, MAX_CONCURRENT)) {
      var existing = lookUp(target, batch, false);
      for (var lease : existing.values()) {
        if (!preexisting.contains(lease.getID())) {
          throw CopyFailed.conflict("granted " + Names.lease(lease.getID()));
        }
        adopt(lease);
      }
      var added = batch.stream().filter(id -> !existing.containsKey(id)).toList();
      for (long id : added) {
        long ttl = Objects.requireNonNull(ttls.get(id));
        ledger.setLease(id, new Lease(ttl, ttl, 0));
      }
      writer.saveLedger();
      grantPending(added);
      done += batch.size();
      report(done, missing.size());
      renewIfDue();
    }
  }

  private void grantPending(List<Long> ids) {
    long now = System.currentTimeMillis();
    var granted = concurrently(ids, id -> target.grant(id, entry(id).ttl()));
    granted.forEach((id, ttl) -> {
      // A lease that exists already is taken for the result of a lost response. The comparison
      // of granted TTLs finds out if it is another client's.
      long wanted = entry(id).ttl();
      long actual = ttl == 0 ? wanted : ttl;
      ledger.setLease(id, new Lease(wanted, actual, now + 1000 * actual));
    });
    writer.saveLedger();
  }

  /// Deletes the keys of leases whose TTL is wrong, because only a new grant changes it.
  private void deleteKeys(Set<Long> ids) {
    List<Change> deletions = new ArrayList<>();
    for (var lease : lookUp(target, ids, true).values()) {
      for (ByteString key : lease.getKeysList()) {
        if (merges && !isOwn(key)) {
          throw new CopyFailed(
              "the target has %s with another TTL than the source, and with %s: revoke it there"
                  .formatted(Names.lease(lease.getID()), Names.key(key)));
        }
        deletions.add(new Change(key, null));
      }
    }
    writer.write(deletions);
  }

  private boolean isOwn(ByteString key) {
    var request = RangeRequest.newBuilder().setKey(key).setKeysOnly(true).build();
    return target.call(KVGrpc.getRangeMethod(), request).getKvsList().stream()
        .allMatch(history::isOwn);
  }

  /// Revokes those of some leases that have no keys.
  private void revokeUnused(Set<Long> ids) {
    for (var batch : Lists.partition(List.copyOf(ids), MAX_CONCURRENT)) {
      batch.forEach(id -> ledger.setLease(id, entry(id).withDeadline(0)));
      writer.saveLedger();
      long since = target.revision();
      var unused = Maps.filterValues(lookUp(target, batch, true), l -> l.getKeysCount() == 0);
      if (!unused.isEmpty()) {
        // Afterwards, a foreign deletion of their last keys would look like an expiry.
        history.check();
        var _ = concurrently(unused.keySet(), target::revoke);
        restoreForeignKeys(unused.keySet(), since);
        unused.keySet().forEach(id -> ledger.setLease(id, null));
        writer.saveLedger();
      }
    }
  }

  /// A revocation has no condition, so it deletes a key that was attached in the meantime.
  private void restoreForeignKeys(Set<Long> revoked, long since) {
    var deleted = history.deletedWith(revoked, since);
    for (var foreign : deleted) {
      long _ = target.grant(foreign.getLease(), entry(foreign.getLease()).granted());
      writer.restore(foreign);
    }
    if (!deleted.isEmpty()) {
      throw CopyFailed.conflict("written " + Names.key(deleted.getFirst().getKey()));
    }
  }

  /// Renews the leases of which half the TTL has passed.
  void renewIfDue() {
    long now = System.currentTimeMillis();
    if (Math.abs(now - lastRenewal) >= RENEWAL_INTERVAL_MILLIS) {
      lastRenewal = now;
      var due = Maps.filterValues(ledger.leases(), l -> l.deadline() - now < 500 * l.granted());
      renew(Sets.intersection(due.keySet(), alive));
    }
  }

  private void renew(Set<Long> ids) {
    long now = System.currentTimeMillis();
    List<Long> ended = new ArrayList<>();
    concurrently(ids, target::renew)
        .forEach((id, isRenewed) -> {
          if (isRenewed) {
            ledger.setLease(id, entry(id).withDeadline(now + 1000 * entry(id).granted()));
          } else {
            ended.add(id);
          }
        });
    // An expired lease exists until the leader has revoked it.
    var _ = concurrently(ended, target::revoke);
    forget(ended);
  }

  private Lease entry(long id) {
    return Objects.requireNonNull(ledger.leases().get(id));
  }

  private static Set<Long> ids(ClusterClient cluster) {
    return new HashSet<>(Sets.filter(cluster.leaseIds(), id -> !ImportMarker.isReserved(id)));
  }

  /// Looks up leases, and leaves out those that the cluster does not have.
  private Map<Long, LeaseTimeToLiveResponse> lookUp(
      ClusterClient cluster, Collection<Long> ids, boolean keys) {
    var found = concurrently(ids, id -> cluster.timeToLive(id, keys));
    found.values().removeIf(lease -> lease.getGrantedTTL() <= 0);
    return found;
  }

  private <T> Map<Long, T> concurrently(Collection<Long> ids, Function<Long, T> call) {
    Map<Long, T> results = new HashMap<>();
    for (var batch : Lists.partition(List.copyOf(ids), MAX_CONCURRENT)) {
      var calls =
          Maps.toMap(
              batch,
              id ->
                  CompletableFuture.supplyAsync(() -> call.apply(id), Thread::startVirtualThread));
      try {
        // No call is still running when one has failed.
        CompletableFuture.allOf(calls.values().toArray(CompletableFuture<?>[]::new)).join();
        calls.forEach((id, result) -> results.put(id, result.join()));
      } catch (CompletionException e) {
        throw e.getCause() instanceof CopyFailed failed ? failed : e;
      }
      report(results.size(), ids.size());
    }
    return results;
  }

  private void report(int done, int all) {
    if (all > MAX_CONCURRENT) {
      progress.accept((double) done / all);
    }
  }
}
