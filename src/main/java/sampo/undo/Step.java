package sampo.undo;

import com.google.protobuf.ByteString;
import sampo.etcd.mvccpb.KeyValue;

/// The action for one key.
///
/// @param value the past value; empty if the key did not exist
/// @param lease the past lease; 0 for none
/// @param modRevision the key's mod revision when the plan was made, 0 if it did not exist. The key
///   is written only while it still has this one
public record Step(Action action, ByteString key, ByteString value, long lease, long modRevision) {

  static Step of(Action action, KeyValue past, long modRevision) {
    return new Step(action, past.getKey(), past.getValue(), past.getLease(), modRevision);
  }

  Step as(Action outcome) {
    return new Step(outcome, key, value, lease, modRevision);
  }

  /// Whether a key-value has the past value and lease.
  boolean isMetBy(KeyValue current) {
    return current.getLease() == lease && current.getValue().equals(value);
  }
}
