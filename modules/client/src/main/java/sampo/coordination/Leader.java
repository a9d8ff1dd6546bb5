package sampo.coordination;

/// The leader of an election, as any process can find it with `client.leader(name)`.
///
/// A leader that has crashed stays the leader until its session has expired.
///
/// @param value what its latch tells others, such as its address
/// @param fence differs for each leadership, also of the same candidate
public record Leader(String value, Fence fence) {}
