package sampo.fairness;

import static java.util.Comparator.comparingLong;
import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Work that waits for a saturated resource, in the order in which it gets its turn.
///
/// 1. A more urgent [Priority] goes first, but a class that waits gets at least one part of the
///    cost for every [#PRECEDENCE] parts of the more urgent classes. So nobody starves.
/// 2. Within a class, users get equal shares of the cost, and so do the connections of a user.
/// 3. The items of one flow in one class keep their order.
///
/// The queue has no rates and no capacity: its owner decides when to [#poll], and when to
/// [#rejectHeaviest]. Costs are in any one unit, usually bytes plus a constant for each key or
/// request. Times are nanoseconds of any one clock. Not thread-safe.
public final class FairQueue<T> {

  /// The cost that more urgent classes are served for each unit of a class that waits.
  public static final int PRECEDENCE = 3;

  /// The timeout of an item that never expires.
  public static final long NO_TIMEOUT = Long.MAX_VALUE;

  /// An item in the queue.
  ///
  /// @param since when it was added
  /// @param timeout the nanoseconds after `since` at which it expires
  public record Waiting<T>(
      T item, Flow flow, Priority priority, long cost, long since, long timeout) {

    private boolean isExpired(long now) {
      return now - since >= timeout;
    }
  }

  /// The items of one flow in one class.
  private final class Connection implements Shares.Work {
    final ArrayDeque<Waiting<T>> items = new ArrayDeque<>(4);
    long cost;

    @Override
    public long cost() {
      return cost;
    }
  }

  private final class User implements Shares.Work {
    final Shares<Flow, Connection> connections = new Shares<>(Connection::new);
    long cost;

    @Override
    public long cost() {
      return cost;
    }
  }

  /// The items of one class.
  private final class Level {
    final Shares<String, User> users = new Shares<>(User::new);
    int size;
    int flows;

    /// The cost of more urgent work that has overtaken this class, less what it got in return.
    long overtaken;

    Waiting<T> first() {
      return requireNonNull(requireNonNull(users.next()).connections.next()).items.getFirst();
    }
  }

  private final List<Level> levels = Stream.of(Priority.values()).map(_ -> new Level()).toList();
  private final Consumer<T> onExpired;
  private int size;
  private long served;
  private long waitedNanos;
  private long dropped;

  /// @param onExpired gets each item whose timeout has passed, after it has left the queue
  public FairQueue(Consumer<T> onExpired) {
    this.onExpired = onExpired;
  }

  /// Adds an item.
  ///
  /// @param cost its cost, or an estimate that [#charge] corrects; counted as at least 1
  /// @param timeout the nanoseconds after which it is dropped, or [#NO_TIMEOUT]
  public Waiting<T> add(T item, Flow flow, Priority priority, long cost, long now, long timeout) {
    var waiting = new Waiting<>(item, flow, priority, Math.max(1, cost), now, timeout);
    count(waiting, 1).items.addLast(waiting);
    return waiting;
  }

  /// The item that [#poll] would return; null if there is none. Drops expired items before it.
  public @Nullable Waiting<T> peek(long now) {
    while (size > 0) {
      var next = next();
      if (!next.isExpired(now)) {
        return next;
      }
      count(next, -1).items.removeFirst();
      dropped++;
      onExpired.accept(next.item());
    }
    return null;
  }

  private Waiting<T> next() {
    Waiting<T> next = null;
    for (var level : levels) {
      if (level.size > 0) {
        var first = level.first();
        if (next == null || level.overtaken / PRECEDENCE >= first.cost()) {
          next = first;
        }
      }
    }
    return requireNonNull(next);
  }

  /// Removes the item whose turn it is, and charges its flow; null if there is none.
  public @Nullable Waiting<T> poll(long now) {
    var next = peek(now);
    if (next != null) {
      count(next, -1).items.removeFirst();
      served++;
      waitedNanos += now - next.since();
      charge(next.flow(), next.priority(), next.cost());
    }
    return next;
  }

