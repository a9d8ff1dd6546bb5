package sampo.components;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import sampo.config.HttpUrl;
import sampo.config.Identity;
import sampo.config.Settings;
import sampo.config.flags.Flags;
import sampo.raft.MemberId;
import sampo.raft.Membership;

/// The flags say where the peers are only if this member has moved, and only until the log says it.
final class MovedPeersTest {

  private static final MemberId M1 = new MemberId(1);
  private static final MemberId M2 = new MemberId(2);
  private static final Map<MemberId, String> NAMES = Map.of(M1, "m1", M2, "m2");

  /// The flags of m1, with the hosts of both members.
  private static Settings flags(String first, String second) {
    String own = "http://" + first + ":2380";
    return Flags.parse(
            "--name=m1",
            "--listen-peer-urls=http://127.0.0.1:2380",
            "--initial-advertise-peer-urls=" + own,
            "--initial-cluster=m1=" + own + ",m2=http://" + second + ":2380")
        .identifiedAs(new Identity(7, M1, null));
  }

  private static Membership members(String first, String second) {
    var urls = new TreeMap<MemberId, List<String>>();
    urls.put(M1, List.of("http://" + first + ":2380"));
    urls.put(M2, List.of("http://" + second + ":2380"));
    return new Membership(List.of(M1, M2), List.of(), Set.of(), urls);
  }

  private static String address(String host) {
    return NodeConfig.address(HttpUrl.parse("http://" + host + ":2380"));
  }

  @Test
  void allMembersHaveMoved() {
    var moved = MovedPeers.of(flags("new1", "new2"), members("old1", "old2"), NAMES::get);
    assertThat(moved.addresses(members("old1", "old2")))
        .isEqualTo(Map.of(M1, address("new1"), M2, address("new2")));
    assertThat(moved.addresses(members("new1", "newer2")))
        .isEqualTo(Map.of(M1, address("new1"), M2, address("newer2")));
  }

  @Test
  void oldFlagsDoNotHideAPeerThatHasMoved() {
    var stayed = MovedPeers.of(flags("old1", "old2"), members("old1", "new2"), NAMES::get);
    assertThat(stayed.addresses(members("old1", "new2"))).containsEntry(M2, address("new2"));
  }

  @Test
  void aMemberWithoutANameStaysWhereItWas() {
    var moved = MovedPeers.of(flags("new1", "new2"), members("old1", "old2"), _ -> null);
    assertThat(moved.addresses(members("old1", "old2"))).containsEntry(M2, address("old2"));
  }
}
