package sampo.fairness;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static sampo.fairness.FairQueue.NO_TIMEOUT;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sampo.fairness.FairQueue.Waiting;

/// The scheduler in virtual time, with workloads that are generated from seeds.
final class FairQueueTest {

  private static final int MAX_COST = 1000;
  private static final Flow A = new Flow("a", 1);
  private static final Flow B = new Flow("b", 2);

  private final List<Integer> expired = new ArrayList<>();
  private final FairQueue<Integer> queue = new FairQueue<>(expired::add);
  private int next;

  static IntStream seeds() {
    return IntStream.range(0, 25);
  }

  private Waiting<Integer> add(Flow flow, Priority priority, long cost) {
    return queue.add(next++, flow, priority, cost, 0, NO_TIMEOUT);
  }

  private Waiting<Integer> poll() {
    return requireNonNull(queue.poll(0));
  }

  /// Each flow has its own size of requests and its own number of them in flight.
  @ParameterizedTest
  @MethodSource("seeds")
  void usersGetEqualSharesAndSoDoTheirConnections(int seed) {
    var random = new Random(seed);
    var sizes = new HashMap<Flow, Integer>();
    for (int user = random.nextInt(2, 6); user > 0; user--) {
      for (int connection = random.nextInt(1, 8); connection > 0; connection--) {
        var flow = new Flow("u" + user, connection);
        sizes.put(flow, random.nextInt(1, MAX_COST));
        IntStream.range(0, random.nextInt(2, 50)).forEach(_ -> add(flow, Priority.SMALL, 1));
      }
    }
    var byUser = new HashMap<String, Long>();
    var byFlow = new HashMap<String, Map<Flow, Long>>();
    for (int i = 0; i < 5000; i++) {
      var served = poll();
      var flow = served.flow();
      byUser.merge(flow.user(), served.cost(), Long::sum);
      byFlow
          .computeIfAbsent(flow.user(), _ -> new HashMap<>())
          .merge(flow, served.cost(), Long::sum);
      add(flow, Priority.SMALL, 1 + random.nextInt(requireNonNull(sizes.get(flow))));
    }
    assertThat(spread(byUser)).isLessThanOrEqualTo(MAX_COST);
    assertThat(byFlow.values().stream().mapToInt(Map::size).sum()).isEqualTo(sizes.size());
    byFlow.values().forEach(flows -> assertThat(spread(flows)).isLessThanOrEqualTo(MAX_COST));
  }

  private static long spread(Map<?, Long> served) {
    var all = served.values().stream().mapToLong(cost -> cost).summaryStatistics();
    return all.getMax() - all.getMin();
  }

  /// The queue is never empty, and most requests come on new connections or in urgent classes.
  @ParameterizedTest
  @MethodSource("seeds")
  void nobodyStarves(int seed) {
    var random = new Random(seed);
    var victim = Priority.values()[random.nextInt(3)];
    boolean newUsers = random.nextBoolean();
    IntStream.range(0, 20).forEach(_ -> add(A, victim, MAX_COST));
    long others = 0;
    for (int left = 20; left > 0; ) {
      while (queue.size() < left + 10) {
        var priority = Priority.values()[random.nextInt(victim.ordinal() + 1)];
        add(new Flow(newUsers ? "u" + next : "a", "c" + next), priority, random.nextInt(1, 100));
      }
      var served = poll();
      left -= served.flow().equals(A) ? 1 : 0;
      others = served.flow().equals(A) ? 0 : others + served.cost();
      assertThat(others).isLessThan(100L * MAX_COST);
    }
  }

  @Test
  void aMoreUrgentClassGoesFirstAndBulkWorkKeepsAQuarter() {
    add(A, Priority.BULK, 100);
    add(A, Priority.SMALL, 10);
    add(A, Priority.CRITICAL, 10);
    assertThat(List.of(poll().item(), poll().item(), poll().item())).containsExactly(2, 1, 0);
    for (int i = 0; i < 2; i++) {
      add(A, Priority.BULK, 100);
      add(B, Priority.SMALL, 10);
    }
    long bulk = 0;
    for (long all = 0; all < 40_000; ) {
      var served = poll();
      add(served.flow(), served.priority(), served.cost());
      all += served.cost();
      bulk += served.priority() == Priority.BULK ? served.cost() : 0;
    }
    assertThat(bulk).isBetween(9_900L, 10_100L);
  }

