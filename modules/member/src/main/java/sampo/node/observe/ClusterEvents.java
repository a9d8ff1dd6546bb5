package sampo.node.observe;

import com.google.gson.Gson;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.api.dashboard.Reports;
import sampo.components.MemberComponents;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.Member;
import sampo.monitoring.insight.Diagnosis;
import sampo.util.time.Time;

/// The changes of members and alarms that a member has seen, for the web page. As the elections,
/// they are only in memory, and the page joins those of all members.
///
/// It compares the state with that of the last [#tick], so it misses what ends before the next one.
/// Thread-safe.
public final class ClusterEvents {

  static final int KEPT = 50;

  /// The names are those by which the page chooses its words.
  enum Kind {
    ADDED,
    ADDED_LEARNER,
    PROMOTED,
    REMOVED,
    PEER_URLS,
    CLIENT_URLS,
    RAISED,
    DISARMED
  }

  /// @param time when this member saw it, in milliseconds since 1970
  /// @param member an id in hexadecimal
  /// @param name empty if the member has not started, or the event is an alarm
  /// @param detail URLs, or the name of an alarm
  /// @param after with `until`, the indexes between which it was applied. They tell the page which
  ///   events of several members are the same.
  record Event(
      long time, Kind kind, String member, String name, String detail, long after, long until) {}

  /// @param since the time from which the list is complete; null while the member is not ready
  record Report(@Nullable Long since, List<Event> events) {}

  private record State(long index, List<Member> members, List<AlarmMember> alarms) {}

  private final Supplier<List<Member>> members;
  private final Supplier<List<AlarmMember>> alarms;
  private final LongSupplier applied;
  private final Time time;
  private final Deque<Event> events = new ArrayDeque<>();
  private @Nullable State last;
  private @Nullable Long since;

  ClusterEvents(
      Supplier<List<Member>> members,
      Supplier<List<AlarmMember>> alarms,
      LongSupplier applied,
      Time time) {
    this.members = members;
    this.alarms = alarms;
    this.applied = applied;
    this.time = time;
  }

  /// Adds the report `events`.
  public static ClusterEvents of(MemberComponents parts, Supplier<List<Member>> members) {
    var state = parts.state();
    var all =
        new ClusterEvents(
            members, state.alarms()::raised, state.store()::appliedIndex, parts.time());
    parts
        .instruments()
        .reports()
        .with("events", Reports.Readers.USERS, () -> new Gson().toJsonTree(all.report()));
    return all;
  }

  /// To be called once the member is ready. Before that it applies old entries, whose changes would
  /// get the time of its startup.
  public synchronized void begin() {
    since = time.millis();
    tick();
  }

  /// To be called a few times a second.
  public synchronized void tick() {
    if (since == null) {
      return;
    }
    var before = last;
    var now = new State(applied.getAsLong(), members.get(), List.copyOf(alarms.get()));
    last = now;
    if (before == null) {
      return;
    }
    now.members.forEach(member -> compare(before, member));
    before.members.stream()
        .filter(old -> now.members.stream().noneMatch(one -> one.getID() == old.getID()))
        .forEach(old -> add(before, Kind.REMOVED, old, List.of()));
    alarms(before, Kind.RAISED, now.alarms, before.alarms);
    alarms(before, Kind.DISARMED, before.alarms, now.alarms);
  }

  private void compare(State before, Member now) {
    var old = before.members.stream().filter(one -> one.getID() == now.getID()).findFirst();
    if (old.isEmpty()) {
      add(before, now.getIsLearner() ? Kind.ADDED_LEARNER : Kind.ADDED, now, now.getPeerURLsList());
      return;
    }
    if (old.get().getIsLearner() && !now.getIsLearner()) {
      add(before, Kind.PROMOTED, now, List.of());
    }
    if (!old.get().getPeerURLsList().equals(now.getPeerURLsList())) {
      add(before, Kind.PEER_URLS, now, now.getPeerURLsList());
    }
    var urls = old.get().getClientURLsList();
    if (!urls.isEmpty() && !urls.equals(now.getClientURLsList())) {
      add(before, Kind.CLIENT_URLS, now, now.getClientURLsList());
    }
  }

  private void alarms(State before, Kind kind, List<AlarmMember> all, List<AlarmMember> except) {
    for (var alarm : all) {
      if (!except.contains(alarm)) {
        var member = Member.newBuilder().setID(alarm.getMemberID()).build();
        add(before, kind, member, List.of(Diagnosis.nameOf(alarm)));
      }
    }
  }

  private void add(State before, Kind kind, Member member, List<String> detail) {
    events.add(
        new Event(
            time.millis(),
            kind,
            Long.toHexString(member.getID()),
            member.getName(),
            String.join(", ", detail),
            before.index,
            applied.getAsLong()));
    if (events.size() > KEPT) {
      since = events.remove().time;
    }
  }

  synchronized Report report() {
    return new Report(since, List.copyOf(events));
  }
}
