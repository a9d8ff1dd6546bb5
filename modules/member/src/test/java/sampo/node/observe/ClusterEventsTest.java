package sampo.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.Member;
import sampo.fixture.ManualTime;

/// A member lists the changes that it has seen, and says since when.
final class ClusterEventsTest {

  private final ManualTime time = new ManualTime();
  private final List<AlarmMember> alarms = new ArrayList<>();
  private List<Member> members = List.of();
  private final ClusterEvents events =
      new ClusterEvents(() -> members, () -> alarms, () -> 0, time);

  private void become(Member.Builder member) {
    members = List.of(member.build());
    events.tick();
  }

  @Test
  void theLifeOfAMemberIsListedButNotWhatAStartupReplays() {
    var member = Member.newBuilder().setID(10).addPeerURLs("http://a").setIsLearner(true);
    events.tick();
    become(member);
    assertThat(events.report().since()).isNull();
    events.begin();
    become(member.setName("m4").addClientURLs("http://c"));
    become(member.setIsLearner(false));
    become(member.setPeerURLs(0, "http://b").setClientURLs(0, "http://d"));
    become(member.setID(11));
    assertThat(events.report().events())
        .extracting(one -> one.kind() + " " + one.member() + " " + one.detail())
        .containsExactly(
            "PROMOTED a ",
            "PEER_URLS a http://b",
            "CLIENT_URLS a http://d",
            "ADDED b http://b",
            "REMOVED a ");
  }

  @Test
  void aFullListSaysFromWhenItIsComplete() {
    events.begin();
    for (int i = 0; i <= ClusterEvents.KEPT / 2; i++) {
      time.advance(Duration.ofSeconds(1));
      alarms.add(AlarmMember.newBuilder().setAlarm(AlarmType.NOSPACE).build());
      events.tick();
      alarms.clear();
      events.tick();
    }
    assertThat(events.report().since()).isEqualTo(ManualTime.START.toEpochMilli() + 1000);
    assertThat(events.report().events())
        .hasSize(ClusterEvents.KEPT)
        .extracting(one -> one.kind() + " " + one.detail())
        .endsWith("RAISED NOSPACE", "DISARMED NOSPACE");
  }
}
