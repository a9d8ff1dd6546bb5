package sampo.tools.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import sampo.etcd.authpb.Permission;
import sampo.tools.copy.TestCluster.State;

/// Several runs of an import, with random events between any two of its requests: changes and
/// compactions of the source, lost responses, crashes, and one foreign write at the target.
///
/// - When it reports "equal", the target has the keys that the source had at that revision.
/// - When it also reports an unchanged source, keys, leases and accounts are the same.
/// - It fails only after a foreign write. That write stays, and stops every later run.
///
/// The seed decides the events. Timers of the import add requests, which can shift them.
final class RandomImport {

  private static final int RUNS = 5;

  /// The import was killed: none of its requests is sent any more.
  private static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final TestCluster source;
  private final TestCluster target;
  private final Random random;
  private final List<String> log = new ArrayList<>();
  private final TreeMap<Long, Map<String, String>> sourceKeys = new TreeMap<>();

  /// Holds as long as the foreign write stays; null before it.
  private @Nullable Predicate<State> foreign;

  private boolean isForeignBeforeLastPage;
  private boolean hasBeenEqual;
  private int requestsUntilCrash;
  private int requestsUntilForeign;
  private int changesLeft;
  private int values;

  private RandomImport(TestCluster source, TestCluster target, long seed) {
    this.source = source;
    this.target = target;
    this.random = new Random(seed * 0x9e3779b97f4a7c15L);
  }

  /// `-Dimport.seeds` sets their number, and `-Dimport.from` the first one.
  static LongStream seeds(int usual) {
    long first = Long.getLong("import.from", 1);
    return LongStream.range(first, first + Integer.getInteger("import.seeds", usual));
  }

  /// Both clusters must be empty.
  static void check(TestCluster source, TestCluster target, long seed) {
    var test = new RandomImport(source, target, seed);
    try {
      test.runAll();
    } catch (RuntimeException | AssertionError failed) {
      throw new AssertionError("seed %d after %s".formatted(seed, test.log), failed);
    }
  }

  private void runAll() {
    // The source never changes these, so the import has no pending change of them.
    source.grant(99, 900);
    source.addRole("fixed");
    source.addUser("fixed");
    source.grantRole("fixed", "fixed");
    source.putAll(IntStream.range(0, 40).mapToObj(i -> "k" + i), "first");
    sourceKeys.put(source.revision(), source.keys());
    requestsUntilForeign = random.nextInt(3) == 0 ? -1 : 1 + random.nextInt(450);
    for (int run = 0; run < RUNS && foreign == null; run++) {
      IntStream.range(0, random.nextInt(20)).forEach(_ -> changeSource());
      requestsUntilCrash = random.nextBoolean() ? 1 + random.nextInt(100) : -1;
      changesLeft = random.nextInt(12);
      runDisturbed();
    }
    if (foreign == null) {
      runQuietly(false);
      assertThat(target.state()).isEqualTo(source.state());
      while (foreign == null) {
        writeAtTarget();
      }
    }
    assertThatThrownBy(() -> runQuietly(false)).hasMessageContaining("--merge");
    assertThat(target.state()).matches(foreign, "has the foreign write");
    runQuietly(true);
    assertThat(target.keys()).containsAllEntriesOf(source.keys());
    assertThat(target.accounts()).containsAll(source.accounts());
  }

  private void runQuietly(boolean merges) {
    var plain = new Traffic();
    var report = new Report();
    try (var copy =
        Copy.begin(plain.to(source.endpoint), plain.to(target.endpoint), merges, report)) {
      copy.copy();
      assertThat(copy.awaitEqual()).isTrue();
    }
  }

  private void runDisturbed() {
    log.add("run");
    var traffic = new Traffic();
    traffic.onRequest = _ -> beforeRequest();
    var losses = new Random(random.nextLong());
    traffic.loses = _ -> losses.nextInt(60) == 0;
    var report = new Report();
    report.afterPage = _ -> isForeignBeforeLastPage = foreign != null;
    report.whenEqual = revision -> checkEqual(revision, report.equalKeys);
    var rounds = new AtomicInteger(random.nextInt(3));
    try (var copy =
        Copy.begin(traffic.to(source.endpoint), traffic.to(target.endpoint), false, report)) {
      copy.copy();
      copy.follow(() -> {
        changeSource();
        return rounds.getAndDecrement() == 0;
      });
      if (copy.awaitEqual() && foreign == null) {
        assertThat(target.state()).isEqualTo(source.state());
        assertThat(String.join(" ", target.queue())).isEqualTo(String.join(" ", source.queue()));
      }
    } catch (CopyFailed stopped) {
      if (foreign == null) {
        throw stopped;
      }
    } catch (RuntimeException failed) {
      if (!(Throwables.getRootCause(failed) instanceof Crash)) {
        throw failed;
      }
      log.add("crash");
    }
  }

