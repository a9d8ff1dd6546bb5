package sampo.tools.verify;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import sampo.etcd.mvccpb.KeyValue;

/// The operations of clients on the keys under one prefix of a running store. The store may have
/// been in use before, and other clients may use it at the same time.
///
/// The model expects that all revisions from 1 on belong to the history. Here, some belong to
/// others. So the operations are judged with new revision numbers, without the revisions of others.
/// A verdict contains the original operations.
public final class LiveHistory {

  private final List<Operation> operations;
  private final long before;
  private final long last;
  private final NavigableMap<Long, Map<ByteString, KeyValue>> writes = new TreeMap<>();
  private final Set<Long> acknowledged = new HashSet<>();
  private final Set<Long> lookedUp = new HashSet<>();

  /// @param operations the operations of all clients, in any order; no two puts have the same value
  /// @param before a store revision at which there was no key under the prefix
  public LiveHistory(List<Operation> operations, long before) {
    this.operations = List.copyOf(operations);
    this.before = before;
    this.last =
        operations.stream()
            .mapToLong(operation -> ResponseFacts.of(operation).revision())
            .max()
            .orElse(before);
    for (var operation : operations) {
      if (ResponseFacts.of(operation).wrote()) {
        acknowledged.add(ResponseFacts.of(operation).revision());
      }
      for (var pair : ResponseFacts.of(operation).pairs()) {
        addChanges(pair.getModRevision(), Map.of(pair.getKey(), pair));
      }
    }
  }

  /// Adds the changes that a revision made under the prefix. A default [KeyValue] is a deletion.
  ///
  /// @param changes by key; empty if the revision changed nothing under the prefix
  public void addChanges(long revision, Map<ByteString, KeyValue> changes) {
    lookedUp.add(revision);
    if (!changes.isEmpty()) {
      writes.computeIfAbsent(revision, _ -> KvState.noChanges()).putAll(changes);
    }
  }

  /// Returns the last revision in any response.
  public long lastRevision() {
    return last;
  }

  /// Returns the number of revisions that, as far as is known, other clients created.
  public long revisionsOfOthers() {
    return LongStream.rangeClosed(before + 1, last)
        .filter(revision -> !acknowledged.contains(revision) && !writes.containsKey(revision))
        .count();
  }

  /// Returns the number of writes that may or may not have taken effect.
  public long unknownWrites() {
    return operations.stream()
        .filter(operation -> !operation.outcome().isKnown() && !operation.isRead())
        .count();
  }

  /// Returns the revisions that belong to no response and were not looked up. They were created by
  /// other clients, or by writes of unknown outcome.
  public List<Long> unexplainedRevisions() {
    return LongStream.rangeClosed(before + 1, last)
        .filter(revision -> !acknowledged.contains(revision) && !lookedUp.contains(revision))
        .boxed()
        .toList();
  }

  /// Judges a history on a store that no other client writes to. A revision that no operation
  /// created is a violation.
  ///
  /// @param others the revisions that are known not to belong to the history, such as those of
  ///   expired leases
  public Verdict checkExclusive(Set<Long> others) {
    return check(
        new RevisionNumbering(
            before,
            LongStream.rangeClosed(before + 1, last)
                .filter(revision -> !others.contains(revision))
                .boxed()
                .toList()));
  }

  /// Judges a history on a store that other clients write to. Every revision that nothing here
  /// explains counts as theirs. The verdict is right only if all [#unexplainedRevisions] were
  /// looked up, or if no write has an unknown outcome.
  public Verdict checkShared() {
    var ours = new HashSet<>(acknowledged);
    ours.addAll(writes.keySet());
    return check(new RevisionNumbering(before, ours));
  }

  private Verdict check(RevisionNumbering numbering) {
    var outOfOrder = RevisionOrder.firstViolation(operations);
    if (outOfOrder.isPresent()) {
      return outOfOrder.get();
    }
    var allExplained = unexplainedRevisions().isEmpty();
    var originals = new IdentityHashMap<Operation, Operation>();
    var renumbered = new ArrayList<Operation>();
    for (var operation : UnknownWrites.resolve(operations, writes)) {
      if (allExplained && !operation.outcome().isKnown()) {
        // A write of unknown outcome did not take effect if every revision has another explanation.
        continue;
      }
      var copy = numbering.renumber(operation);
      originals.put(copy, operation);
      renumbered.add(copy);
    }
    return switch (Linearizability.check(renumbered)) {
      case Verdict.Linearizable linearizable ->
          new Verdict.Linearizable(linearizable.order().stream().map(originals::get).toList());
      case Verdict.NotLinearizable violation ->
          new Verdict.NotLinearizable(
              violation.core().stream().map(originals::get).toList(),
              violation.context().stream().map(originals::get).toList());
      case Verdict.Undecided undecided -> undecided;
    };
  }
}
