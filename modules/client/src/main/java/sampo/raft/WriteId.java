package sampo.raft;

import java.util.List;

/// The number of a write that its client may send again. Of all entries with the same writer and
/// sequence, only the first takes effect (Raft thesis §6.3).
///
/// @param writer the id of the client
/// @param sequence the number of the write among those of this client, from 1
/// @param lowestAwaited the lowest number for which the client still waits. It never sends a lower
///   one again
/// @param givenUp the higher numbers that the client never sends again, although it does not know
///   whether they have taken effect
public record WriteId(long writer, long sequence, long lowestAwaited, List<Long> givenUp) {

  public WriteId {
    givenUp = List.copyOf(givenUp);
  }
}
