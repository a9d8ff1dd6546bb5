package sampo.raft;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps members of different histories apart, although their cluster and member ids are equal. A
/// second history begins when a quorum goes on without its data, or with an old copy of them.
///
/// 1. A leader puts a random id into the first entry of its term ([TermMark]), and now and then its
///    commit index into a proposal, so that a log shows what was committed without its store.
/// 2. The Raft actor keeps the [LogSummary] of this member up to date, before it sends a message.
/// 3. Each message to a peer has a [HistoryClaim], with an excerpt of that summary.
/// 4. The receiver drops a message whose claim contradicts its own summary, before the term rule.
/// 5. Its own claims to that process say so, because only one of the two may be able to tell.
/// 6. A member that is several terms behind follows a leader once that has compared its claim.
///
/// Each message is checked alone, so no election waits, and a peer that was emptied is admitted at
/// once. A message without a claim is from an older release, and is admitted.
///
/// Both sides keep running, and name the other in their log and status. A handshake in place of the
/// claims would delay elections, and be out of date after a pause. The check has these limits:
///
/// - Entries that a surviving member does not know to be committed can be replaced, like any
///   uncommitted tail. After a power failure, these are the writes of about the last heartbeat
///   interval that had writes.
/// - A store keeps the oldest mark and the 2,047 newest. A fork can be missed once either side has
///   had more leaders than that since.
///
/// Only the Raft actor changes the summary. The other methods are thread-safe.
public final class HistoryFence {

  /// The advice on how to start the emptied members of the side that an operator gives up. A
  /// founder whose `--initial-cluster` names only itself would bootstrap alone again.
  public static final String REJOIN_FLAGS =
      "--initial-cluster-state=auto and an --initial-cluster that names all members";

  /// The number of calls of [#age] after which a silent peer is forgotten.
  private static final int MAX_AGE = 10;

  /// The last finding about a peer that sends claims.
  ///
  /// @param rejects whether this member has found the contradiction itself
  private record Finding(long process, boolean isDiverged, boolean rejects, int age) {
    static final Finding NONE = new Finding(0, false, false, 0);

    Finding older() {
      return age < MAX_AGE ? new Finding(process, isDiverged, rejects, age + 1) : NONE;
    }
  }

  private final long process;
  private final boolean tagsEntries;
  private final Supplier<Lineage> lineage;
  private final Map<MemberId, Finding> findings = new ConcurrentHashMap<>();

  /// The leaders that [#mayFollow] has rejected. They are no [#findings], because their other
  /// messages are admitted.
  private final Map<MemberId, Finding> secondLeaders = new ConcurrentHashMap<>();

  private volatile LogSummary own;

  /// The mark of the last leader that was admitted, which the log may not have yet.
  private @Nullable TermMark followed;

  /// @param process a random number; 0 for a member that makes no claims
  /// @param tagsEntries whether a leader takes step 1
  /// @param applied the last entry that the store has applied
  /// @param marks those of the store
  public HistoryFence(
      long process,
      boolean tagsEntries,
      EntryId applied,
      TermMarks marks,
      Supplier<Lineage> lineage) {
    this.process = process;
    this.tagsEntries = tagsEntries;
    this.lineage = lineage;
    this.own = new LogSummary(applied, LogSummary.UNKNOWN_TERM, 0, marks);
  }

  /// The fence of a process that makes no claims, like an older release.
  public static HistoryFence none() {
    return new HistoryFence(0, false, EntryId.ZERO, TermMarks.NONE, () -> Lineage.NONE);
  }

  // -- the log of this member

  /// The first entry of a term that this member leads, with its id.
  public Entry tagFirst(Entry entry) {
    return tagsEntries ? EntryTags.withId(entry, process) : entry;
  }

  /// A proposal that this member appends, with its commit index.
  public Entry tagCommitted(Entry entry, long commitIndex) {
    return tagsEntries ? EntryTags.withCommitIndex(entry, commitIndex) : entry;
  }

  /// Adds the facts of a log that was read from the journal to those of the store.
  ///
  /// @param read the entries whose data are at hand, in the order of the log
  /// @param term the member's term; 0 if it was lost
  public void recover(RaftLog log, List<Entry> read, long commitIndex, long term) {
    var marks = own.marks().all().isEmpty() ? ofBootstrap(read) : own.marks();
    TermMark stored = marks.newest();
    long known = Math.max(log.base().index(), stored == null ? 0 : stored.index());
    int position = 0;
    for (EntryId start : log.termStarts()) {
      while (position < read.size() && read.get(position).index() < start.index()) {
        position++;
      }
      if (start.index() > known) {
        boolean isRead = position < read.size() && read.get(position).id().equals(start);
        long id = isRead ? EntryTags.idOf(read.get(position)) : TermMark.UNKNOWN;
        long before = log.termAt(start.index() - 1);
        marks = marks.plus(new TermMark(start.index(), start.term(), before, id));
      }
    }
    long index = commitIndex;
    for (int i = read.size() - 1; i >= 0 && read.get(i).index() > index; i--) {
      index = Math.max(index, EntryTags.commitIndexOf(read.get(i)));
    }
    var committed = new EntryId(index, log.termAt(index));
    boolean knowsTerm = term > 0 && term >= committed.term();
    own = new LogSummary(committed, knowsTerm ? term : LogSummary.UNKNOWN_TERM, 0, marks);
  }

