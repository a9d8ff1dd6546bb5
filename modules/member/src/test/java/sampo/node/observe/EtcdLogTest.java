package sampo.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import actors.RaftStatus;
import actors.RoleName;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import sampo.config.Settings;
import sampo.config.flags.Flags;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.Member;
import sampo.raft.MemberId;

/// The lines of etcd's log are written once, when they become true.
final class EtcdLogTest {

  private static final MemberId PEER = new MemberId(0xabc);

  private final Logger logger = (Logger) LoggerFactory.getLogger("sampo.etcd");
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final Settings settings =
      Flags.parse("--name=m1", "--initial-cluster=m1=http://localhost:2380");
  private final MemberId self = settings.memberId();

  private RaftStatus raft = status(RoleName.RECOVERING, 0, null);
  private final List<Member> members = new ArrayList<>();
  private final Set<MemberId> connected = new HashSet<>();
  private final List<AlarmMember> alarms = new ArrayList<>();
  private boolean published;
  private boolean removed;
  private long compacted = 5;
  private final CompletableFuture<Void> swept = new CompletableFuture<>();

  private final EtcdLog log =
      new EtcdLog(
          settings,
          new EtcdLog.State(
              () -> raft,
              () -> members,
              connected::contains,
              () -> alarms,
              () -> published,
              () -> removed,
              () -> compacted,
              () -> swept));

  private RaftStatus status(RoleName role, long term, @Nullable MemberId leader) {
    return new RaftStatus(self, role, term, leader, 0, 0, 0, 0, List.of(), true, false, false);
  }

  @BeforeEach
  void listen() {
    lines.start();
    logger.addAppender(lines);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(lines);
  }

  /// The lines since the last call.
  private List<String> written() {
    log.tick();
    log.tick();
    var written = lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    lines.list.clear();
    return written;
  }

  @Test
  void electionsAreLogged() {
    assertThat(written()).isEmpty();
    raft = status(RoleName.FOLLOWER, 1, null);
    assertThat(written()).containsExactly(self + " became follower at term 1");
    raft = status(RoleName.LEADER, 2, self);
    assertThat(written())
        .containsExactly(
            self + " became leader at term 2",
            "raft.node: " + self + " elected leader " + self + " at term 2");
    raft = status(RoleName.FOLLOWER, 3, PEER);
    assertThat(written())
        .containsExactly(
            self + " became follower at term 3",
            "raft.node: " + self + " changed leader from " + self + " to abc at term 3");
    raft = status(RoleName.FOLLOWER, 3, null);
    assertThat(written()).containsExactly("raft.node: " + self + " lost leader abc at term 3");
  }

  @Test
  void membersAndTheirConnectionsAreLogged() {
    var peer = Member.newBuilder().setID(PEER.value()).addPeerURLs("http://p:1").setIsLearner(true);
    members.add(peer.build());
    assertThat(written()).containsExactly("added member");
    connected.add(PEER);
    assertThat(written())
        .containsExactly(
            "peer became active", "established TCP streaming connection with remote peer");
    connected.clear();
    assertThat(written())
        .containsExactly(
            "lost TCP streaming connection with remote peer",
            "peer became inactive (message send to peer failed)");
    members.set(0, peer.setIsLearner(false).build());
    assertThat(written()).containsExactly("promote member");
    members.set(0, peer.setPeerURLs(0, "http://p:2").build());
    assertThat(written()).containsExactly("updated member");
    members.clear();
    assertThat(written()).containsExactly("removed member");
  }

  @Test
  void theRestIsLoggedOnce() {
    published = true;
    assertThat(written()).containsExactly("published local member to cluster through raft");
    alarms.add(AlarmMember.newBuilder().setAlarm(AlarmType.NOSPACE).setMemberID(1).build());
    assertThat(written()).containsExactly("alarm raised");
    compacted = 7;
    assertThat(written()).isEmpty();
    swept.complete(null);
    assertThat(written()).containsExactly("finished scheduled compaction");
    removed = true;
    assertThat(written())
        .containsExactly("server error", "data-dir used by this member must be removed");
  }
}