  /// Charges a flow for cost that turned out after its turn. Free while nothing waits.
  public void charge(Flow flow, Priority priority, long cost) {
    var own = levels.get(priority.ordinal());
    if (own.size == 0) {
      own.users.clear();
      own.overtaken = 0;
    } else {
      own.users.of(flow.user()).connections.charge(flow, cost);
      own.users.charge(flow.user(), cost);
      // Service that overtook nobody is not a debt to the more urgent classes.
      own.overtaken = Math.max(0, own.overtaken - PRECEDENCE * cost);
    }
    for (int i = priority.ordinal() + 1; i < levels.size(); i++) {
      var lower = levels.get(i);
      lower.overtaken = lower.size == 0 ? 0 : lower.overtaken + cost;
    }
  }

  /// Removes the newest item of the flow with the most waiting cost, of the user with the most;
  /// null if nothing waits. Takes time in proportion to the number of flows.
  public @Nullable Waiting<T> rejectHeaviest() {
    User heaviest = null;
    for (var level : levels) {
      var user = level.users.heaviest();
      if (user != null && (heaviest == null || user.cost >= heaviest.cost)) {
        heaviest = user;
      }
    }
    if (heaviest == null) {
      return null;
    }
    var newest = requireNonNull(heaviest.connections.heaviest()).items.getLast();
    count(newest, -1).items.removeLast();
    dropped++;
    return newest;
  }

  /// Removes an item whose client no longer waits.
  ///
  /// @return false if it has left the queue already
  @SuppressWarnings("ReferenceEquality") // equal items may wait twice
  public boolean remove(Waiting<T> waiting) {
    var connection = find(waiting.flow(), waiting.priority());
    if (connection == null) {
      return false;
    }
    for (var each = connection.items.iterator(); each.hasNext(); ) {
      if (each.next() == waiting) {
        each.remove();
        count(waiting, -1);
        return true;
      }
    }
    return false;
  }

  /// Whether a flow has items in a class.
  public boolean hasItems(Flow flow, Priority priority) {
    var connection = find(flow, priority);
    return connection != null && !connection.isEmpty();
  }

  private @Nullable Connection find(Flow flow, Priority priority) {
    var user = levels.get(priority.ordinal()).users.find(flow.user());
    return user == null ? null : user.connections.find(flow);
  }

  /// Tells who waits, and for how long.
  public Backlog backlog(long now) {
    var delays = new ArrayList<Backlog.Delay>();
    for (var each : connections()) {
      var first = each.items.peekFirst();
      if (first != null) {
        delays.add(
            new Backlog.Delay(
                first.flow(), first.priority(), each.items.size(), each.cost, now - first.since()));
      }
    }
    delays.sort(comparingLong(Backlog.Delay::nanos).reversed());
    return new Backlog(List.copyOf(delays), served, waitedNanos, dropped);
  }

  public boolean isEmpty() {
    return size == 0;
  }

  /// The number of waiting items.
  public int size() {
    return size;
  }

  /// The number of flows that have items in a class.
  public int flows(Priority priority) {
    return levels.get(priority.ordinal()).flows;
  }

  private List<Connection> connections() {
    if (size == 0) {
      return List.of();
    }
    return levels.stream()
        .flatMap(level -> level.users.all().stream())
        .flatMap(user -> user.connections.all().stream())
        .toList();
  }

  /// Adds an item to all sums (1) or subtracts it (-1), and returns the items of its flow.
  private Connection count(Waiting<T> waiting, int sign) {
    var level = levels.get(waiting.priority().ordinal());
    var user = level.users.of(waiting.flow().user());
    var connection = user.connections.of(waiting.flow());
    size += sign;
    level.size += sign;
    user.cost += sign * waiting.cost();
    level.flows += connection.isEmpty() ? 1 : 0;
    connection.cost += sign * waiting.cost();
    level.flows -= connection.isEmpty() ? 1 : 0;
    return connection;
  }
}
