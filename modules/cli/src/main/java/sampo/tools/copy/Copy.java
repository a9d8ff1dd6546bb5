package sampo.tools.copy;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Makes the target equal to the source, and keeps it so.
///
/// 1. [#begin] checks that the target has nothing foreign, and writes the [ImportMarker].
/// 2. [#copy] copies accounts, leases and keys.
/// 3. [#awaitEqual] compares all of them and the [CreationOrder], until there is no difference.
/// 4. [#follow] applies the changes of keys and leases, until it is told to stop.
///
/// Each step can be interrupted and repeated: what is equal is not written. Each one throws
/// [CopyFailed] when it finds a foreign write.
public final class Copy implements AutoCloseable {

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
  private static final int MAX_COMPARISONS = 10;

  /// Receives the progress of a copy.
  public interface Listener {
    /// @param done from 0 to 1
    void onProgress(String work, double done);

    void onCopied(long keys, int leases);

    /// @param users were copied, but not their passwords
    void onUsersAdded(List<String> users);

    /// The target has the keys that the source had at a revision, and its leases and accounts.
    void onEqual(long keys, long revision);

    void onFollowing(long revision);
  }

  private final ClusterClient source;
  private final ClusterClient target;
  private final Listener listener;
  private final Ledger ledger;
  private final long markerLease;
  private final TargetHistory history;
  private final TargetWriter writer;
  private final Leases leases;
  private final Accounts accounts;
  private final KeyCopier keys;
  private final Interval keyChecks = new Interval(Duration.ofSeconds(1));
  private final Interval leaseChecks = new Interval(Duration.ofSeconds(1));
  private final Interval accountChecks = new Interval(Duration.ofSeconds(2));
  private final Interval catchUps = new Interval(Duration.ofSeconds(1));
  private final Interval markerRenewals = new Interval(Duration.ofHours(1));

  /// Whether the target may lack changes that the feed will not bring.
  private boolean needsPass;

  private Copy(
      ClusterClient source,
      ClusterClient target,
      Preflight preflight,
      long newLease,
      boolean merges,
      Listener listener) {
    this.source = source;
    this.target = target;
    this.listener = listener;
    var marker = preflight.marker();
    long oldLease = preflight.found().getLease();
    ledger = marker.ledger();
    markerLease = preflight.continues() && ImportMarker.isReserved(oldLease) ? oldLease : newLease;
    history = new TargetHistory(target, marker, preflight.found().getModRevision(), merges);
    writer = new TargetWriter(target, marker, markerLease, history);
    leases =
        new Leases(
            source,
            target,
            ledger,
            writer,
            history,
            merges,
            done -> listener.onProgress("leases", done));
    accounts = new Accounts(source, target, ledger, writer, merges);
    keys = new KeyCopier(source, target, writer, history, leases);
  }

  /// Checks the target, and writes the marker.
  ///
  /// @param merges whether the target may have other keys, leases, users and roles
  /// @throws CopyFailed if the target has some, and may not; or if both are the same cluster
  public static Copy begin(
      ClusterEndpoints from, ClusterEndpoints to, boolean merges, Listener listener) {
    var source = new ClusterClient("the source", from);
    var target = new ClusterClient("the target", to);
    try {
      long lease = ImportMarker.newLeaseId();
      long _ = target.grant(lease, ImportMarker.TTL.toSeconds());
      Copy copy;
      try {
        // Cluster ids do not tell: different clusters have the same one if their flags are equal.
        if (source.timeToLive(lease, false).getGrantedTTL() > 0) {
          throw new CopyFailed("--from and --endpoints are the same cluster");
        }
        var preflight = Preflight.read(source, target, from.members());
        copy = new Copy(source, target, preflight, lease, merges, listener);
        copy.checkTarget(preflight, merges);
      } catch (CopyFailed rejected) {
        boolean _ = target.revoke(lease);
        throw rejected;
      }
      copy.claimTarget();
      return copy;
    } catch (RuntimeException failed) {
      source.close();
      target.close();
      throw failed;
    }
  }

  private void checkTarget(Preflight preflight, boolean merges) {
    if (merges) {
      history.skipTo(preflight.revision());
    } else {
      preflight.requireOwnKeys(source, target, history);
    }
    accounts.start(preflight.continues());
    leases.start(preflight.continues());
  }

  private void claimTarget() {
    boolean _ = target.renew(markerLease);
    writer.claim();
    writer.saveLedger();
    ledger.setComplete();
    writer.saveLedger();
    for (long id : target.leaseIds()) {
      if (ImportMarker.isReserved(id) && id != markerLease) {
        boolean _ = target.revoke(id);
      }
    }
  }

