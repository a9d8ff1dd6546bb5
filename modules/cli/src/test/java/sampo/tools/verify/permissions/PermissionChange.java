package sampo.tools.verify.permissions;

/// A change of the permission to read some keys: it was granted to the role of a user, or revoked
/// from it. A user has one role and no other permission. One client changes that role, with one
/// request after another.
///
/// @param sent when the request was sent, in nanoseconds on the common clock of all clients
/// @param received when the response arrived; [Long#MAX_VALUE] if there was none, and then this is
///   the last change for the user
public record PermissionChange(
    String user, long sent, long received, KeySpan keys, boolean isGranted) {}
