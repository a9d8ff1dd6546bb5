package process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Backups;
import process.fixture.BoltRows;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;
import process.fixture.Member;
import sampo.backup.bolt.Samples;
import sampo.backup.file.BackupFile;
import sampo.backup.file.BackupFile.Digest;
import sampo.backup.file.EtcdBackup;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthUserListRequest;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DefragmentRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseStatus;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fixture.Defaults;
import sampo.state.apply.AuthMachine;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.RandomStore;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// The databases and snapshots of a real etcd, after random requests, have the same rows for Sampo
/// as for bbolt, and become a store with the same content. bbolt reads files of Sampo as they were
/// written. This class finds a page of bbolt that Sampo reads or writes wrongly.
///
/// `-Ddatabases.seeds=N` repeats each test with more seeds.
@Tag("process")
@Tag("slow")
final class EtcdDatabaseTest {

  private static final int SEEDS = Integer.getInteger("databases.seeds", 2);
  private static final int REQUESTS = 400;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  @RegisterExtension static final Cluster cluster = EtcdCluster.newest(1).inMemory();

  @TempDir private Path folder;

  @BeforeAll
  static void needsBbolt() {
    BoltRows.assumeInstalled();
  }

  private static void assertSameStatus(Path file, String etcdutl) throws IOException {
    try (var backup = BackupFile.open(file, Digest.CHECKED)) {
      var status = backup.verify().status();
      assertThat(
              "%x, %d, %d, %d, %s"
                  .formatted(
                      status.hash(),
                      status.revision(),
                      status.keys(),
                      status.bytes(),
                      status.version()))
          .isEqualTo(etcdutl);
    }
  }

  @Test
  void databasesOfEtcdAreReadAndRestored() throws IOException {
    Member etcd = cluster.member(0);
    for (int seed = 0; seed < SEEDS; seed++) {
      var requests = new RandomRequests(etcd, new Random(seed));
      for (int i = 0; i < REQUESTS; i++) {
        requests.send();
      }
      Path snapshot = folder.resolve("snapshot");
      Backups.save(etcd, snapshot);
      assertSameStatus(snapshot, BoltRows.compare(snapshot));
      assertSameContent(etcd, snapshot);
    }
    etcd.kill();
    Path database = etcd.flags().dataDir().resolve("member/snap/db");
    assertSameStatus(database, BoltRows.compare(database));
  }

  private static void assertSameContent(Member etcd, Path snapshot) throws IOException {
    var rows = new MemoryBackend();
    try (var backup = BackupFile.open(snapshot, Digest.REQUIRED)) {
      backup.restore(rows, 0);
    }
    var store = Store.open(rows, Defaults.storeLimits());
    var view = store.view();
    for (long revision = Math.max(1, view.compactRevision());
        revision <= view.revision();
        revision += 37) {
      var all =
          RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setRevision(revision).build();
      assertThat(view.range(all).getKvsList())
          .as("revision %d", revision)
          .isEqualTo(etcd.kv(Member.TIMEOUT).range(all).getKvsList());
    }
    var leases = new LeaseTable(LeaseListener.NONE);
    leases.restore(store);
    assertThat(leases.all().stream().map(lease -> lease.id()))
        .containsExactlyInAnyOrderElementsOf(
            LeaseGrpc.newBlockingStub(etcd.channel())
                .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                .getLeasesList()
                .stream()
                .map(LeaseStatus::getID)
                .toList());
    var auth = AuthStore.fresh();
    AuthMachine.restore(store, auth);
    assertThat(auth.state().users().keySet())
        .containsExactlyInAnyOrderElementsOf(
            AuthGrpc.newBlockingStub(etcd.channel())
                .userList(AuthUserListRequest.getDefaultInstance())
                .getUsersList());
  }

