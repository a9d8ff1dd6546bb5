package sampo.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.config.HttpUrl;
import sampo.config.flags.Flags;
import sampo.raft.MemberId;
import sampo.raft.Membership;

/// The directory belongs to `a` at 127.0.0.1:1, whose peer is at 127.0.0.2:1.
final class PeerUrlChoiceTest {

  private static final MemberId A = new MemberId(1);
  private static final MemberId B = new MemberId(2);
  private static final Membership BOTH =
      new Membership(
          List.of(A, B),
          List.of(),
          Set.of(),
          Map.of(A, List.of("http://127.0.0.1:1"), B, List.of("http://127.0.0.2:1")));

  private static PeerUrlChoice choice(String name, String listen, String flag, String usedFlag) {
    var flags =
        Flags.parse(
            "--name=" + name,
            "--listen-peer-urls=http://" + listen,
            "--initial-advertise-peer-urls=" + (flag == null ? "" : "http://" + flag));
    return new PeerUrlChoice(flags, new StoredMembers(7, A, "a", BOTH, usedFlag, ""));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      textBlock =
          """
          # case,          name, listens at,  flag,        used flag,   chosen,         asks
          unchanged,          a, 127.0.0.1:1, 127.0.0.1:1, 127.0.0.1:1, 127.0.0.1:1,    false
          no flag,            a, 0.0.0.0:1,   ,            '',          127.0.0.1:1,    false
          renamed,            c, 127.0.0.1:1, ,            '',          127.0.0.1:1,    false
          another name,       b, 0.0.0.0:1,   ,            '',          localhost:2380, false
          the peer's socket,  a, 127.0.0.2:1, ,            '',          127.0.0.2:1,    false
          another port,       a, 127.0.0.1:2, ,            '',          127.0.0.1:1,    true
          new flag,           a, 0.0.0.0:1,   new:1,       127.0.0.1:1, new:1,          false
          new flag with NAT,  a, 127.0.0.1:1, new:2,       127.0.0.1:1, new:2,          true
          outdated flag,      a, 0.0.0.0:1,   old:1,       old:1,       127.0.0.1:1,    true
          has not moved,      a, 0.0.0.0:2,   old:2,       old:2,       old:2,          false
          0.4.0 and outdated, a, 127.0.0.1:1, old:2,       ,            127.0.0.1:1,    true
          0.4.0 and new,      a, 0.0.0.0:1,   new:1,       ,            new:1,          false
          """)
  void theStoredUrlCountsUnlessTheFlagIsNew(
      String label,
      String name,
      String listen,
      String flag,
      String used,
      String url,
      boolean asks) {
    var choice = choice(name, listen, flag, used);
    assertThat(choice.url().address()).isEqualTo(url);
    assertThat(choice.isInDoubt()).isEqualTo(asks);
  }

  @Test
  void theUrlThatAPeerListsMustAgreeWithTheFlags() {
    var moved = choice("a", "127.0.0.1:2", null, "");
    assertThat(moved.missedUpdate(List.of("http://new:2"), false))
        .map(HttpUrl::host)
        .contains("new");
    assertThat(moved.missedUpdate(List.of("http://new:3"), true)).isEmpty();

    var movedBack = choice("a", "0.0.0.0:1", "old:1", "old:1");
    assertThat(movedBack.missedUpdate(List.of("http://old:1"), true)).isPresent();
    assertThat(movedBack.missedUpdate(List.of("http://old:1"), false)).isEmpty();
  }

  @Test
  void aMemberBehindNatDoesNotAskAgain() {
    var first = choice("a", "127.0.0.1:2", null, "");
    var reached =
        new StoredMembers(7, A, "a", BOTH, "", PeerUrlChoice.binding(first.url(), first.flags()));
    assertThat(new PeerUrlChoice(first.flags(), reached).isInDoubt()).isFalse();
  }

  @Test
  void aSingleMemberAtTheDefaultUrlAdvertisesThat() {
    var alone = new StoredMembers(7, A, "a", BOTH.only(A), "", "");
    assertThat(new PeerUrlChoice(Flags.parse("--name=a"), alone).url()).hasToString(Flags.PEER_URL);
  }
}
