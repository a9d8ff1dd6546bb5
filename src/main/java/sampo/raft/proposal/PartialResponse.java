package sampo.raft.proposal;

import com.google.protobuf.Message;

/// The response to a write that has taken effect, but whose large ranges are not read yet, so that
/// the applier need not wait for them.
public interface PartialResponse {

  /// Reads the ranges on this thread, and returns the whole response.
  Message readNow();
}
