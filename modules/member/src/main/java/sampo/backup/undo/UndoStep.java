package sampo.backup.undo;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import sampo.etcd.mvccpb.KeyValue;

/// The action for one key.
///
/// @param past null if the key did not exist
/// @param current the key when the plan was made; null if it did not exist. The key is written only
///   while it still has this mod revision
public record UndoStep(
    Action action, ByteString key, @Nullable KeyValue past, @Nullable KeyValue current) {

  UndoStep as(Action outcome) {
    return new UndoStep(outcome, key, past, current);
  }

  /// The lease that the key had, or else the one that it has; 0 for none.
  public long lease() {
    return past != null ? past.getLease() : current != null ? current.getLease() : 0;
  }

  /// Whether a state of the key is the past one, in value and lease.
  ///
  /// @param state null if the key does not exist
  boolean isMetBy(@Nullable KeyValue state) {
    if (past == null || state == null) {
      return past == null && state == null;
    }
    return state.getLease() == past.getLease() && state.getValue().equals(past.getValue());
  }
}