  /// An estimate of the memory that the copy takes in the index of each member of the target; 0 if
  /// the source has too few keys to matter.
  public long indexBytes() {
    return SourceSize.indexBytes(source);
  }

  /// Whether the source has keys under the default prefix of Kubernetes, or the key by which API
  /// servers with any prefix coordinate their compactions.
  public boolean hasKubernetesKeys() {
    var prefix = ByteString.copyFromUtf8("/registry/");
    return Stream.of(
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("compact_rev_key")),
            RangeRequest.newBuilder().setKey(prefix).setRangeEnd(KeyRange.endOfPrefix(prefix)))
        .map(range -> source.call(KVGrpc.getRangeMethod(), range.setCountOnly(true).build()))
        .anyMatch(found -> found.getCount() > 0);
  }

  /// Whether the revision of the target is below that of the source.
  public boolean lowersRevision() {
    return target.revision() < source.revision();
  }

  /// Copies everything.
  public void copy() {
    copyAccounts();
    var snapshot = leases.readSource();
    boolean _ = leases.copy(snapshot);
    long _ = pass("copying");
    listener.onCopied(keys.count(), snapshot.ttls().size());
  }

  private void copyAccounts() {
    var users = accounts.copy();
    if (!users.isEmpty()) {
      listener.onUsersAdded(users);
    }
  }

  /// @return the number of keys that differed
  private long pass(String work) {
    boolean _ = history.takeLostKeys();
    needsPass = false;
    return keys.pass(done -> {
      listener.onProgress(work, done);
      tick();
    });
  }

  /// Applies the changes of the source, until `isOver`.
  public void follow(BooleanSupplier isOver) {
    while (!isOver.getAsBoolean()) {
      needsPass |= !keys.poll(POLL_TIMEOUT);
      // A watch at a member that hangs looks like one of an idle source.
      catchUps.runIfDue(() -> needsPass |= !keys.catchUp());
      tick();
      if (history.takeLostKeys() || needsPass) {
        long _ = pass("copying");
      }
      listener.onFollowing(keys.revision());
    }
  }

  /// Compares keys, leases and accounts, and repairs them, until there is no difference.
  ///
  /// @return whether the source has not changed during the last comparison
  public boolean awaitEqual() {
    CopyFailed cause = stillDiffer("");
    for (int attempt = 0; attempt < MAX_COMPARISONS; attempt++) {
      long start = source.revision();
      long differences = pass("comparing");
      if (differences > 0 && !history.takeLostKeys()) {
        cause = stillDiffer("in %d keys".formatted(differences));
        continue;
      }
      copyAccounts();
      var snapshot = leases.readSource();
      if (!keys.catchUp()) {
        cause = KeyCopier.compactsTooOften();
        continue;
      }
      keys.restoreOrder(done -> listener.onProgress("leases", done));
      boolean hasEqualLeases = leases.copy(snapshot) && leases.isEqual(snapshot);
      boolean hasEqualAccounts = accounts.isEqual();
      checkKeys();
      if (history.takeLostKeys() || differences > 0 || !hasEqualLeases) {
        cause = stillDiffer("in leases, which expire at the target before they can be renewed");
      } else if (!hasEqualAccounts) {
        cause = stillDiffer("in users or roles");
      } else {
        ledger.setSyncedRevision(keys.revision());
        writer.saveLedger();
        listener.onEqual(keys.count(), keys.revision());
        return leases.readSource().ttls().equals(snapshot.ttls())
            && !accounts.hasSourceChanged()
            && source.revision() == start;
      }
    }
    throw cause;
  }

  private static CopyFailed stillDiffer(String where) {
    return new CopyFailed(
        "the clusters still differ after %d comparisons, the last time %s: check the health of both"
                .formatted(MAX_COMPARISONS, where)
            + ", and start the import again");
  }

  /// The periodic work: it looks for foreign writes, and keeps the leases up to date.
  private void tick() {
    keyChecks.runIfDue(this::checkKeys);
    leaseChecks.runIfDue(leases::follow);
    accountChecks.runIfDue(accounts::check);
    markerRenewals.runIfDue(() -> target.renew(markerLease));
  }

  /// With `--merge`, other clients may write those keys that the source does not have.
  private void checkKeys() {
    history.check();
    for (var batch : Lists.partition(history.takeForeignKeys(), TargetWriter.MAX_KEYS)) {
      var read = TxnRequest.newBuilder();
      batch.forEach(key -> read.addSuccess(TargetWriter.get(key, true)));
      for (var found : source.call(KVGrpc.getTxnMethod(), read.build()).getResponsesList()) {
        found.getResponseRange().getKvsList().forEach(kv -> history.requireUnchanged(kv.getKey()));
      }
    }
  }

  @Override
  public void close() {
    keys.close();
    history.close();
    source.close();
    target.close();
  }
}
