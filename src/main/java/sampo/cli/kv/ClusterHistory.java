package sampo.cli.kv;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import sampo.cli.connect.Connection;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.TimeMark;
import sampo.history.Times;
import sampo.history.wire.FindRevisionRequest;
import sampo.history.wire.FindRevisionResponse;
import sampo.history.wire.HistoryGrpc;
import sampo.history.wire.TimeMarksRequest;

/// The history that the store of a cluster has when a command begins. etcd and older releases of
/// Sampo have revisions, but no times.
final class ClusterHistory {

  private final Connection cluster;
  private final ClusterKeyspace keyspace;
  private final KeyRange range;
  private final RangeRequest probe;
  private final ResponseHeader header;

  /// Null if the member does not know times.
  private final @Nullable FindRevisionResponse facts;

  /// Fails if the user may not read `range`.
  ClusterHistory(Connection cluster, KeyRange range) {
    this.cluster = cluster;
    this.keyspace = new ClusterKeyspace(cluster);
    this.range = range;
    this.probe = RangeRequest.newBuilder().setKey(range.toSpan().from()).setCountOnly(true).build();
    this.header =
        keyspace.range(probe.toBuilder().setRangeEnd(range.rangeEnd()).build()).getHeader();
    this.facts = askForFacts();
  }

  private @Nullable FindRevisionResponse askForFacts() {
    try {
      return keyspace.call(
          HistoryGrpc.getFindRevisionMethod(), FindRevisionRequest.getDefaultInstance());
    } catch (StatusRuntimeException failed) {
      if (failed.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw failed;
      }
      return null;
    }
  }

  Connection connection() {
    return cluster;
  }

  ClusterKeyspace keyspace() {
    return keyspace;
  }

  /// The keys of the command.
  KeyRange range() {
    return range;
  }

  ResponseHeader header() {
    return header;
  }

  boolean hasTimes() {
    return facts != null;
  }

  /// The time by the member's clock, if it tells.
  Instant now() {
    return facts == null ? Instant.now() : Instant.ofEpochMilli(facts.getNowMillis());
  }

  /// The member's `--backup-dir`; empty if it has none or does not tell.
  String backupLocation() {
    return facts == null ? "" : facts.getBackupLocation();
  }

  /// The revision at a moment, which may be compacted.
  ///
  /// @throws HistoryException if it cannot be determined
  long revisionAt(Moment moment) {
    var request = FindRevisionRequest.newBuilder();
    return switch (moment) {
      case Moment.Revision(long revision) when revision > header.getRevision() ->
          throw new HistoryException(
              "revision %d is in the future: the newest is %d"
                  .formatted(revision, header.getRevision()));
      case Moment.Revision(long revision) -> revision;
      case Moment.At(var time) -> find(request.setTimeMillis(time.toEpochMilli()));
      case Moment.Ago(var age) -> find(request.setAgeMillis(age.toMillis()));
    };
  }

  private long find(FindRevisionRequest.Builder request) {
    if (facts == null) {
      throw HistoryException.tooOld(
          "this member does not record the times of revisions, as etcd and Sampo up to 0.2 do not."
              + " Give a revision, which \"sampo history\" lists");
    }
    var found = keyspace.call(HistoryGrpc.getFindRevisionMethod(), request.build());
    if (found.getRevision() == 0) {
      throw found.getTooOld()
          ? HistoryException.tooOld(found.getProblem())
          : new HistoryException(found.getProblem());
    }
    return found.getRevision();
  }

  /// Whether a revision is not compacted.
  boolean has(long revision) {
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
  long oldestRevision() {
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
  List<TimeMark> marks(long from, int limit) {
    if (facts == null) {
      return List.of();
    }
    var request = TimeMarksRequest.newBuilder().setRevision(from).setLimit(limit).build();
    return keyspace.call(HistoryGrpc.getTimeMarksMethod(), request).getMarksList().stream()
        .map(bytes -> TimeMark.of(bytes.toByteArray()))
        .toList();
  }

  /// A revision for messages, with the time at which it was written if that is known.
  String describe(long revision) {
    Optional<TimeMark> mark =
        marks(revision, 1).stream().filter(each -> each.contains(revision)).findAny();
    return "revision "
        + revision
        + mark.map(each -> " (written " + Times.format(each.time()) + ")").orElse("");
  }

  /// How far back the store goes, for messages.
  String reach() {
    return "history begins with " + describe(oldestRevision());
  }
}
