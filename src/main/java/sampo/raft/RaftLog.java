package sampo.raft;

import java.util.ArrayList;
import java.util.List;

/// The Raft log of a member: `log[]` of Figure 2.
///
/// Only the newest entries are in memory. Of the older ones the log keeps the first index of each
/// term, which is enough to know the term of every index. Their data is in the journal. The entries
/// up to the *base* were compacted: they are applied to the store, and are in no log of this
/// member.
///
/// Invariants:
/// - `base.index <= start.index <= last.index`.
/// - The base is committed.
/// - The entries in memory are contiguous from `start.index + 1`.
/// - Terms never decrease along the log.
/// - An entry at or before the commit index is never replaced.
public final class RaftLog {

  /// Replaces an evicted entry in `window`, so that the memory of the entry can be freed.
  private static final Entry EVICTED = Entry.noOp(0, 0);

  private final TermStarts terms;
  private final MembershipHistory memberships;

  /// The entries in memory, from position `head` on.
  private final ArrayList<Entry> window = new ArrayList<>();

  private int head;
  private EntryId base;
  private EntryId start;
  private long bytes;

  /// A log that was read from the journal.
  ///
  /// @param base the entry before the first one of the log; [EntryId#ZERO] if the log is whole
  /// @param start the entry before the first of `entries`
  /// @param terms the first entry of each term, for the part of the log from `base` to `start`
  /// @param first the members if no entry of the log names them
  /// @param memberships the entries up to `start` that name members, at least the last one up to
  ///   `base`
  /// @param entries contiguous after `start`
  public RaftLog(
      EntryId base,
      EntryId start,
      List<EntryId> terms,
      Membership first,
      List<Entry> memberships,
      List<Entry> entries) {
    this.memberships = new MembershipHistory(first);
    memberships.forEach(this.memberships::add);
    this.base = base;
    this.start = start;
    this.terms = new TermStarts(terms);
    if (this.terms.termAt(start.index()) != start.term()) {
      throw new IllegalStateException("the log's start " + start + " is of another term");
    }
    entries.forEach(this::append);
  }

  /// The members of the cluster: those that the last entry of the kind [Entry.Kind#MEMBERSHIP]
  /// names.
  public Membership membership() {
    return memberships.latest();
  }

  /// Whether a member votes in this cluster, or did so before changes that may not be committed.
  public boolean mayBeVoter(MemberId member, long commitIndex) {
    return memberships.mayBeVoter(member, commitIndex);
  }

  /// The index of the entry that names the members; 0 if none does.
  public long membershipIndex() {
    return memberships.latestIndex();
  }

  /// The last entry that was compacted; [EntryId#ZERO] if the log is whole.
  public EntryId base() {
    return base;
  }

  /// The entry before the first one in memory.
  public EntryId start() {
    return start;
  }

  public long lastIndex() {
    return start.index() + window.size() - head;
  }

  public EntryId last() {
    return head == window.size() ? start : window.getLast().id();
  }

  /// The first known entry of each term, from the base on.
  List<EntryId> termStarts() {
    return terms.upTo(lastIndex());
  }

  /// The term of the entry at `index`; 0 at index 0.
  ///
  /// @throws IllegalArgumentException if the log has no such entry
  public long termAt(long index) {
    if (index < base.index() || index > lastIndex()) {
      throw new IllegalArgumentException(
          "no entry %d in a log from %s to %d".formatted(index, base, lastIndex()));
    }
    return terms.termAt(index);
  }

  /// Whether the log contains this entry, or it is the base. Then the log equals every other log
  /// that contains the entry, up to this index (Log Matching, paper §5.3).
  public boolean contains(EntryId id) {
    return id.index() >= base.index()
        && id.index() <= lastIndex()
        && terms.termAt(id.index()) == id.term();
  }

  /// Whether the data of the entry at `index` is in memory.
  public boolean isInMemory(long index) {
    return index > start.index() && index <= lastIndex();
  }

  /// Appends an entry.
  ///
  /// @throws IllegalStateException if it cannot follow the last one
  public void append(Entry entry) {
    EntryId last = last();
    if (entry.index() != last.index() + 1 || entry.term() < last.term()) {
      throw new IllegalStateException("entry " + entry.id() + " cannot follow " + last);
    }
    if (entry.term() > last.term()) {
      terms.add(entry.id());
    }
    if (entry.kind() == Entry.Kind.MEMBERSHIP) {
      memberships.add(entry);
    }
    window.add(entry);
    bytes += entry.size();
  }

