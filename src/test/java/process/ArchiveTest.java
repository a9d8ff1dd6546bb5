package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.Scrape;
import sampo.cli.Commands;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleListRequest;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.HashKVResponse;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;

/// A cluster whose members are killed is restored from its archive, with the hash that it had. This
/// class finds an archive that is incomplete because its writer was killed.
@Tag("process")
@Tag("slow")
final class ArchiveTest {

  private static final Path SAVED = backupDirectory();

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(3).withElections().with("--backup-dir=" + SAVED, "--backup-continuous");

  private static Path backupDirectory() {
    try {
      return Folders.create("Archive-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// @return the last revision
  private static long put(Member at, int count, long lease) {
    long revision = 0;
    for (int i = 0; i < count; i++) {
      var put = PutRequest.newBuilder().setKey(Bytes.of("k" + i % 20)).setLease(i % 2 * lease);
      var request = put.setValue(Bytes.of("v" + i)).build();
      // A put can time out during an election.
      revision =
          Awaitility.await()
              .pollDelay(Duration.ZERO)
              .ignoreExceptions()
              .until(() -> at.kv(Member.TIMEOUT).put(request), PutResponse::hasHeader)
              .getHeader()
              .getRevision();
    }
    return revision;
  }

  private static void sampo(Member member, String... words) {
    Commands.run(
        Stream.concat(
                Stream.of(words),
                Stream.of("--endpoints=" + member.endpoint(), "--command-timeout=60s"))
            .toArray(String[]::new));
  }

  private static void awaitStatus(String... expected) {
    Awaitility.await()
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() ->
            assertThat(Commands.run("snapshot", "status", SAVED.toString())).contains(expected));
  }

  @AfterAll
  static void deleteBackups() {
    cluster.members().forEach(Member::kill);
    Folders.delete(SAVED);
  }

  @Test
  void aRestoreToATimeHasTheHashThatTheClusterHadThen() throws Exception {
    awaitStatus("member m1", "member m2", "member m3");
    Member first = cluster.awaitLeader();
    var grant = LeaseGrantRequest.newBuilder().setID(0x77).setTTL(3600).build();
    long lease = LeaseGrpc.newBlockingStub(first.channel()).leaseGrant(grant).getID();
    sampo(first, "role", "add", "reader");
    var compaction = CompactionRequest.newBuilder().setRevision(put(first, 25, lease) - 10).build();
    var _ = first.kv(Member.TIMEOUT).compact(compaction);
    first.kill();
    Member leader = cluster.awaitLeader();
    long revision = put(leader, 25, lease);
    HashKVResponse wanted = leader.hash();
    Instant time = Instant.now().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
    Awaitility.await().until(() -> Instant.now().isAfter(time.plusMillis(1)));

    var all =
        DeleteRangeRequest.newBuilder().setKey(KeyRange.ZERO_BYTE).setRangeEnd(KeyRange.ZERO_BYTE);
    var _ = leader.kv(Member.TIMEOUT).deleteRange(all.build());
    sampo(leader, "role", "delete", "reader");
    sampo(leader, "lease", "revoke", "77");
    awaitStatus("(revision " + (revision + 1) + ")");
    assertThat(Scrape.of(leader).types().keySet())
        .contains("sampo_archive_lag_seconds", "sampo_archive_gap_open", "sampo_archive_revision");
    for (Member member : cluster.members()) {
      member.kill();
      Folders.delete(member.flags().dataDir());
    }

    // Two members are a quorum.
    for (Member member : cluster.members().subList(0, 2)) {
      String into = "--data-dir=" + member.flags().dataDir();
      assertThat(
              Commands.run(
                  "snapshot",
                  "restore",
                  SAVED.toString(),
                  "--to=" + time,
                  into,
                  "--bump-revision=0"))
          .contains("is revision " + revision);
    }
    cluster.members().subList(0, 2).forEach(Member::start);
    cluster.members().subList(0, 2).forEach(Member::awaitServing);
    Member restored = cluster.awaitLeader();
    assertThat(restored.hash()).isEqualTo(wanted);
    var roles = AuthGrpc.newBlockingStub(restored.channel());
    assertThat(roles.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList())
        .containsExactly("reader");
    var withKeys = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    var found = LeaseGrpc.newBlockingStub(restored.channel()).leaseTimeToLive(withKeys);
    assertThat(found.getGrantedTTL()).isEqualTo(3600);
    assertThat(found.getKeysCount()).isEqualTo(10);
  }
}