  @Test
  void aClientWithOneRequestAtATimePaysForWhatItTurnedOutToCost() {
    IntStream.range(0, 1000).forEach(_ -> add(B, Priority.BULK, 10));
    add(A, Priority.BULK, 1);
    int turns = 0;
    while (queue.size() > 1) {
      if (poll().flow().equals(A)) {
        turns++;
        queue.charge(A, Priority.BULK, 999);
        add(A, Priority.BULK, 1);
      }
    }
    assertThat(turns).isBetween(9, 11);
  }

  /// The model is a list in the order of arrival.
  @ParameterizedTest
  @MethodSource("seeds")
  void everyItemLeavesOnceAndThoseOfAFlowAndClassInOrder(int seed) {
    var random = new Random(seed);
    var model = new ArrayList<Waiting<Integer>>();
    for (long now = Long.MAX_VALUE - 500, step = 0; step < 1500; step++, now++) {
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> checkPoll(model, now);
        case 3 -> checkRejection(model);
        case 4 -> {
          if (!model.isEmpty()) {
            var gone = model.remove(random.nextInt(model.size()));
            assertThat(List.of(queue.remove(gone), queue.remove(gone)))
                .containsExactly(true, false);
          }
        }
        default -> {
          var flow = new Flow("u" + random.nextInt(3), random.nextInt(3));
          var priority = Priority.values()[random.nextInt(3)];
          long timeout = random.nextBoolean() ? NO_TIMEOUT : random.nextInt(200);
          model.add(queue.add(next++, flow, priority, random.nextInt(MAX_COST), now, timeout));
        }
      }
      assertThat(queue.size()).isEqualTo(model.size());
      assertThat(queue.backlog(now).delays().stream().mapToLong(Backlog.Delay::cost).sum())
          .isEqualTo(model.stream().mapToLong(Waiting::cost).sum());
    }
  }

  private void checkPoll(List<Waiting<Integer>> model, long now) {
    var peeked = queue.peek(now);
    var served = queue.poll(now);
    assertThat(served).isSameAs(peeked);
    for (int item : expired) {
      assertThat(model.removeIf(one -> one.item() == item && now - one.since() >= one.timeout()))
          .isTrue();
    }
    expired.clear();
    assertThat(served == null).isEqualTo(model.isEmpty());
    if (served != null) {
      assertThat(now - served.since()).isLessThan(served.timeout());
      assertThat(alike(model, served).getFirst()).isSameAs(served);
      model.remove(served);
    }
  }

  private void checkRejection(List<Waiting<Integer>> model) {
    var rejected = queue.rejectHeaviest();
    assertThat(rejected == null).isEqualTo(model.isEmpty());
    if (rejected != null) {
      var users = new HashMap<List<?>, Long>();
      model.forEach(
          one -> users.merge(List.of(one.flow().user(), one.priority()), one.cost(), Long::sum));
      long own = requireNonNull(users.get(List.of(rejected.flow().user(), rejected.priority())));
      assertThat(users.values()).allMatch(cost -> cost <= own);
      assertThat(alike(model, rejected).getLast()).isSameAs(rejected);
      model.remove(rejected);
    }
  }

  private static List<Waiting<Integer>> alike(List<Waiting<Integer>> model, Waiting<Integer> to) {
    return model.stream()
        .filter(one -> one.flow().equals(to.flow()) && one.priority() == to.priority())
        .toList();
  }

  @Test
  void theBacklogTellsWhoWaitsAndForHowLong() {
    queue.add(0, A, Priority.SMALL, 5, 10, NO_TIMEOUT);
    queue.add(1, A, Priority.BULK, 7, 30, NO_TIMEOUT);
    queue.add(2, B, Priority.BULK, 8, 20, NO_TIMEOUT);
    queue.add(3, B, Priority.BULK, 9, 40, NO_TIMEOUT);
    queue.add(4, B, Priority.CRITICAL, 9, 40, 5);
    queue.poll(50);
    assertThat(expired).containsExactly(4);
    var delays =
        List.of(
            new Backlog.Delay(B, Priority.BULK, 2, 17, 80),
            new Backlog.Delay(A, Priority.BULK, 1, 7, 70));
    assertThat(queue.backlog(100)).isEqualTo(new Backlog(delays, 1, 40, 1));
  }
}