  /// Appends the entries of an AppendEntries message (Figure 2, receiver implementation, rules 3
  /// and 4): keeps the entries that match, and replaces all from the first conflict on.
  ///
  /// @param entries contiguous; this log contains the entry before the first one
  /// @param commitIndex entries up to this index must not be replaced
  /// @return the entries that this log did not contain, for the journal to write
  public List<Entry> takeOver(List<Entry> entries, long commitIndex) {
    int known = 0;
    while (known < entries.size() && contains(entries.get(known).id())) {
      known++;
    }
    if (known == entries.size()) {
      return List.of();
    }
    List<Entry> news = entries.subList(known, entries.size());
    truncateFrom(news.getFirst().index(), commitIndex);
    news.forEach(this::append);
    return news;
  }

  private void truncateFrom(long index, long commitIndex) {
    if (index > lastIndex()) {
      return;
    }
    if (index <= commitIndex) {
      throw new IllegalStateException(
          "a leader replaces entry " + index + " although " + commitIndex + " is committed");
    }
    if (index <= start.index()) {
      window.clear();
      head = 0;
      bytes = 0;
      start = new EntryId(index - 1, terms.termAt(index - 1));
    }
    while (lastIndex() >= index) {
      bytes -= window.removeLast().size();
    }
    terms.truncateFrom(index);
    memberships.truncateFrom(index);
  }

  /// The entries from index `from` on, up to `maxBytes` but at least one.
  ///
  /// @throws IllegalArgumentException if entry `from` is not in memory
  public List<Entry> from(long from, long maxBytes) {
    return from(from, lastIndex(), maxBytes);
  }

  /// The entries from index `from` to `to`, both inclusive, up to `maxBytes` but at least one.
  ///
  /// @throws IllegalArgumentException if entry `from` is not in memory
  public List<Entry> from(long from, long to, long maxBytes) {
    if (!isInMemory(from)) {
      throw new IllegalArgumentException("entry " + from + " is not in memory");
    }
    int first = head + (int) (from - start.index() - 1);
    int end = first + 1;
    long size = window.get(first).size();
    int most = first + (int) (to - from) + 1;
    while (end < most && size + window.get(end).size() <= maxBytes) {
      size += window.get(end).size();
      end++;
    }
    return List.copyOf(window.subList(first, end));
  }

  /// The size of the entries from index `from` to `to`, both inclusive, in bytes. Entries that are
  /// not in memory do not count.
  public long bytesBetween(long from, long to) {
    long size = 0;
    for (long index = Math.max(from, start.index() + 1); index <= to; index++) {
      size += window.get(head + (int) (index - start.index() - 1)).size();
    }
    return size;
  }

  /// The last entry at or before `index` whose term is at most `term`. This is the last entry that
  /// another log with the entry `(index, term)` can have in common with this one. It lets a leader
  /// skip a whole conflicting term after one rejection (paper §5.3).
  ///
  /// @return an index before the base, with term 0, if that entry may be a compacted one
  public EntryId lastNotAfter(long index, long term) {
    long candidate = terms.lastWithTermAtMost(Math.min(index, lastIndex()), term);
    return new EntryId(candidate, terms.termAt(candidate));
  }

  /// Forgets the entries up to `newBase`, which the journal no longer has.
  public void compactTo(EntryId newBase) {
    if (newBase.index() <= base.index()) {
      return;
    }
    if (!contains(newBase)) {
      throw new IllegalStateException("the log up to " + last() + " does not contain " + newBase);
    }
    base = newBase;
    terms.compactTo(newBase);
    memberships.compactTo(newBase.index());
    while (start.index() < newBase.index()) {
      evictFirst();
    }
    freeEvicted();
  }

  /// Removes the oldest entries from memory until at most `maxBytes` are left.
  ///
  /// @param upTo the last index that may be removed; entries up to it must be committed and durable
  public void evict(long upTo, long maxBytes) {
    while (bytes > maxBytes && start.index() < upTo) {
      evictFirst();
    }
    freeEvicted();
  }

  private void evictFirst() {
    Entry oldest = window.get(head);
    window.set(head, EVICTED);
    head++;
    bytes -= oldest.size();
    start = oldest.id();
  }

  private void freeEvicted() {
    if (head > 1024 && head > window.size() / 2) {
      window.subList(0, head).clear();
      head = 0;
    }
  }

  /// The size of the entries in memory, in bytes.
  public long bytes() {
    return bytes;
  }
}
