package sampo.backup.past;

import org.jspecify.annotations.Nullable;
import sampo.backup.undo.Keyspace;
import sampo.history.wire.FindRevisionRequest;
import sampo.history.wire.FindRevisionResponse;
import sampo.history.wire.TimeMarksRequest;
import sampo.history.wire.TimeMarksResponse;

/// A [Keyspace] with the requests of `history.proto`.
public interface HistoryRequests extends Keyspace {

  /// Null if the member lacks the service, as etcd and Sampo up to 0.2.0 do.
  @Nullable FindRevisionResponse findRevision(FindRevisionRequest request);

  TimeMarksResponse timeMarks(TimeMarksRequest request);
}
