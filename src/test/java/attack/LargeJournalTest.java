package attack;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Folders;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// The journal of a member is larger than its heap, and its store has to be built again from the
/// whole journal, which is not compacted here. The start needs no more memory than usual.
/// `process.UpgradeTest` rebuilds a small store.
@Tag("process")
@Tag("long")
@Timeout(300)
final class LargeJournalTest {

  private static final int HEAP_MIB = Integer.getInteger("attack.heap", 192);
  private static final int JOURNAL_MIB = Integer.getInteger("attack.journal", 300);
  private static final int CLIENTS = 4;

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(1)
          .with("-Xmx" + HEAP_MIB + "m", "-Dsampo.journal.keep-bytes=" + 2 * JOURNAL_MIB + "MiB");

  private static ByteString value(int i) {
    byte[] bytes = new byte[1 << 20];
    new Random(i).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static PutRequest put(int i) {
    return PutRequest.newBuilder().setKey(Bytes.of("k" + i)).setValue(value(i)).build();
  }

  private static void write(Member member) {
    IntStream.range(0, CLIENTS)
        .parallel()
        .forEach(client -> {
          for (int i = client; i < JOURNAL_MIB; i += CLIENTS) {
            assertThat(member.kv(Member.TIMEOUT).put(put(i)).hasHeader()).isTrue();
          }
        });
  }

  @Test
  void aStoreIsBuiltAgainFromAJournalAboveTheHeap() {
    Member member = cluster.member(0);
    write(member);
    member.kill();
    Path data = member.flags().dataDir().resolve("member");
    Folders.delete(data.resolve("store"));
    Folders.delete(data.resolve("store-index"));
    member.start();
    System.out.printf(
        "a journal of %d MiB, a heap of %d MiB: serves after %s%n",
        JOURNAL_MIB, HEAP_MIB, member.awaitServing());
    for (int i = 0; i < JOURNAL_MIB; i += 1 + JOURNAL_MIB / 10) {
      var read = RangeRequest.newBuilder().setKey(Bytes.of("k" + i)).build();
      assertThat(member.kv(Member.TIMEOUT).range(read).getKvs(0).getValue()).isEqualTo(value(i));
    }
  }
}
