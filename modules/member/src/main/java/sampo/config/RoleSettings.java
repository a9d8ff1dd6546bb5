package sampo.config;

/// When a member serves clients, and when it leads.
///
/// @param withdraws whether an impaired member sends its clients to the others, and a leader with a
///   slow disk hands over (`--withdraw-when-impaired`)
/// @param priorities the healthy voter with the highest one leads (`--leader-priority`)
/// @param servesAsLearner whether the member serves all requests while it is a learner
///   (`--serve-as-learner`)
public record RoleSettings(
    boolean withdraws, LeaderPriorities priorities, boolean servesAsLearner) {}
