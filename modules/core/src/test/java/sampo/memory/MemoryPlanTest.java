package sampo.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.fixture.CoreConf;
import sampo.fixture.ManualTime;

/// The parts of the memory fit into the heap, and are those that the documentation lists.
final class MemoryPlanTest {

  private static final Config CONFIG = CoreConf.load();
  private static final int LARGEST = 2 << 20;

  /// With a key of 50 bytes.
  private static final int WATCHER_BYTES = 450;

  private static MemoryPlan plan(int mebibytes) {
    long heap = (long) mebibytes << 20;
    return MemoryPlan.of(CONFIG, heap, heap);
  }

  /// With the direct memory that `ops/sampo` allows.
  private static MemoryPlan launched(int mebibytes) {
    long heap = (long) mebibytes << 20;
    return MemoryPlan.of(CONFIG, heap, Math.max(256 << 20, heap / 2));
  }

  /// The clients with a TLS connection, a stream of renewals and a watch.
  private static long sessions(ClientMemory memory) {
    long each =
        ClientMemory.CONNECTION_BYTES
            + ClientMemory.TLS_BYTES
            + 2 * ClientMemory.CALL_BYTES
            + WATCHER_BYTES;
    return Math.min(10_000, memory.lastingLimit(false) / each / 100 * 100);
  }

  private static long watchers(ClientMemory memory) {
    return memory.lastingLimit(true) / WATCHER_BYTES / 1000 * 1000;
  }

  @Test
  void aMemberInAnApplicationPlansWithItsPartOfTheHeap() {
    var whole = MemoryPlan.of(CONFIG);
    var half = MemoryPlan.of(withHeap("50%"));

    assertThat(whole.heap()).isEqualTo(Runtime.getRuntime().maxMemory());
    assertThat(half.heap()).isEqualTo(whole.heap() / 2);
    assertThat(half.direct()).isLessThan(whole.direct());
    assertThat(MemoryPlan.of(withHeap("256 MiB")).indexLimit()).isEqualTo(plan(256).indexLimit());
    assertThat(MemoryPlan.of(withHeap("9000 GiB")).heap()).isEqualTo(whole.heap());
    assertThatThrownBy(() -> MemoryPlan.of(withHeap("16 MiB")))
        .hasMessageContaining("raise sampo.limits.heap");
  }

  private static Config withHeap(String part) {
    return CONFIG.withValue("sampo.limits.heap", ConfigValueFactory.fromAnyRef(part));
  }

  @Test
  void theHeapOfTheChartServesManyClientsWithMemoryBorrowedFromCalls() {
    var plan = launched(512);
    var memory = clients(plan, 0);
    assertThat(sessions(memory)).isGreaterThan(5000);
    assertThat(watchers(memory)).isGreaterThan(200_000);
    while (memory.takeConnection()) {}
    memory.giveBackConnection();
    assertThat(memory.calls().limit()).isBetween(plan.shared() / 4, plan.shared() - memory.held());
  }

  private static ClientMemory clients(MemoryPlan plan, long index) {
    return plan.clients(() -> index, () -> 3, LARGEST, Duration.ofSeconds(10), new ManualTime());
  }

  @ParameterizedTest
  @ValueSource(ints = {256, 512, 1024, 4096})
  void theDocumentationListsTheParts(int heap) throws IOException {
    var plan = launched(heap);
    var clients = clients(plan, 0);
    var besideFullIndex = clients(plan, plan.indexLimit());
    var parts =
        String.format(
            Locale.ROOT,
            "| %,d MB | %,d MB | %,d MB | %,d MB |",
            heap,
            plan.indexLimit() >> 20,
            plan.shared() >> 20,
            clients.calls().claimLimit() >> 20);
    var counts =
        String.format(
            Locale.ROOT,
            "| %,d MB | %,d | %,d | %,d | %,d |",
            heap,
            sessions(clients),
            sessions(besideFullIndex),
            watchers(clients),
            watchers(besideFullIndex));
    assertThat(Files.readString(Path.of("docs/reference/fairness.md"))).contains(parts, counts);
  }

  /// A full index leaves memory for reads, deletions and compactions.
  @ParameterizedTest
  @ValueSource(ints = {96, 512, 4096})
  void indexAndClientsFitIntoTheHeapTogether(int heap) {
    var plan = plan(heap);
    var clients = clients(plan, plan.indexLimit());
    assertThat(clients.calls().limit()).isGreaterThan(1 << 20);
    assertThat(plan.indexLimit() + clients.calls().limit()).isLessThanOrEqualTo(plan.shared());
  }

  @Test
  void anAutomaticHeapGrowsForKeysAndResponsesButNotForCaches() {
    var automatic = CONFIG.withValue("sampo.automatic-heap", ConfigValueFactory.fromAnyRef(true));
    var plan = MemoryPlan.of(automatic, 12L << 30, 6L << 30);
    for (var part : MemoryPlan.Part.values()) {
      assertThat(plan.limit(part)).isEqualTo(plan(512).limit(part));
      assertThat(plan(4096).limit(part)).isGreaterThan(7 * plan.limit(part));
    }
    assertThat(plan.indexLimit()).isEqualTo((12L << 30) * 2 / 5);
    assertThat(clients(plan, 0).calls().claimLimit()).isGreaterThan(1L << 30);
  }

  @ParameterizedTest
  @ValueSource(ints = {96, 512, 4096})
  void clientsKeepMemoryBesideAnIndexOfAnySize(int heap) {
    var plan = plan(heap);
    var clients = clients(plan, Long.MAX_VALUE);
    int connections = 0;
    while (clients.takeConnection()) {
      connections++;
    }
    assertThat(connections).isGreaterThan(100);
    long mostOfClients = clients.held() + clients.calls().limit();
    assertThat(plan.indexCeiling()).isGreaterThan(2 * plan.indexLimit());
    assertThat(plan.indexCeiling() + mostOfClients).isLessThan(plan.heap() * 4 / 5);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 40, 160, 700, 8000})
  void theAdvisedHeapHasRoomForTheIndex(int mebibytes) {
    var need = new HeapNeed((long) mebibytes << 20);
    double limit = plan((int) need.heapMib()).indexLimit();
    assertThat(need.indexBytes() / limit).isBetween(0.4, 0.81);
    assertThat(plan((int) need.leastHeapMib()).indexCeiling()).isGreaterThan(need.indexBytes());
  }

  @Test
  void theLimitOfLargeRequestsFollowsTheMembers() {
    var members = new AtomicInteger(1);
    var clients =
        plan(512).clients(() -> 0, members::get, LARGEST, Duration.ZERO, new ManualTime());
    long alone = clients.requests().budget().limit();
    members.set(7);
    assertThat(clients.requests().budget().limit()).isLessThan(alone);
  }

  @Test
  void aHeapThatIsTooSmallIsRefused() {
    assertThatThrownBy(() -> plan(64))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("the heap of 64 MiB is too small");
  }
}
