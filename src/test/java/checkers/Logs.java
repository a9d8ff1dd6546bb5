package checkers;

import actors.Raft;
import actors.RoleName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.MemberId;
import sampo.raft.Membership;

/// The logs of all members, in memory and on disk, as observed from outside.
public final class Logs {

  private final Map<MemberId, List<EntryId>> inMemory = new HashMap<>();
  private final Map<MemberId, List<EntryId>> onDisk = new HashMap<>();

  /// The entries of disks that were lost. Each counts as a copy: the member that comes back takes
  /// no part in elections before it has them again.
  private final Map<MemberId, Set<EntryId>> onLostDisks = new HashMap<>();

  private final Map<MemberId, RoleName> roles = new HashMap<>();

  /// The logs that snapshots have replaced, until their members have recovered.
  private final Map<MemberId, List<EntryId>> beforeSnapshot = new HashMap<>();

  private final Membership founders;

  /// The members that entries name, the latest entry first.
  private final NavigableMap<EntryId, Membership> memberships =
      new TreeMap<>(Comparator.comparing(EntryId::index).thenComparing(EntryId::term).reversed());

  /// @param founders the members as long as a log names no others
  public Logs(Membership founders) {
    this.founders = founders;
  }

  /// The members of the cluster, and the index of the entry that names them; 0 if none does.
  public record Named(long index, Membership members) {}

  /// The members that the log of a member names.
  public Named membershipOf(MemberId member) {
    for (var named : memberships.entrySet()) {
      if (contains(member, named.getKey())) {
        return new Named(named.getKey().index(), named.getValue());
      }
    }
    return new Named(0, founders);
  }

  /// A member's log; element `i` has index `i + 1`.
  public List<EntryId> of(MemberId member) {
    return inMemory.computeIfAbsent(member, _ -> new ArrayList<>());
  }

  public long lastIndex(MemberId member) {
    return of(member).size();
  }

  /// The entry at an index of a log; [EntryId#ZERO] if there is none.
  public EntryId entry(MemberId member, long index) {
    return index >= 1 && index <= of(member).size()
        ? of(member).get((int) index - 1)
        : EntryId.ZERO;
  }

  public boolean contains(MemberId member, EntryId id) {
    return entry(member, id.index()).equals(id);
  }

  /// The last entry on the disk of a member; [EntryId#ZERO] if there is none.
  public EntryId lastOnDisk(MemberId member) {
    List<EntryId> log = onDisk.getOrDefault(member, List.of());
    return log.isEmpty() ? EntryId.ZERO : log.getLast();
  }

  /// The members whose disks hold an entry. Damaged disks count.
  public Set<MemberId> holders(EntryId id) {
    var holders = new HashSet<MemberId>();
    for (var disk : onDisk.entrySet()) {
      var log = disk.getValue();
      if ((id.index() <= log.size() && log.get((int) id.index() - 1).equals(id))
          || onLostDisks.getOrDefault(disk.getKey(), Set.of()).contains(id)) {
        holders.add(disk.getKey());
      }
    }
    return holders;
  }

  /// A member has lost its journal.
  ///
  /// @param applied the index of the last entry that its store contains
  public void lostJournal(MemberId member, long applied) {
    List<EntryId> log = onDisk.computeIfAbsent(member, _ -> new ArrayList<>());
    List<EntryId> lost = log.subList((int) applied, log.size());
    onLostDisks.computeIfAbsent(member, _ -> new HashSet<>()).addAll(lost);
    lost.clear();
    beforeSnapshot.remove(member);
    lostMemory(member);
  }

  /// Whether a member has ever lost its journal.
  public boolean hasLostJournal(MemberId member) {
    return onLostDisks.containsKey(member);
  }

  public boolean isLeader(MemberId member) {
    return roles.get(member) == RoleName.LEADER;
  }

  public void entered(MemberId member, RoleName role) {
    roles.put(member, role);
  }

  public void appended(MemberId member, List<Entry> entries) {
    for (Entry entry : entries) {
      if (entry.kind() == Entry.Kind.MEMBERSHIP) {
        memberships.put(entry.id(), Membership.of(entry));
      }
    }
    replace(of(member), entries);
  }

  public void stored(MemberId member, List<Entry> entries) {
    replace(onDisk.computeIfAbsent(member, _ -> new ArrayList<>()), entries);
  }

  /// A member has installed a snapshot. The entries that it contains replace the log, unless the
  /// log has the last of them already.
  ///
  /// @param snapshot the ids of the entries, from index 1
  public void installed(MemberId member, List<EntryId> snapshot) {
    List<EntryId> log = onDisk.computeIfAbsent(member, _ -> new ArrayList<>());
    if (log.size() < snapshot.size() || !log.get(snapshot.size() - 1).equals(snapshot.getLast())) {
      beforeSnapshot.put(member, log);
      onDisk.put(member, new ArrayList<>(snapshot));
    }
  }

  /// A member has read its journal. A snapshot is only in the store until then, so the loss of that
  /// store may leave the earlier log. The member has acknowledged nothing of the snapshot.
  public void recovered(MemberId member, Raft.Recovered found) {
    List<EntryId> earlier = beforeSnapshot.remove(member);
    if (earlier != null
        && found.lastApplied() == 0
        && found.start().index() + found.entries().size() == earlier.size()) {
      onDisk.put(member, earlier);
      lostMemory(member);
    }
  }

  /// Resets the log in memory to the log on disk, because the member has crashed.
  public void lostMemory(MemberId member) {
    roles.remove(member);
    inMemory.put(member, new ArrayList<>(onDisk.getOrDefault(member, List.of())));
  }

  private static void replace(List<EntryId> log, List<Entry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    var from = (int) entries.getFirst().index() - 1;
    if (from < log.size()) {
      log.subList(from, log.size()).clear();
    }
    for (var entry : entries) {
      if (entry.index() != log.size() + 1) {
        throw new IllegalStateException("entry " + entry.id() + " in a log of " + log.size());
      }
      log.add(entry.id());
    }
  }
}
