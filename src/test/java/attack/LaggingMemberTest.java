package attack;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.HashKVRequest;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// A member was away while the others wrote more than they keep in memory, in values of very
/// different sizes. The leader reads its journal for it, and nobody takes the journal for damaged.
/// `actors.JournalReaderTest` has the reading alone.
///
/// Remoting has a thread of its own here, as on a machine with many CPUs.
@Tag("process")
@Tag("long")
@Timeout(300)
final class LaggingMemberTest {

  private static final int WRITES = 1_000;
  private static final int CLIENTS = 16;

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(3)
          .withElections()
          .with("-Dsampo.raft.log-memory=2MiB", "-Dsampo.raft.remoting-thread-cpus=1");

  private static PutRequest put(int i) {
    var random = new Random(i);
    byte[] value = new byte[100 + random.nextInt(40_000)];
    random.nextBytes(value);
    return PutRequest.newBuilder()
        .setKey(Bytes.of("k" + i))
        .setValue(ByteString.copyFrom(value))
        .build();
  }

  private static void write(List<Member> members) {
    IntStream.range(0, CLIENTS)
        .mapToObj(client ->
            Thread.startVirtualThread(() -> {
              Member member = members.get(client % members.size());
              for (int i = client; i < WRITES; i += CLIENTS) {
                assertThat(member.kv(Member.TIMEOUT).put(put(i)).hasHeader()).isTrue();
              }
            }))
        .toList()
        .forEach(LaggingMemberTest::join);
  }

  private static void join(Thread client) {
    try {
      client.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static int hash(Member member) {
    return MaintenanceGrpc.newBlockingStub(member.channel())
        .hashKV(HashKVRequest.getDefaultInstance())
        .getHash();
  }

  @Test
  void catchesUpFromTheJournalsOfTheOthers() {
    Member away = cluster.awaitFollower();
    away.kill();
    write(cluster.members().stream().filter(Member::isRunning).toList());
    away.start();
    away.awaitServing();

    assertThat(cluster.members()).allMatch(Member::isRunning);
    var all = RangeRequest.newBuilder().setKey(Bytes.of("k")).setRangeEnd(Bytes.of("l"));
    assertThat(away.kv(Member.TIMEOUT).range(all.setCountOnly(true).build()).getCount())
        .isEqualTo(WRITES);
    assertThat(cluster.members().stream().map(LaggingMemberTest::hash).distinct()).hasSize(1);
    for (Member member : cluster.members()) {
      assertThat(member.log()).noneMatch(line -> line.contains("damaged"));
    }
  }
}
