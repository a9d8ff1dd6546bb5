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
  private static final Membership OLD = members("old1", "old2");

  /// The flags of m1, with the hosts of both members.
  private static Settings flags(String first, String second) {
    String own = "http://" + first + ":2380";
    return Flags.parse(
            "--name=m1",
            "--listen-peer-urls=http://127.0.0.1:2380",
            "--initial-advertise-peer-urls=" + own,
            "--initial-cluster=m1=" + own + ",m2=http://" + second + ":2380")
        .identifiedAs(new Identity(7, M1, null, Identity.Basis.ASSUMED));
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
    var moved = MovedPeers.of(flags("new1", "new2"), OLD, NAMES::get);
    assertThat(moved.addresses(OLD, OLD))
        .isEqualTo(Map.of(M1, address("new1"), M2, address("new2")));
    assertThat(moved.addresses(members("new1", "newer2"), OLD))
        .isEqualTo(Map.of(M1, address("new1"), M2, address("newer2")));
  }

  @Test
  void aPeerReturnsToItsOldAddress() {
    var moved = MovedPeers.of(flags("new1", "new2"), OLD, NAMES::get);
    var back = members("new1", "old2");
    assertThat(moved.addresses(back, members("new1", "new2"))).containsEntry(M2, address("old2"));
    assertThat(moved.addresses(back, back)).containsEntry(M2, address("old2"));
  }

  @Test
  void aPeerGetsTheOldAddressOfAnother() {
    var moved = MovedPeers.of(flags("new1", "new2"), OLD, NAMES::get);
    assertThat(moved.addresses(members("new1", "old1"), OLD)).containsEntry(M2, address("old1"));
  }

  @Test
  void theFlagsCountAgainIfAnUpdateIsNotCommitted() {
    var moved = MovedPeers.of(flags("new1", "new2"), OLD, NAMES::get);
    assertThat(moved.addresses(members("old1", "other"), OLD)).containsEntry(M2, address("other"));
    assertThat(moved.addresses(OLD, OLD)).containsEntry(M2, address("new2"));
  }

  @Test
  void oldFlagsDoNotHideAPeerThatHasMoved() {
    var stayed = MovedPeers.of(flags("old1", "old2"), members("old1", "new2"), NAMES::get);
    assertThat(stayed.addresses(members("old1", "new2"), OLD)).containsEntry(M2, address("new2"));
  }

  @Test
  void aMemberWithoutANameStaysWhereItWas() {
    var moved = MovedPeers.of(flags("new1", "new2"), OLD, _ -> null);
    assertThat(moved.addresses(OLD, OLD)).containsEntry(M2, address("old2"));
  }
}
