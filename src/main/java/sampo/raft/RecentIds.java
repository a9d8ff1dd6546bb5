package sampo.raft;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// The ids of the messages received last, so that a message that arrives twice is handled once.
///
/// The ids of a process count upwards from a random number. So an id a little below one that was
/// forgotten is as old as that one, and is taken for a copy too.
public final class RecentIds {

  /// The number of ids to keep: more than the number of messages that can be in flight.
  private static final int LIMIT = 4096;

  /// More than the messages of a process that a late one can fall behind, and too few to reach the
  /// ids of another process.
  private static final long SAME_PROCESS = 1L << 36;

  private record Id(MemberId from, long id) {}

  /// The greatest forgotten id of each member's last process.
  private final Map<MemberId, Long> forgotten = new HashMap<>();

  private final Set<Id> ids =
      Collections.newSetFromMap(
          new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Id, Boolean> eldest) {
              if (size() > LIMIT && !isOld(eldest.getKey())) {
                forgotten.put(eldest.getKey().from, eldest.getKey().id);
              }
              return size() > LIMIT;
            }
          });

  /// Adds an id.
  ///
  /// @return whether it cannot have been there before
  public boolean isFirst(MemberId from, long id) {
    var added = new Id(from, id);
    return !isOld(added) && ids.add(added);
  }

  private boolean isOld(Id id) {
    Long last = forgotten.get(id.from);
    return last != null && Long.compareUnsigned(last - id.id, SAME_PROCESS) < 0;
  }
}
