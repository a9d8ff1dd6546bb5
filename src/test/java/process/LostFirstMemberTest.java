package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// A member that began its cluster alone loses its data after others have joined. [LostDataTest]
/// has the members that know their peers.
@Tag("process")
@Tag("long")
final class LostFirstMemberTest {

  @RegisterExtension static final Cluster cluster = Cluster.of(1).withElections();

  private final List<Member> started = new ArrayList<>();

  @AfterEach
  void stop() {
    started.forEach(Member::close);
  }

  /// Starts a member that joins the cluster, and waits until it votes.
  private Member join(String name, String others) {
    var flags =
        new MemberFlags(
            name, cluster.folder().resolve(name), Ports.free(), Ports.free(), others, List.of());
    return start(flags.with("--initial-cluster-state=auto"));
  }

  private Member start(MemberFlags flags) {
    var log = cluster.folder().resolve(flags.name() + "-joins.log");
    var member = new Member(Program.SAMPO, flags, log);
    started.add(member);
    member.start();
    Awaitility.await(member.name() + " votes")
        .ignoreExceptions()
        .until(() -> member.status().getLeader() != 0 && !member.status().getIsLearner());
    return member;
  }

  /// Its flags name nobody whom it could ask, so that it begins an empty cluster. Clients that used
  /// it would write to a cluster of its own.
  @Test
  void itDoesNotServeAnEmptyClusterBesideTheOthers() throws IOException {
    Member first = cluster.member(0);
    var _ = first.kv(Member.TIMEOUT).put(PutRequest.newBuilder().setKey(Bytes.of("k")).build());
    var others = "m1=" + first.flags().peerUrl();
    Member second = join("m2", others);
    join("m3", others);
    first.kill();
    Folders.delete(first.flags().dataDir());
    first.start();
    assertThat(first.awaitExit()).isEqualTo(1);
    assertThat(first.log())
        .anyMatch(line -> line.contains("has no data, and has been in the cluster before"));
    first.start();
    assertThat(first.awaitExit()).isEqualTo(1);
    assertThat(first.logLines("To serve these data instead")).isNotEmpty();

    Folders.delete(first.flags().dataDir());
    var today = others + ",m2=" + second.flags().peerUrl();
    Member back = start(first.flags().inCluster(today).with("--initial-cluster-state=existing"));
    var read = RangeRequest.newBuilder().setKey(Bytes.of("k")).build();
    assertThat(back.kv(Member.TIMEOUT).range(read).getCount()).isOne();
  }
}
