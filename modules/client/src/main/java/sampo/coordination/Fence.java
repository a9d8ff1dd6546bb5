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
/// A token is a revision of the cluster, so tokens keep growing across a restore only if that
/// raises the revision. If one backup is restored a second time, give `--min-revision`, or tokens
/// repeat. After a restore, `ifHeld` fails if the owner's key is not in the backup. Otherwise it
/// succeeds until the lease is gone, even if the owner has been told of its loss.
///
/// A new cluster counts its revisions from 1. If the owners cannot all stop for a move to one, let
/// the resource store the id of the cluster beside the token, and accept only the new id after the
/// move.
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
