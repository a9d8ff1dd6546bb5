package sampo.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.Member;
import sampo.fixture.ManualTime;

/// Any process that reaches the peer port can send a note, so little of it is kept.
final class WaitingMembersTest {

  private final ManualTime time = new ManualTime();
  private final WaitingMembers waiting =
      new WaitingMembers(
          () -> List.of(Member.newBuilder().setID(10).addPeerURLs("https://m2:2380").build()),
          time);

  @Test
  void aNoteEndsUnlessItIsRepeated() {
    waiting.accept(WaitingMembers.note("m2:2380", "waits for m1"));
    assertThat(waiting.reasons(_ -> false)).isEqualTo(Map.of("a", "waits for m1"));
    time.advance(Duration.ofSeconds(16));
    assertThat(waiting.reasons(_ -> false)).isEmpty();
  }

  @Test
  void onlyOneShortLineOfAnAbsentMemberIsKept() {
    waiting.accept(WaitingMembers.note("m9:2380", "waits"));
    waiting.accept(ByteString.copyFromUtf8("m2:2380"));
    assertThat(waiting.reasons(_ -> false)).isEmpty();
    waiting.accept(WaitingMembers.note("m2:2380", "a\n" + "b".repeat(100_000)));
    assertThat(waiting.reasons(_ -> false).get("a")).hasLineCount(1).hasSizeLessThan(3000);
    assertThat(waiting.reasons(_ -> true)).isEmpty();
  }
}