  @Test
  void bboltReadsFilesOfSampo() throws IOException {
    Path file = folder.resolve("written");
    for (int seed = 0; seed < 10 * SEEDS; seed++) {
      var content = Samples.random(new Random(seed));
      content.put("meta", new TreeMap<>(Arrays::compareUnsigned)); // etcdutl fails without it
      Samples.write(content, file);
      var _ = BoltRows.compare(file);

      var random = new RandomStore(seed);
      random.write(seed * 50);
      if (seed % 2 == 1) {
        random.compact(random.store().view().revision() - seed % 3);
        random.removeCompacted();
      }
      try (var backup = new EtcdBackup(random.store(), 0);
          OutputStream out = Files.newOutputStream(file)) {
        for (byte[] piece = backup.next(); piece != null; piece = backup.next()) {
          out.write(piece);
        }
      }
      assertSameStatus(file, BoltRows.compare(file));
    }
  }

  /// Requests for a few keys, leases, users and roles. Some are refused.
  private static final class RandomRequests {
    private final Member etcd;
    private final Random random;

    RandomRequests(Member etcd, Random random) {
      this.etcd = etcd;
      this.random = random;
    }

    private ByteString key() {
      return ByteString.copyFromUtf8(
          "key" + "/long".repeat(random.nextInt(4)) + random.nextInt(60));
    }

    private PutRequest put() {
      byte[] value =
          new byte[random.nextInt(10) == 0 ? random.nextInt(30_000) : random.nextInt(99)];
      random.nextBytes(value);
      return PutRequest.newBuilder()
          .setKey(key())
          .setValue(ByteString.copyFrom(value))
          .setLease(random.nextInt(4) == 0 ? lease() : 0)
          .build();
    }

    private DeleteRangeRequest delete() {
      var delete = DeleteRangeRequest.newBuilder().setKey(key());
      return (random.nextInt(5) == 0 ? delete.setRangeEnd(key()) : delete).build();
    }

    /// Also a negative id.
    private long lease() {
      return random.nextInt(12) - 3;
    }

    private String name() {
      return "name" + random.nextInt(9);
    }

    void send() {
      try {
        request();
      } catch (StatusRuntimeException refused) {
        assertThat(refused).hasMessageContaining("etcdserver: ");
      }
    }

    private void request() {
      var kv = etcd.kv(Member.TIMEOUT);
      var leases = LeaseGrpc.newBlockingStub(etcd.channel());
      switch (random.nextInt(40)) {
        case 0 -> {
          long revision = kv.put(put()).getHeader().getRevision() - random.nextInt(100);
          var _ =
              kv.compact(
                  CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
        }
        case 1 -> {
          var _ =
              MaintenanceGrpc.newBlockingStub(etcd.channel())
                  .defragment(DefragmentRequest.getDefaultInstance());
        }
        case 2, 3 -> {
          var _ =
              leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(lease()).setTTL(9999).build());
        }
        case 4 -> {
          var _ = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease()).build());
        }
        case 5 -> changeUsers();
        case 6, 7, 8, 9, 10 -> {
          var _ = kv.deleteRange(delete());
        }
        case 11, 12, 13 -> {
          var put = RequestOp.newBuilder().setRequestPut(put());
          var delete = RequestOp.newBuilder().setRequestDeleteRange(delete());
          var _ = kv.txn(TxnRequest.newBuilder().addSuccess(delete).addSuccess(put).build());
        }
        default -> {
          var _ = kv.put(put());
        }
      }
    }

    private void changeUsers() {
      var auth = AuthGrpc.newBlockingStub(etcd.channel());
      String role = name();
      String user = name();
      var permission =
          Permission.newBuilder().setPermTypeValue(random.nextInt(3)).setKey(key()).build();
      List<Runnable> requests =
          List.of(
              () -> auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build()),
              () ->
                  auth.roleGrantPermission(
                      AuthRoleGrantPermissionRequest.newBuilder()
                          .setName(role)
                          .setPerm(permission)
                          .build()),
              () ->
                  auth.userAdd(
                      AuthUserAddRequest.newBuilder().setName(user).setPassword(role).build()),
              () ->
                  auth.userGrantRole(
                      AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build()));
      requests.forEach(Runnable::run);
    }
  }
}
