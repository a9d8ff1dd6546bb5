package sampo.coordination;

import com.google.protobuf.ByteString;

/// The proof of one ownership of a lock or a leadership. An owner can be suspended between a check
/// and its write, so only the resource that it writes to can reject a former owner.
///
/// - In the cluster, a transaction with `ifHeld(fence)` has an effect only while the owner's key
///   exists.
/// - Any other resource gets the token with each write, and rejects one that is lower than the
///   highest that it has seen.
///
/// @param key the key of the owner
/// @param token the revision at which that key was created. Each owner has a higher one than all
///   owners before it.
public record Fence(ByteString key, long token) {

  @Override
  public String toString() {
    return "Fence[key=%s, token=%d]".formatted(key.toStringUtf8(), token);
  }
}
