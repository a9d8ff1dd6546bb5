package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.wire.JournalSerializer;

/// The cost of one lone request to three members. With few requests nothing is batched, so a new
/// message would add to the CPU time of every request. src/test/go/bench/README.md explains the
/// counts; `ops/bench --counts` has those that only processes show.
final class RequestBudgetsTest {

  /// A multiple of the intervals of all periodic messages.
  private static final long WINDOW_NANOS = Duration.ofSeconds(2).toNanos();

  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final int VALUE_BYTES = 1000;

  /// The most that a journal's event may add to the value.
  private static final int OVERHEAD_BYTES = 100;

  private final SimulatedCluster cluster =
      new SimulatedCluster(
          new BehaviorPool(),
          Weather.calm(3, 1 << 20, Duration.ofMillis(5)),
          Chance.of(1),
          new Trace(false));

  /// @param actorMessages those to the Raft actors, journals and appliers, with those of peers
  private record Cost(long peerMessages, long actorMessages, long syncs, long journalBytes) {
    Cost minus(Cost other) {
      return new Cost(
          peerMessages - other.peerMessages,
          actorMessages - other.actorMessages,
          syncs - other.syncs,
          journalBytes - other.journalBytes);
    }
  }

  @ParameterizedTest(name = "{0} at the {1}")
  @CsvSource({
    "write, leader,   6, 22, 3",
    "write, follower, 7, 23, 3",
    "read,  leader,   2,  4, 0",
    "read,  follower, 2,  4, 0"
  })
  void aLoneRequestKeepsItsBudget(
      String kind, String role, int peerMessages, int actorMessages, int syncs) {
    cluster.start();
    cluster.runFor(3 * WINDOW_NANOS);
    var leader = Objects.requireNonNull(cluster.leader());
    var at =
        cluster.members().stream()
            .filter(member -> member.equals(leader) == role.equals("leader"))
            .findFirst()
            .orElseThrow();
    Message request =
        kind.equals("write")
            ? PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
                .build()
            : RangeRequest.newBuilder().setKey(KEY).build();

    Cost before = soFar();
    cluster.runFor(WINDOW_NANOS);
    Cost idle = soFar().minus(before);
    before = soFar();
    var response = KeyClient.call(Objects.requireNonNull(at.kv()), request, KeyClient.CALLER);
    cluster.runFor(WINDOW_NANOS);
    Cost cost = soFar().minus(before).minus(idle);

    assertThat(response).isCompleted();
    assertThat(cost.peerMessages()).as("messages between members").isEqualTo(peerMessages);
    assertThat(cost.actorMessages()).as("messages to actors").isEqualTo(actorMessages);
    assertThat(cost.syncs()).as("syncs of journals").isEqualTo(syncs);
    assertThat(cost.journalBytes())
        .as("bytes in journals")
        .isBetween((long) syncs * VALUE_BYTES, (long) syncs * (VALUE_BYTES + OVERHEAD_BYTES));
  }

  /// One of the two is the follower that the leader asks first. The next heartbeat would be late.
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aFailedFollowerDelaysAReadAtTheLeaderOnlyByTheHoldBack(int follower) {
    cluster.start();
    cluster.runFor(3 * WINDOW_NANOS);
    var leader = Objects.requireNonNull(cluster.leader());
    cluster.members().stream().filter(one -> !one.equals(leader)).toList().get(follower).pause();

    var read = RangeRequest.newBuilder().setKey(KEY).build();
    var response = KeyClient.call(Objects.requireNonNull(leader.kv()), read, KeyClient.CALLER);
    cluster.runFor(Duration.ofMillis(15).toNanos());

    assertThat(response).isCompleted();
  }

  private Cost soFar() {
    var counts = cluster.tally().counts();
    var events =
        cluster.members().stream().flatMap(member -> member.disk().read().stream()).toList();
    var serializer = new JournalSerializer();
    return new Cost(
        counts.get("Raft messages between members"),
        counts.get("handled") + counts.get("to journals") + counts.get("to appliers"),
        events.size(),
        events.stream().mapToLong(event -> serializer.toBinary(event).length).sum());
  }
}
