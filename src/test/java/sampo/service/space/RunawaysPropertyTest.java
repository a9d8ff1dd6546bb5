package sampo.service.space;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static sampo.service.space.GuardedMember.request;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.fixture.Defaults;
import sampo.fixture.ManualTime;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.read.Resource;
import sampo.storage.MemoryBackend;

/// Runaways at any depth and of any form are stopped before the quota, and no prefix that has not
/// grown is ever rejected. `-Drunaways.seeds` tries more seeds. With 40 runaways, a few of those
/// pass 99 % of the quota, such as seed 46: many prefixes that grow alike are a known limit.
final class RunawaysPropertyTest {

  private static final int QUOTA = 4_000_000;

  /// The prefixes in which the runaways begin. Steady keys are in and beside all of them.
  private static final List<String> PARENTS =
      List.of("/", "/registry/", "/registry/pods/", "/registry/example.io/reports/");

  private static final List<String> STEADY =
      List.of(
          "/config/",
          "/registry/leases/kube-node-lease/",
          "/registry/pods/prod/",
          "/registry/example.io/policies/",
          "/registry/example.io/reports/prod/",
          "session:");

  private final Store store = Store.open(new MemoryBackend(), Defaults.storeLimits());
  private final Space space = new Space(QUOTA, 1L << 40, () -> 0);
  private final PrefixLimits limits =
      new PrefixLimits(new ReservedRoom(space, List.of()), true, Map.of(), new ManualTime());

  /// Prefixes whose size stays, although their keys are replaced.
  private final List<String> steady = new ArrayList<>(STEADY);

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("runaways.seeds", 24));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("slow")
  void runawaysAreStoppedAndSteadyPrefixesAreNot(int seed) {
    var random = new SplittableRandom(seed);
    String parent = PARENTS.get(seed % PARENTS.size());
    int count = List.of(1, 2, 3, 5, 12, 40).get(seed / PARENTS.size() % 6);
    var runaways = IntStream.range(0, count).mapToObj(i -> runaway(parent, i, random)).toList();
    int bytes = List.of(1000, 2000, 4000).get(random.nextInt(3));
    fillSteadily(random);

    int accepted = 0;
    for (int round = 0, quiet = 0; quiet < 30; round++) {
      quiet++;
      for (var runaway : runaways) {
        if (put(runaway.apply(round), bytes)) {
          quiet = 0;
          if (accepted++ % 3 == 0) {
            replaceKeyOf(steady.get(random.nextInt(steady.size())));
          }
        }
      }
      assertThat(fill()).as("%d runaways in %s", count, parent).isLessThan(0.99);
    }

    steady.forEach(this::replaceKeyOf);
    assertThat(fill()).isGreaterThan(0.89);
    assertThat(accepts("/registry/example.io/reports/prod/new/1", 1)).isTrue();
    assertThat(accepts("/new/1", 1)).isTrue();
    assertThat(accepts(parent + "new/1", 1)).as("a new sibling of the runaways").isTrue();
    assertThat(limits.runaways(store.view()))
        .isNotEmpty()
        .doesNotContain(copyFromUtf8("/registry/"));
  }

  /// The keys of a runaway by their number. Some runaways have had keys, and have a steady child.
  private IntFunction<String> runaway(String parent, int number, SplittableRandom random) {
    String prefix = parent + "r" + number + "/";
    if (random.nextBoolean()) {
      steady.add(prefix + "prod/");
    }
    return switch (random.nextInt(5)) {
      case 0 -> i -> prefix + i;
      case 1 -> i -> prefix + "ci/" + i;
      case 2 -> i -> prefix + "ns" + i % 7 + "/" + i;
      case 3 -> i -> prefix + "job" + i + "/state";
      default -> i -> prefix + "ci/job" + i / 9 + "/steps/" + i;
    };
  }

  private void fillSteadily(SplittableRandom random) {
    steady.forEach(prefix -> put(prefix + "key", 300));
    double level = random.nextDouble(0.8, 0.87);
    for (int i = 0; fill() < level; i++) {
      assertThat(put(STEADY.get(2 + 2 * (i % 2)) + i, 20_000)).isTrue();
    }
  }

  /// Asks for a new key while the prefix has its usual size, and then replaces its small key.
  private void replaceKeyOf(String prefix) {
    assertThat(accepts(prefix + "new", 300)).as("%s at %.3f", prefix, fill()).isTrue();
    var batch = store.begin();
    var _ =
        batch.deleteRange(
            DeleteRangeRequest.newBuilder().setKey(copyFromUtf8(prefix + "key")).build());
    var _ = batch.put(request(prefix + "key", 300));
    batch.commit(store.appliedIndex() + 1, 1);
  }

  private boolean accepts(String key, int bytes) {
    var proposal = Proposal.newBuilder().setPut(request(key, bytes));
    return limits.exceededBy(proposal, store.view()) == null;
  }

  private boolean put(String key, int bytes) {
    if (!accepts(key, bytes)) {
      return false;
    }
    var batch = store.begin();
    var _ = batch.put(request(key, bytes));
    batch.commit(store.appliedIndex() + 1, 1);
    return true;
  }

  private double fill() {
    return space.fill(store.view(), Resource.QUOTA).current();
  }
}
