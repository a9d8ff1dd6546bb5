package process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Backups;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;
import process.fixture.Etcdctl;
import process.fixture.Member;
import sampo.backup.file.BackupFile;
import sampo.backup.file.BackupFile.Digest;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// A real etcd starts from a backup of Sampo, and goes on with its compactions and writes. Its own
/// backup can be restored into Sampo. This class finds a backup that a running etcd cannot use.
@Tag("process")
@Tag("slow")
final class BackupExchangeTest {

  private static final int KEYS = 400;

  @RegisterExtension static final Cluster sampo = Cluster.shared();
  @RegisterExtension static final Cluster etcd = EtcdCluster.of(1);

  @TempDir private Path folder;

  @BeforeAll
  static void needsEtcdctl() {
    Etcdctl.assumeInstalled();
  }

  private static long put(Member member, String key) {
    var put =
        PutRequest.newBuilder()
            .setKey(Bytes.of("exchange/" + key))
            .setValue(ByteString.copyFrom(new byte[3000]));
    return member.kv(Member.TIMEOUT).put(put.build()).getHeader().getRevision();
  }

  private static long count(Member member, long revision) {
    var all =
        RangeRequest.newBuilder()
            .setKey(Bytes.of("exchange/"))
            .setRangeEnd(Bytes.of("exchange0"))
            .setRevision(revision)
            .setCountOnly(true);
    return member.kv(Member.TIMEOUT).range(all.build()).getCount();
  }

  @Test
  void aBackupOfSampoIsOneOfEtcdAndTheOtherWayRound() throws IOException {
    Member source = sampo.awaitLeader();
    long half = 0;
    for (int i = 0; i < KEYS; i++) {
      long revision = put(source, "key" + i);
      half = i == KEYS / 2 - 1 ? revision : half;
    }
    Path file = folder.resolve("saved");
    new Etcdctl(source.endpoint()).lines("snapshot", "save", file.toString());

    Member target = etcd.member(0);
    target.kill();
    Backups.restoreForEtcd(file, target);
    target.start();
    target.awaitServing();
    assertThat(count(target, half)).isEqualTo(KEYS / 2);
    assertThat(count(target, 0)).isEqualTo(KEYS);

    var some =
        DeleteRangeRequest.newBuilder()
            .setKey(Bytes.of("exchange/key1"))
            .setRangeEnd(Bytes.of("exchange/key3"));
    long deleted = target.kv(Member.TIMEOUT).deleteRange(some.build()).getDeleted();
    assertThat(deleted).isGreaterThan(KEYS / 2);
    long last = put(target, "after");
    var _ =
        target
            .kv(Member.TIMEOUT)
            .compact(CompactionRequest.newBuilder().setRevision(last).setPhysical(true).build());
    put(target, "after the compaction");
    assertThat(count(target, 0)).isEqualTo(KEYS - deleted + 2);

    Path back = folder.resolve("back");
    Backups.save(target, back);
    try (var backup = BackupFile.open(back, Digest.REQUIRED)) {
      assertThat(backup.verify().revision()).isEqualTo(last + 1);
      assertThat(backup.verify().compactRevision()).isEqualTo(last);
    }
  }
}
