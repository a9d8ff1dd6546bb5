package sampo.node;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.cli.Commands;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Nodes;
import sampo.state.mvcc.Damage;

/// This class finds a running member that uses the members of its flags or of its startup, and one
/// that does not find its peers again with the URL from its data.
@Tag("slow")
final class ChangedMembersTest {

  private static final String[] NO_INITIAL_FLAGS = {
    "--initial-advertise-peer-urls=", "--initial-cluster=", "--initial-cluster-state="
  };

  @AutoClose private final Nodes cluster = new Nodes();

  ChangedMembersTest() throws IOException {}

  private void restart(int member, MemberFlags flags) throws InterruptedException {
    cluster.nodes.get(member).close();
    cluster.nodes.set(member, Nodes.start(flags));
    Nodes.awaitReady(cluster.nodes.get(member));
  }

  private void run(String... words) {
    await()
        .until(() -> Commands.output(cluster.flags(0).endpoint(), List.of(words)).exitCode() == 0);
  }

  /// Returns the flag with which the member listens at its new URL.
  private String update(String member) {
    String url = "http://127.0.0.1:" + Ports.free();
    run("member", "update", member, url);
    return "--listen-peer-urls=" + url;
  }

  @Test
  void aMemberRejoinsAtTheUrlInTheMemberList() throws Exception {
    cluster.startCluster(3);
    MemberFlags flags = cluster.flags(2);
    restart(2, flags.with(NO_INITIAL_FLAGS));
    Path file = flags.dataDir().resolve("member/members");
    byte[] outdated = Files.readAllBytes(file);

    restart(2, flags.with(update("m3")));

    cluster.nodes.get(2).close();
    MemberFlags missed = flags.with(update("m3"));
    restart(2, missed);

    // As after a rollback to a release that does not write the file.
    putAndStop(2);
    Files.write(file, outdated);
    restart(2, missed.with(NO_INITIAL_FLAGS).with("--name=renamed"));
  }

  /// The others have not restarted since their flags told them the new address of that member.
  @Test
  void aMemberReturnsToItsOldAddressAfterAllHaveMoved() throws Exception {
    cluster.startCluster(3);
    var members = List.of(0, 1, 2);
    members.forEach(this::put);
    cluster.nodes.forEach(SampoNode::close);
    var urls = Stream.generate(() -> "http://127.0.0.1:" + Ports.free()).limit(3).toList();
    String moved = "m1=%s,m2=%s,m3=%s".formatted(urls.get(0), urls.get(1), urls.get(2));
    for (int i : members) {
      var flags = cluster.flags(i).inCluster(moved);
      cluster.nodes.set(i, Nodes.start(at(flags, urls.get(i))));
    }
    cluster.nodes.forEach(Nodes::awaitReady);
    members.forEach(i -> run("member", "update", "m" + (i + 1), urls.get(i)));

    members.forEach(this::put);
    cluster.nodes.get(2).close();
    String old = "http://127.0.0.1:" + cluster.flags(2).peerPort();
    run("member", "update", "m3", old);
    restart(2, at(cluster.flags(2).inCluster(moved.replace(urls.get(2), old)), old));

    putAndStop(2);
  }

  private static MemberFlags at(MemberFlags flags, String url) {
    return flags.with("--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url);
  }

  /// The update needs the member that it moves for its quorum.
  @Test
  void oneOfTwoMembersWithTlsMovesWithoutInitialFlags() throws Exception {
    var urls = Stream.generate(() -> "https://127.0.0.1:" + Ports.free()).limit(3).toList();
    var flags = new ArrayList<MemberFlags>();
    for (int i = 0; i < 2; i++) {
      flags.add(
          MemberFlags.alone(cluster.directory, "m" + i)
              .inCluster("m0=%s,m1=%s".formatted(urls.get(0), urls.get(1)))
              .with("--peer-auto-tls", "--listen-peer-urls=" + urls.get(i)));
      cluster.nodes.add(
          Nodes.start(flags.get(i).with("--initial-advertise-peer-urls=" + urls.get(i))));
    }
    cluster.nodes.forEach(Nodes::awaitReady);
    var first = cluster.nodes.getFirst().status();
    int follower = first.self().equals(first.leader()) ? 1 : 0;
    var update = List.of("member", "update", "m" + follower, urls.get(2));
    var _ = Commands.output(flags.get(1 - follower).endpoint(), update);
    restart(
        follower,
        flags.get(follower).with(NO_INITIAL_FLAGS).with("--listen-peer-urls=" + urls.get(2)));
    putAndStop(follower);
  }

  private MemberFlags join(String name) throws InterruptedException {
    var flags =
        MemberFlags.alone(cluster.directory, name)
            .inCluster(cluster.flags(0).initialCluster())
            .with("--initial-cluster-state=auto");
    cluster.nodes.add(Nodes.start(flags));
    Nodes.awaitReady(cluster.nodes.getLast());
    await().until(() -> cluster.nodes.getFirst().status().voters().size() == cluster.nodes.size());
    return flags;
  }

  /// The learner has no store, so two equal stores are a majority.
  @Test
  void theFirstMemberFindsTheCorruptOneAmongThoseThatHaveJoined() throws Exception {
    cluster.startCluster(1, "--corrupt-check-time=200ms");
    join("m2");
    MemberFlags third = join("m3");
    run("member", "add", "m4", "--learner", "--peer-urls=http://127.0.0.1:" + Ports.free());
    putAndStop(2);
    Damage.value(third.dataDir().resolve("member/store"), "key");
    cluster.nodes.set(2, Nodes.start(third.with("--feature-gates=InitialCorruptCheck=false")));
    await().until(() -> Files.exists(third.dataDir().resolve("member/store.damaged")));
    run("put", "key", "writable");
  }

  private void putAndStop(int member) {
    put(member);
    cluster.nodes.get(member).close();
  }

  /// The member has applied all earlier entries afterwards.
  private void put(int member) {
    var key = ByteString.copyFromUtf8("key");
    var put = PutRequest.newBuilder().setKey(key).setValue(key).build();
    await()
        .ignoreExceptions()
        .until(() -> cluster.nodes.get(member).kv().put(put).get().hasHeader());
  }
}
