package sampo.raft;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

/// The identity of a store's data. The cluster id cannot be that, because it is a hash of flags.
///
/// An index and a term identify an entry only within one cluster. So the log is divided into
/// *epochs* with random ids: an epoch and an index identify an entry and all entries before it,
/// among all clusters and all copies of a data directory. A copy elects a leader before it writes,
/// and thus continues in an epoch that the original does not have.
///
/// Each member derives the epochs from the entries that it applies, so they need no entry that an
/// older release would reject. A member knows none from before its upgrade.
///
/// @param timeline the id of the first epoch since the cluster was founded, restored or forced; 0
///   before that epoch
/// @param bornMillis the time of that epoch; 0 if the cluster is older than this record
/// @param origins the timelines that this one descends from, its parent first
/// @param epochs the newest ones, oldest first
/// @param recorded the index of the last entry that has changed this record
/// @param recovered null for a founded cluster, and if Sampo 0.4 has written the record
public record Lineage(
    long timeline,
    long bornMillis,
    List<Origin> origins,
    List<Epoch> epochs,
    long recorded,
    @Nullable Recovered recovered) {

  /// The lineage of a store that has none yet.
  public static final Lineage NONE = new Lineage(0, 0, List.of(), List.of(), 0);

  /// The last index of the epoch that has not ended.
  private static final long OPEN = Long.MAX_VALUE;

  /// Stands for [#bornMillis] from the founding until the first epoch.
  private static final long FOUNDING = -1;

  /// The first entry that a restored store applies.
  private static final long FIRST_AFTER_RESTORE = 2;

  private static final int MAX_EPOCHS = 2048;
  private static final int MAX_ORIGINS = 32;
  private static final int FORMAT = 1;

  /// Consecutive entries of one term.
  ///
  /// @param revision the store revision before its first entry
  /// @param millis the time of that entry since the epoch; 0 if unknown
  public record Epoch(long id, long term, long lastIndex, long revision, long millis) {}

  /// The state that a timeline was restored or forced from. Each id is 0 if unknown.
  ///
  /// @param epoch the newest epoch that the source had
  public record Origin(long clusterId, long timeline, long epoch, long revision) {}

  /// A lineage that records no recovery.
  public Lineage(
      long timeline, long bornMillis, List<Origin> origins, List<Epoch> epochs, long recorded) {
    this(timeline, bornMillis, origins, epochs, recorded, null);
  }

  /// This lineage with another record of its recovery.
  public Lineage with(@Nullable Recovered recovery) {
    return new Lineage(timeline, bornMillis, origins, epochs, recorded, recovery);
  }

  /// The lineage after an entry; this object if it does not change. An epoch begins with the first
  /// proposal of a term, and with each publication of a member: a member that was upgraded within a
  /// term publishes itself to share an epoch with the others.
  ///
  /// @param proposal the default instance for an entry without one
  /// @param revision the store revision before the entry
  public Lineage after(long index, long term, Proposal proposal, long revision) {
    // After a crash, entries can be applied again.
    if (index <= recorded) {
      return this;
    }
    if (proposal.getMemberChange().getKind() == MemberChange.Kind.FORCE) {
      // Before the first epoch of a restored or forced store, its parent is still the same.
      var parents = epochs.isEmpty() && !origins.isEmpty() ? origins : child(0, revision).origins;
      return new Lineage(0, FOUNDING, parents, List.of(), index);
    }
    Epoch open = open();
    if (open != null && open.term == term && !proposal.hasPublishMember()) {
      return this;
    }
    long born = recorded == 0 && index <= FIRST_AFTER_RESTORE ? FOUNDING : bornMillis;
    var ended = new Lineage(timeline, born, origins, upTo(index - 1).epochs, index, recovered);
    // Only the random number of the proposer, or the leader's time, makes an id unique.
    if (proposal.getProposerLife() != 0 || (timeline != 0 && proposal.getAppendTime() != 0)) {
      long id = idOf(index, term, proposal);
      return ended.plus(new Epoch(id, term, OPEN, revision, proposal.getAppendTime()));
    }
    return open == null && born == bornMillis ? this : ended;
  }

  private static long idOf(long index, long term, Proposal proposal) {
    var hash = Hashing.sha256().newHasher().putLong(index).putLong(term).putLong(proposal.getId());
    return hash.putLong(proposal.getProposerLife())
            .putLong(proposal.getAppendTime())
            .hash()
            .asLong()
        | 1;
  }

  private Lineage plus(Epoch epoch) {
    var kept = epochs.stream().skip(Math.max(0, epochs.size() + 1 - MAX_EPOCHS));
    return new Lineage(
        timeline == 0 ? epoch.id : timeline,
        bornMillis == FOUNDING ? epoch.millis : bornMillis,
        origins,
        Stream.concat(kept, Stream.of(epoch)).toList(),
        recorded,
        recovered);
  }

  /// The lineage with which a store begins that is restored from this one.
  public Lineage child(long clusterId, long revision) {
    long epoch = epochs.isEmpty() ? 0 : epochs.getLast().id;
    var parent = Stream.of(new Origin(clusterId, timeline, epoch, revision));
    var all = new ArrayList<>(Stream.concat(parent, origins.stream()).toList());
    if (all.size() > MAX_ORIGINS) {
      // The first ancestor stays, because it may be an `--initial-snapshot` that is still set.
      all.remove(all.size() - 2);
    }
    return new Lineage(0, 0, List.copyOf(all), List.of(), 0);
  }

  /// This lineage without the entries after an index.
  public Lineage upTo(long index) {
    var ended =
        epochs.stream()
            .map(e -> new Epoch(e.id, e.term, Math.min(e.lastIndex, index), e.revision, e.millis));
    return new Lineage(timeline, bornMillis, origins, ended.toList(), recorded, recovered);
  }

  /// The epoch of the last applied entry; null from an election until the next proposal.
  public @Nullable Epoch open() {
    return epochs.isEmpty() || epochs.getLast().lastIndex != OPEN ? null : epochs.getLast();
  }

  /// The position of an epoch in [#epochs]; -1 if it is not there.
  public int indexOf(long epoch) {
    int position = epochs.size() - 1;
    while (position >= 0 && epochs.get(position).id != epoch) {
      position--;
    }
    return position;
  }

  /// Whether the log has the entry that another log had at an index, within or before an epoch.
  public boolean contains(long epoch, long index) {
    int position = indexOf(epoch);
    return position >= 0 && index <= epochs.get(position).lastIndex;
  }

  /// Whether the store had the keys of an origin. Before the oldest epoch, the timeline decides.
  public boolean contains(Origin origin) {
    int position = indexOf(origin.epoch);
    if (position < 0) {
      return hasDroppedEpochs()
          && origin.timeline == timeline
          && origin.revision <= epochs.get(epochs.size() - MAX_EPOCHS).revision;
    }
    return position == epochs.size() - 1 || origin.revision <= epochs.get(position + 1).revision;
  }

  /// Whether the log has had more epochs than a store keeps.
  public boolean hasDroppedEpochs() {
    return epochs.size() >= MAX_EPOCHS && epochs.get(epochs.size() - MAX_EPOCHS).id != timeline;
  }

  /// Whether it has all epochs of its timeline, so that any other one is foreign.
  public boolean isComplete() {
    return bornMillis > 0 && epochs.getFirst().id == timeline && !hasDroppedEpochs();
  }

  /// The bytes in a store and in backups. They are in no hash. All numbers are varints, and Sampo
  /// 0.4 ignores and drops the last line.
  ///
  /// ```
  /// format (always 1), timeline, its time, the last index that changed the record,
  ///     the number of origins, the number of epochs
  /// for each origin     cluster, timeline, epoch, revision
  /// for each epoch      id, term, last index, first revision, time
  /// after a recovery    the code of its kind, the revision and the time of its state
  /// ```
  public ByteString toBytes() {
    var bytes = ByteString.newOutput();
    var out = CodedOutputStream.newInstance(bytes);
    try {
      write(out, FORMAT, timeline, bornMillis, recorded, origins.size(), epochs.size());
      for (Origin each : origins) {
        write(out, each.clusterId, each.timeline, each.epoch, each.revision);
      }
      for (Epoch each : epochs) {
        write(out, each.id, each.term, each.lastIndex, each.revision, each.millis);
      }
      if (recovered != null) {
        write(out, recovered.kind().code, recovered.revision(), recovered.stateMillis());
      }
      out.flush();
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
    return bytes.toByteString();
  }

  private static void write(CodedOutputStream out, long... numbers) throws IOException {
    for (long number : numbers) {
      out.writeUInt64NoTag(number);
    }
  }

  /// @param bytes empty for [#NONE]
  /// @throws IOException if they are not those of [#toBytes]
  public static Lineage of(ByteString bytes) throws IOException {
    if (bytes.isEmpty()) {
      return NONE;
    }
    CodedInputStream in = bytes.substring(0, TermMarks.startIn(bytes)).newCodedInput();
    long[] head = read(in, 6);
    var origins = new ArrayList<Origin>();
    var epochs = new ArrayList<Epoch>();
    while (origins.size() < head[4]) {
      long[] n = read(in, 4);
      origins.add(new Origin(n[0], n[1], n[2], n[3]));
    }
    while (epochs.size() < head[5]) {
      long[] n = read(in, 5);
      epochs.add(new Epoch(n[0], n[1], n[2], n[3], n[4]));
    }
    if (head[0] != FORMAT || (head[2] > 0 && epochs.isEmpty())) {
      throw new IOException("the lineage has an unknown format");
    }
    long[] tail = in.isAtEnd() ? new long[3] : read(in, 3);
    var recovered = Recovered.Kind.of(tail[0]).map(kind -> new Recovered(kind, tail[1], tail[2]));
    return new Lineage(
        head[1],
        head[2],
        List.copyOf(origins),
        List.copyOf(epochs),
        head[3],
        recovered.orElse(null));
  }

  private static long[] read(CodedInputStream in, int count) throws IOException {
    var numbers = new long[count];
    for (int i = 0; i < count; i++) {
      numbers[i] = in.readUInt64();
    }
    return numbers;
  }
}
