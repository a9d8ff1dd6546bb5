package sampo.backup.past;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.RevisionFinder;
import sampo.history.TimeMark;
import sampo.history.Times;
import sampo.history.wire.FindRevisionRequest;
import sampo.history.wire.FindRevisionResponse;
import sampo.history.wire.TimeMarksRequest;

/// The history that the store of a cluster has when a command or a request begins. etcd and older
/// releases of Sampo have revisions, but no times.
public final class StoreHistory {

  private final HistoryRequests keyspace;
  private final KeyRange range;
  private final RangeRequest probe;
  private final ResponseHeader header;

  /// Null if the member does not know times.
  private final @Nullable FindRevisionResponse facts;

  /// Fails if the user may not read `range`.
  public StoreHistory(HistoryRequests keyspace, KeyRange range) {
    this.keyspace = keyspace;
    this.range = range;
    this.probe = RangeRequest.newBuilder().setKey(range.toSpan().from()).setCountOnly(true).build();
    this.header =
        keyspace.range(probe.toBuilder().setRangeEnd(range.rangeEnd()).build()).getHeader();
    this.facts = keyspace.findRevision(FindRevisionRequest.getDefaultInstance());
  }

  public HistoryRequests keyspace() {
    return keyspace;
  }

  /// The keys of the command.
  public KeyRange range() {
    return range;
  }

  public ResponseHeader header() {
    return header;
  }

  public boolean hasTimes() {
    return facts != null;
  }

  /// The time by the member's clock, if it tells.
  public Instant now() {
    return facts == null ? Instant.now() : Instant.ofEpochMilli(facts.getNowMillis());
  }

  /// The member's `--backup-dir`; empty if it has none or does not tell.
  public String backupLocation() {
    return facts == null ? "" : facts.getBackupLocation();
  }

  /// The encoded [sampo.lineage.Lineage] of the store; empty if the member does not tell.
  ByteString lineage() {
    return facts == null ? ByteString.EMPTY : facts.getLineage();
  }

  /// The revision at a moment, which may be compacted.
  ///
  /// @throws HistoryException if it cannot be determined
  public RevisionFinder.Found find(Moment moment) {
    var request = FindRevisionRequest.newBuilder();
    return switch (moment) {
      case Moment.Revision(long revision) when revision > header.getRevision() ->
          throw HistoryException.futureRevision(revision, header.getRevision());
      case Moment.Revision(long revision) -> new RevisionFinder.Found(revision, "");
      case Moment.At(var time) -> find(request.setTimeMillis(time.toEpochMilli()));
      case Moment.Ago(var age) -> find(request.setAgeMillis(age.toMillis()));
    };
  }

  private RevisionFinder.Found find(FindRevisionRequest.Builder request) {
    var found = facts == null ? null : keyspace.findRevision(request.build());
    if (found == null) {
      throw HistoryException.tooOld(
          "this member does not record the times of revisions, as etcd and Sampo up to 0.2 do not."
              + " Give a revision, which \"sampo history\" lists");
    }
    if (found.getRevision() == 0) {
      throw found.getTooOld()
          ? HistoryException.tooOld(found.getProblem())
          : new HistoryException(found.getProblem());
    }
    return new RevisionFinder.Found(found.getRevision(), found.getWarning());
  }

  /// Whether a revision is not compacted.
  public boolean has(long revision) {
    try {
      var _ = keyspace.range(probe.toBuilder().setRevision(revision).build());
      return true;
    } catch (EtcdException rejected) {
      if (rejected.error() != EtcdError.COMPACTED) {
        throw rejected;
      }
      return false;
    }
  }

  /// The oldest revision that can be read. etcd does not tell it, so it is found by bisection.
  public long oldestRevision() {
    if (facts != null) {
      return facts.getOldestRevision();
    }
    long low = 1;
    long high = header.getRevision();
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (has(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /// The next marks that end at a revision or later.
  public List<TimeMark> marks(long from, int limit) {
    if (facts == null) {
      return List.of();
    }
    var request = TimeMarksRequest.newBuilder().setRevision(from).setLimit(limit).build();
    return keyspace.timeMarks(request).getMarksList().stream()
        .map(bytes -> TimeMark.of(bytes.toByteArray()))
        .toList();
  }

  /// A revision for messages, with the time at which it was written if that is known.
  public String describe(long revision) {
    Optional<TimeMark> mark =
        marks(revision, 1).stream().filter(each -> each.contains(revision)).findAny();
    return "revision "
        + revision
        + mark.map(each -> " (written " + Times.format(each.time()) + ")").orElse("");
  }

  /// How far back the store goes, for messages.
  public String reach() {
    return "history begins with " + describe(oldestRevision());
  }
}
