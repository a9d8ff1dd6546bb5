package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// Handovers by `--leader-priority` between real processes, beside clients that never retry. This
/// class finds a request that fails during one. `SiteRolesTest` has a handover without load.
@Tag("process")
@Tag("long")
final class LeaderPriorityTest {

  private static final int CLIENTS = 6;

  @Nested
  final class OfThisBuild {
    @RegisterExtension
    static final Cluster cluster =
        Cluster.of(3).withElections().withOne("m1", "--leader-priority=2");

    @Test
    void thePreferredMemberLeadsAgainAndNoRequestFails() throws Exception {
      Member preferred = cluster.member(0);
      await("the first handover").until(preferred::leads);
      preferred.kill();
      cluster.awaitLeader();
      preferred.start();
      preferred.awaitServing();
      assertThat(preferred.leads()).isFalse();
      long began = System.nanoTime();
      int requests = withoutFailureUntil(preferred::leads, cluster.members());
      System.out.printf(
          "figure: a preferred member leads %d s after its return; none of %d requests failed%n",
          (System.nanoTime() - began) / 1_000_000_000, requests);
    }
  }

  @Nested
  final class BesideTheLastRelease {
    @RegisterExtension static final Cluster cluster = Cluster.ofRelease(Program.SAMPO_0_3_0, 3);

    @Test
    void priorityZeroHandsOnToAMemberWithoutPriorities() throws Exception {
      Member small = cluster.member(0);
      small.terminate();
      small.awaitExit();
      small.runNext(Program.SAMPO);
      small.start("env", "ETCD_LEADER_PRIORITY=0");
      small.awaitServing();
      cluster.moveLeadership(small);
      withoutFailureUntil(
          () -> !small.leads() && cluster.awaitLeader() != small, cluster.members());
      assertThat(small.log()).anyMatch(line -> line.contains("higher --leader-priority"));
    }
  }

  /// Writes and reads at all members until a condition holds.
  ///
  /// @return the number of requests
  private static int withoutFailureUntil(Callable<Boolean> condition, List<Member> members)
      throws Exception {
    var isOver = new AtomicBoolean();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var clients =
          IntStream.range(0, CLIENTS)
              .mapToObj(i -> threads.submit(() -> request(members.get(i % members.size()), isOver)))
              .toList();
      try {
        await("the handover").until(condition);
      } finally {
        isOver.set(true);
      }
      int requests = 0;
      for (var client : clients) {
        requests += client.get();
      }
      return requests;
    }
  }

  private static int request(Member member, AtomicBoolean isOver) {
    var key = Bytes.of("key");
    int requests = 0;
    for (; !isOver.get(); requests += 2) {
      var _ = member.kv(Member.TIMEOUT).put(PutRequest.newBuilder().setKey(key).build());
      var _ = member.kv(Member.TIMEOUT).range(RangeRequest.newBuilder().setKey(key).build());
    }
    return requests;
  }
}
