package sampo.service;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.history.ClockReading;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.WallClock;
import sampo.history.wire.FindRevisionRequest;
import sampo.history.wire.FindRevisionResponse;
import sampo.history.wire.SaveBackupRequest;
import sampo.history.wire.SaveBackupResponse;
import sampo.history.wire.TimeMarksRequest;
import sampo.history.wire.TimeMarksResponse;
import sampo.raft.proposal.DeferredRead;
import sampo.service.request.Caller;
import sampo.service.request.Headers;
import sampo.service.request.MemberContext;
import sampo.service.request.RaftRequests;
import sampo.state.auth.AccessCheck;

/// The times of revisions (`history.proto`). The reads are linearizable: a member that lags would
/// take its own revision for that of a later time.
///
/// Any user can follow the revision by polling, so any user may read its times. The names of
/// writers and the location of backups are for the role root only.
public final class History {

  private static final int MAX_MARKS = 1000;

  private final MemberContext member;
  private final RaftRequests raftRequests;
  private final String backupLocation;
  private final Headers headers;
  private volatile LongFunction<SaveBackupResponse> backups =
      _ -> SaveBackupResponse.getDefaultInstance();

  /// @param backupLocation empty if this member saves no backups
  public History(MemberContext member, RaftRequests raftRequests, String backupLocation) {
    this.member = member;
    this.raftRequests = raftRequests;
    this.backupLocation = backupLocation;
    this.headers = new Headers(member);
  }

  public CompletableFuture<FindRevisionResponse> findRevision(
      FindRevisionRequest request, Caller caller) {
    return read(caller, () -> find(moment(request), isRoot(caller)));
  }

  private static @Nullable Moment moment(FindRevisionRequest request) {
    return switch (request.getMomentCase()) {
      case TIME_MILLIS -> new Moment.At(Instant.ofEpochMilli(request.getTimeMillis()));
      case AGE_MILLIS -> new Moment.Ago(Duration.ofMillis(Math.max(0, request.getAgeMillis())));
      case MOMENT_NOT_SET -> null;
    };
  }

  private FindRevisionResponse find(@Nullable Moment moment, boolean isRoot) {
    var view = member.views().get();
    ClockReading now = WallClock.SYSTEM.read();
    var response =
        FindRevisionResponse.newBuilder()
            .setNowMillis(now.millis())
            .setOldestRevision(Math.max(1, view.compactRevision()))
            .setLineage(view.lineage().toBytes())
            .setBackupLocation(isRoot ? backupLocation : "");
    try {
      if (moment != null) {
        var found = view.times().find(moment, now);
        response.setRevision(found.revision()).setWarning(found.warning());
      }
    } catch (HistoryException unknown) {
      response.setProblem(String.valueOf(unknown.getMessage())).setTooOld(unknown.isTooOld());
    }
    return response.setHeader(headers.now()).build();
  }

  public CompletableFuture<TimeMarksResponse> timeMarks(TimeMarksRequest request, Caller caller) {
    return read(
        caller,
        () -> {
          boolean isRoot = isRoot(caller);
          var response = TimeMarksResponse.newBuilder().setHeader(headers.now());
          int limit = Math.clamp(request.getLimit(), 1, MAX_MARKS);
          for (var mark : member.views().get().times().marks(request.getRevision(), limit)) {
            response.addMarks(ByteString.copyFrom((isRoot ? mark : mark.withoutUser()).toBytes()));
          }
          return response.build();
        });
  }

  /// @param byTicket begins a backup for the ticket 0, and otherwise tells how far that one is
  public void saveBackupsWith(LongFunction<SaveBackupResponse> byTicket) {
    backups = byTicket;
  }

  public CompletableFuture<SaveBackupResponse> saveBackup(
      SaveBackupRequest request, Caller caller) {
    return raftRequests.admit(
        caller,
        AccessCheck::requireRoot,
        _ ->
            CompletableFuture.completedFuture(
                backups.apply(request.getTicket()).toBuilder().setHeader(headers.now()).build()));
  }

  private boolean isRoot(Caller caller) {
    return member.permissions().of(caller).isUnlimited();
  }

  private <R> CompletableFuture<R> read(Caller caller, Supplier<R> read) {
    return raftRequests.read(
        new DeferredRead<>(
            () -> member.permissions().read(caller, AccessCheck::requireUser, read),
            member.bulkReadsOf(caller)));
  }
}