  /// The mark of the first term, which a compacted log has until the members change. Its entry is
  /// the first one, or follows the entry of term 0 that stands for a backup.
  private static TermMarks ofBootstrap(List<Entry> read) {
    return read.stream()
        .limit(1)
        .filter(first -> first.index() <= 2 && first.kind() == Entry.Kind.MEMBERSHIP)
        .filter(Membership::isFirst)
        .map(first -> TermMarks.NONE.after(first, 0))
        .findAny()
        .orElse(TermMarks.NONE);
  }

  /// Notes entries that have replaced the log from their first index on.
  ///
  /// @param previousTerm the term of the entry before them
  public void appended(List<Entry> entries, long previousTerm) {
    var before = own;
    var marks = before.marks().before(entries.getFirst().index());
    long term = previousTerm;
    for (int i = 0; term < entries.getLast().term(); i++) {
      marks = marks.after(entries.get(i), term);
      term = entries.get(i).term();
    }
    own = before.with(marks);
  }

  /// Notes the commit index, as it is known in a term.
  public void committed(EntryId last, long term) {
    var before = own;
    if (last.index() >= before.committed().index()) {
      own = new LogSummary(last, term, before.leads(), before.marks());
    }
  }

  /// @param term the term that this member leads; 0 if it does not
  public void leads(long term) {
    var before = own;
    own = new LogSummary(before.committed(), before.committedIn(), term, before.marks());
  }

  // -- messages

  /// The claim for a message; null if this process makes none.
  public @Nullable HistoryClaim claimFor(MemberId to) {
    if (process == 0) {
      return null;
    }
    var log = own;
    var data = lineage.get();
    var found = findings.getOrDefault(to, Finding.NONE);
    return new HistoryClaim(
        process,
        found.process(),
        found.rejects(),
        timelineOf(data),
        ancestryOf(data),
        log.with(log.marks().excerpt(log.committed().index())));
  }

  /// Whether a message may be handled.
  public boolean admits(MemberId from, @Nullable HistoryClaim claim) {
    if (claim == null || process == 0) {
      findings.remove(from);
      return true;
    }
    boolean rejects = contradicts(claim);
    boolean isDiverged = rejects || (claim.rejects() && claim.compared() == process);
    var found = new Finding(claim.process(), isDiverged, rejects, 0);
    if (!found.equals(findings.get(from))) {
      findings.put(from, found);
    }
    return !isDiverged;
  }

  /// Whether only the sender can compare the histories, and has not: this log ends before the terms
  /// of the excerpt. A leader that was paused still counts on the log of an earlier process.
  public boolean isUndecided(HistoryClaim claim) {
    TermMark newest = own.marks().newest();
    var theirs = claim.log().marks().all();
    return claim.compared() != process
        && newest != null
        && newest.isUnique()
        && theirs.size() > 2
        && newest.term() < theirs.get(theirs.size() - 2).term();
  }

  /// Whether this member may follow a leader that it admits. A member that has only the entries
  /// that two histories share admits the leaders of both, and stays with the first one of a term.
  /// The other one is among the [#divergedPeers]. Only for the Raft actor.
  public boolean mayFollow(MemberId from, HistoryClaim leader) {
    TermMark mark = leader.log().marks().newest();
    if (mark != null && (followed == null || mark.term() > followed.term())) {
      followed = mark;
    }
    if (mark == null || followed == null || !mark.rivals(followed)) {
      secondLeaders.remove(from);
      return true;
    }
    secondLeaders.put(from, new Finding(leader.process(), true, true, 0));
    return false;
  }

  private boolean contradicts(HistoryClaim claim) {
    var log = own;
    return !log.endsLike(claim.log())
        && (log.contradicts(claim.log()) || (isSibling(claim) && !log.sharesTermWith(claim.log())));
  }

  /// Whether two timelines have begun from the same origins, or from none. This tells histories
  /// apart whose first terms are older than the marks. Timelines with other origins say nothing: a
  /// member that replays a log passes through several.
  private boolean isSibling(HistoryClaim claim) {
    var data = lineage.get();
    long timeline = timelineOf(data);
    return timeline != 0
        && claim.timeline() != 0
        && timeline != claim.timeline()
        && ancestryOf(data) == claim.ancestry();
  }

  /// Members that were upgraded after a timeline had begun have different ids for it.
  private static long timelineOf(Lineage data) {
    return data.bornMillis() > 0 ? data.timeline() : 0;
  }

  private static long ancestryOf(Lineage data) {
    if (data.origins().isEmpty()) {
      return 0;
    }
    var parent = data.origins().getFirst();
    return parent.epoch() + 31 * parent.revision() + data.origins().size();
  }

  /// Whether the last message of a peer had a claim.
  public boolean hasClaimOf(MemberId peer) {
    return findings.containsKey(peer);
  }

  /// The peers whose last message was of another history.
  public Set<MemberId> divergedPeers() {
    return Stream.concat(findings.entrySet().stream(), secondLeaders.entrySet().stream())
        .filter(peer -> peer.getValue().isDiverged())
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  /// Forgets diverged peers that have stopped. To be called once a second.
  public void age() {
    findings.replaceAll((_, last) -> last.isDiverged() ? last.older() : last);
    secondLeaders.replaceAll((_, last) -> last.older());
  }
}
