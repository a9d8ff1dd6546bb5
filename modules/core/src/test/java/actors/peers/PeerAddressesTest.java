package actors.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;

/// Whom a member regards as its peers while the members of the cluster change.
final class PeerAddressesTest {

  private static final MemberId A = new MemberId(1);
  private static final MemberId B = new MemberId(2);
  private static final MemberId C = new MemberId(3);

  private final PeerAddresses addresses =
      new PeerAddresses(7, Map.of(A, "pekko://sampo@a:1", B, "pekko://sampo@b:1"));

  @Test
  void aMemberThatOnlyPeersKnowIsAPeer() {
    addresses.learn(Map.of(A, "pekko://sampo@a:1", C, "pekko://sampo@c:1"));
    assertThat(addresses.members())
        .isEqualTo(Map.of(A, "pekko://sampo@a:1", B, "pekko://sampo@b:1", C, "pekko://sampo@c:1"));
    addresses.follow(Map.of(A, "pekko://sampo@a:1", B, "pekko://sampo@b:1"));
    assertThat(addresses.members()).doesNotContainKey(C);
  }

  @Test
  void whatIsNoAddressIsNotLearned() {
    for (var garbage :
        new String[] {"", "c", "pekko://sampo", "pekko://sampo@c:1" + "x".repeat(400)}) {
      addresses.learn(Map.of(C, garbage));
      assertThat(addresses.members()).as(garbage).doesNotContainKey(C);
    }
  }

  /// It has to learn of its removal from the log.
  @Test
  void aRemovedMemberStaysAPeerForAWhile() {
    addresses.follow(Map.of(A, "pekko://sampo@a:1"));
    assertThat(addresses.isPeer(B, A)).isTrue();
    for (int i = 0; i < 5; i++) {
      addresses.forgetRemoved();
    }
    assertThat(addresses.isPeer(B, A)).isFalse();
    addresses.learn(Map.of(B, "pekko://sampo@b:1"));
    assertThat(addresses.isPeer(B, A)).isFalse();
  }

  @Test
  void aMemberThatHasMovedHasItsNewAddressAtOnce() {
    addresses.follow(Map.of(A, "pekko://sampo@a:1", B, "elsewhere"));
    assertThat(addresses.members()).containsEntry(B, "elsewhere");
  }
}
