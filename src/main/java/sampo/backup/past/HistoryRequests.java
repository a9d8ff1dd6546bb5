package sampo.backup.past;

import org.jspecify.annotations.Nullable;
import sampo.backup.history.wire.FindRevisionRequest;
import sampo.backup.history.wire.FindRevisionResponse;
import sampo.backup.history.wire.TimeMarksRequest;
import sampo.backup.history.wire.TimeMarksResponse;
import sampo.backup.undo.Keyspace;

/// A [Keyspace] with the requests of `history.proto`.
public interface HistoryRequests extends Keyspace {

  /// Null if the member lacks the service, as etcd and Sampo up to 0.2.0 do.
  @Nullable FindRevisionResponse findRevision(FindRevisionRequest request);

  TimeMarksResponse timeMarks(TimeMarksRequest request);
}
