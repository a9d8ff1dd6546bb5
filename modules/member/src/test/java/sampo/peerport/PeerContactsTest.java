package sampo.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;

/// How long the connection to each peer has held.
final class PeerContactsTest {

  private static final MemberId OTHER = new MemberId(2);

  private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - seconds(10));
  private final PeerContacts contacts = new PeerContacts(now::get);

  @Test
  void aConnectionHoldsSinceTheFirstMessageAfterTheLastGap() {
    long start = now.get();
    assertThat(contacts.holdSince(OTHER, start)).isFalse();
    contacts.heard(OTHER);
    pass(1);
    assertThat(contacts.holdSince(OTHER, start)).isFalse();
    assertThat(contacts.holdSince(OTHER, start + 1)).isTrue();
    pass(2);
    contacts.heard(OTHER);
    pass(3);
    assertThat(contacts.holdSince(OTHER, start + 1)).isTrue();
    pass(1);
    assertThat(contacts.holdSince(OTHER, start + 1)).isFalse();
    long again = now.get();
    contacts.heard(OTHER);
    assertThat(contacts.holdSince(OTHER, start + 1)).isFalse();
    assertThat(contacts.holdSince(OTHER, again + 1)).isTrue();
  }

  private void pass(long seconds) {
    now.addAndGet(seconds(seconds));
  }

  private static long seconds(long count) {
    return TimeUnit.SECONDS.toNanos(count);
  }
}
