package sampo.health;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import sampo.config.HttpUrl;
import sampo.etcd.etcdserverpb.Member;
import sampo.util.text.Characters;
import sampo.util.time.Time;

/// The reasons for which other members do not start, as their processes append them to the request
/// `MEMBERSHIP`. Thread-safe.
///
/// Applications can send that request too. So a note is only text for operators, is kept only for a
/// listed member, and is bounded in size and time.
public final class WaitingMembers {

  private static final int MAX_BYTES = 2048;

  /// Several rounds of a process that waits.
  private static final Duration KEPT = Duration.ofSeconds(15);

  private record Note(String reason, long nanos) {}

  private final Supplier<List<Member>> members;
  private final Time time;
  private final Map<Long, Note> notes = new ConcurrentHashMap<>();

  public WaitingMembers(Supplier<List<Member>> members, Time time) {
    this.members = members;
    this.time = time;
  }

  /// @param address that of the member's peer URL, as [HttpUrl#address]
  public static ByteString note(String address, String reason) {
    return ByteString.copyFromUtf8(address + " " + reason);
  }

  /// Takes a [#note], and ignores any other bytes.
  public void accept(ByteString note) {
    var words = note.substring(0, Math.min(note.size(), MAX_BYTES)).toStringUtf8().split(" ", 2);
    for (var member : members.get()) {
      if (words.length == 2 && HttpUrl.addresses(member.getPeerURLsList()).contains(words[0])) {
        notes.put(member.getID(), new Note(Characters.visible(words[1]), time.nanoTime()));
      }
    }
    expire();
  }

  /// The reasons by the members' ids in hexadecimal.
  ///
  /// @param runs whether a member is connected, so that it cannot be waiting
  Map<String, String> reasons(LongPredicate runs) {
    expire();
    notes.keySet().removeIf(runs::test);
    return notes.entrySet().stream()
        .collect(
            Collectors.toMap(
                each -> Long.toHexString(each.getKey()), each -> each.getValue().reason));
  }

  private void expire() {
    notes.values().removeIf(note -> time.nanoTime() - note.nanos > KEPT.toNanos());
  }
}