  private synchronized void checkEqual(long revision, long count) {
    log.add("equal at " + revision);
    changesLeft = 0;
    hasBeenEqual = true;
    assertThat(isForeignBeforeLastPage).as("a foreign write was overlooked").isFalse();
    if (foreign == null) {
      assertThat(target.keys()).isEqualTo(sourceKeys.get(revision)).hasSize((int) count);
    }
  }

  private synchronized void beforeRequest() {
    if (requestsUntilCrash == 0 || --requestsUntilCrash == 0) {
      throw new Crash();
    }
    if (changesLeft > 0 && random.nextInt(8) == 0) {
      changesLeft--;
      changeSource();
    }
    if (--requestsUntilForeign == 0) {
      writeAtTarget();
      // A crash directly after a revocation can lose a key that was attached directly before it.
      requestsUntilCrash = -1;
    }
  }

  private synchronized void changeSource() {
    String key = "k" + random.nextInt(50);
    long lease = 1 + random.nextInt(3);
    String user = "u" + random.nextInt(2);
    String role = "r" + random.nextInt(2);
    String range = "p" + random.nextInt(2);
    int kind = random.nextInt(22);
    log.add("source %d %s %d %s %s".formatted(kind, key, lease, user, role));
    attempt(() -> {
      switch (kind) {
        case 0, 1 -> source.put(key, "v" + ++values);
        case 2, 3, 4 -> source.put(key, "v" + ++values, lease);
        case 5 -> source.delete(key);
        case 6 -> source.deleteRange(key, key + "5");
        case 7, 8, 9 -> source.grant(lease, 600 + 100L * random.nextInt(2));
        case 10 -> source.revoke(lease);
        case 11, 12 -> source.addUser(user);
        case 13 -> source.deleteUser(user);
        case 14, 15 -> source.addRole(role);
        case 16 -> source.deleteRole(role);
        case 17 -> source.grantRole(user, role);
        case 18 -> source.revokeRole(user, role);
        case 19 ->
            source.grantPermission(role, range, Permission.Type.forNumber(random.nextInt(3)));
        case 20 -> source.revokePermission(role, range);
        default -> source.compact();
      }
    });
    sourceKeys.computeIfAbsent(source.revision(), _ -> source.keys());
  }

  private void writeAtTarget() {
    String key = "k" + random.nextInt(50);
    long lease = random.nextBoolean() ? 0 : 1 + random.nextInt(3);
    int kind = random.nextInt(hasBeenEqual ? 10 : 7);
    log.add("target %d %s %d".formatted(kind, key, lease));
    attempt(() -> {
      switch (kind) {
        case 0, 1, 2 -> {
          target.put(key, "foreign", lease);
          foreign = state -> state.keys().getOrDefault(key, "").startsWith("foreign");
        }
        case 3, 4 -> foreign = target.delete(key) ? s -> !s.keys().containsKey(key) : null;
        case 5 -> {
          target.grant(77, 600);
          foreign = state -> state.leases().containsKey(77L);
        }
        case 6 -> {
          target.addUser("foreign");
          foreign = state -> state.accounts().contains("user foreign");
        }
        case 7 -> {
          target.revoke(99);
          foreign = state -> !state.leases().containsKey(99L);
        }
        case 8 -> {
          target.revokeRole("fixed", "fixed");
          foreign = state -> !state.accounts().contains("fixed has fixed");
        }
        default -> {
          target.grantPermission("fixed", "p", Permission.Type.READ);
          foreign = state -> state.accounts().contains("fixed may READ p");
        }
      }
    });
  }

  /// A random request may be rejected, for example because its lease does not exist.
  private void attempt(Runnable request) {
    try {
      request.run();
    } catch (StatusRuntimeException rejected) {
      assertThat(rejected.getStatus().getCode())
          .isIn(Status.Code.NOT_FOUND, Status.Code.FAILED_PRECONDITION, Status.Code.OUT_OF_RANGE);
      log.add("rejected");
    }
  }
}
