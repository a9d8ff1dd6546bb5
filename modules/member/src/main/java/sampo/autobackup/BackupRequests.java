package sampo.autobackup;

import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import sampo.history.wire.SaveBackupResponse;

/// The backups that operators ask for. A request gets a ticket, and is served by the first backup
/// that begins after it, so that this has all writes from before the request. Thread-safe.
final class BackupRequests {

  /// Random, so that a ticket of an earlier process is not taken for one of this.
  private final long first = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE / 2);

  private long issued = first;
  private long begun = first;
  private long served = first;
  private double progress;
  private @Nullable SaveBackupResponse outcome;

  /// @param ticket 0 for a new request
  synchronized SaveBackupResponse ask(long ticket) {
    long own = ticket == 0 ? ++issued : ticket;
    var response = SaveBackupResponse.newBuilder().setTicket(own);
    if (!hasIssued(own)) {
      return response.setFailure("the member has restarted").build();
    }
    if (own <= served && outcome != null) {
      return response.mergeFrom(outcome).build();
    }
    return response.setProgress(own <= begun ? progress : 0).build();
  }

  synchronized boolean hasIssued(long ticket) {
    return first < ticket && ticket <= issued;
  }

  synchronized boolean isAwaited() {
    return issued > served;
  }

  synchronized void begin() {
    begun = issued;
    progress = 0;
  }

  synchronized void progress(double fraction) {
    progress = fraction;
  }

  /// Ends the backup of the last [#begin].
  synchronized void end(SaveBackupResponse.Builder result) {
    served = begun;
    outcome = result.build();
  }
}
