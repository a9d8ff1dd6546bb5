package sampo.tools.verify.permissions;

/// The decision of a member to create a watcher for a user or to send it an event, or to deny or
/// cancel the watcher because of missing permissions.
///
/// @param since the decision considers all permission changes that were acknowledged before this
///   time; in nanoseconds on the common clock of all clients
/// @param received when the response arrived
/// @param isCreated whether the user was given a watcher or an event
public record WatchDecision(
    String user, String endpoint, long since, long received, KeySpan keys, boolean isCreated) {}
