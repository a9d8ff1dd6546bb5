package process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Folders;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.HashKVRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// The logs of the members are short. A member that lacks more than they have takes the store of
/// the leader. Only this class finds faults in the transfer of a real store, and in the startup
/// with it.
@Tag("process")
@Tag("slow")
final class SnapshotTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int VALUE_BYTES = 100_000;
  private static final int PUTS = 160;
  private static final String INSTALLED = "the store was replaced";

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(3)
          .with(
              "-Dsampo.journal.keep-bytes=1MiB",
              "-Dsampo.raft.store-sync-bytes=1MiB",
              "-Dsampo.raft.log-memory=1MiB");

  private final Random random = new Random(1);

  @Test
  void aMemberThatLacksMoreThanTheLogHasTakesTheStoreOfTheLeader() throws IOException {
    Member leader = cluster.awaitLeader();
    Member behind = cluster.awaitFollower();
    long lease =
        LeaseGrpc.newBlockingStub(leader.channel())
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(1000).build())
            .getID();
    behind.kill();
    put(leader, "behind", PUTS, lease);
    Awaitility.await("a short journal")
        .atMost(Member.TIMEOUT)
        .until(() -> journalBytes(leader) < 120L * VALUE_BYTES);
    behind.start();
    awaitInstalled(behind);
    awaitEqual(leader, behind);
    assertThat(count(behind, "behind")).isEqualTo(PUTS);
    var remaining = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    assertThat(
            LeaseGrpc.newBlockingStub(behind.channel()).leaseTimeToLive(remaining).getKeysCount())
        .isEqualTo(PUTS);

    put(behind, "after", 1, 0);
    behind.kill();
    behind.start();
    behind.awaitServing();
    awaitEqual(leader, behind);
    assertThat(count(behind, "after")).isEqualTo(1);
  }

  @Test
  void aMemberThatHasLostItsStoreTakesThatOfTheLeader() throws IOException {
    put(cluster.awaitLeader(), "lost", 40, 0);
    Member victim = cluster.awaitFollower();
    victim.kill();
    Path folder = victim.flags().dataDir().resolve("member");
    Folders.delete(folder.resolve("store"));
    victim.start();
    victim.awaitServing();
    assertThat(victim.log()).anyMatch(line -> line.contains(INSTALLED));
    awaitEqual(cluster.awaitLeader(), victim);
  }

  private void put(Member member, String prefix, int count, long lease) {
    var value = new byte[VALUE_BYTES];
    for (int i = 0; i < count; i++) {
      random.nextBytes(value);
      var put =
          PutRequest.newBuilder()
              .setKey(Bytes.of(prefix + i))
              .setValue(ByteString.copyFrom(value))
              .setLease(lease);
      var _ = member.kv(TIMEOUT).put(put.build());
    }
  }

  private static long count(Member member, String prefix) {
    var range =
        RangeRequest.newBuilder()
            .setKey(Bytes.of(prefix))
            .setRangeEnd(Bytes.of(prefix + "~"))
            .setSerializable(true)
            .setCountOnly(true);
    return member.kv(TIMEOUT).range(range.build()).getCount();
  }

  /// The size of the journal's files. Counts again if some are deleted meanwhile.
  private static long journalBytes(Member member) throws IOException {
    Path journal = member.flags().dataDir().resolve("member").resolve("journal");
    try (Stream<Path> files = Files.walk(journal)) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    } catch (UncheckedIOException deleted) {
      return journalBytes(member);
    }
  }

  private static void awaitInstalled(Member member) {
    Awaitility.await("the store of another member")
        .atMost(Member.TIMEOUT)
        .until(() -> member.log().stream().anyMatch(line -> line.contains(INSTALLED)));
    member.awaitServing();
  }

  private static void awaitEqual(Member one, Member other) {
    Awaitility.await("equal stores")
        .atMost(Member.TIMEOUT)
        .ignoreExceptions()
        .until(() -> hash(one) == hash(other));
  }

  private static int hash(Member member) {
    return MaintenanceGrpc.newBlockingStub(member.channel())
        .hashKV(HashKVRequest.getDefaultInstance())
        .getHash();
  }
}
