package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.api.ask.AskProtocol;
import sampo.client.ClientSettings;
import sampo.client.HeldRequest;
import sampo.client.TinyCluster;
import sampo.client.TinyMember;
import sampo.etcd.EtcdError;

/// The lease on a member of Sampo over remoting. Its leases end only when a test revokes them.
final class SampoLeaseTest extends LeaseRules {

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();

  @Override
  ClientSettings settings(ClientSettings defaults) {
    return defaults.withContactPoints(member.address());
  }

  @Override
  void silenceMembers() {
    member.close();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void anOwnerIsNotRefusedByTheKeyThatItIsStillReleasing() {
    var lease = lease("one");
    assertThat(get(lease.acquire())).isTrue();
    var release = new HeldRequest(member, AskProtocol.Kind.LEASE_REVOKE);
    var _ = lease.release();
    release.awaitArrival();

    var again = lease.acquire();
    assertThat(get(lease("two").acquire())).isFalse();
    release.respond(EtcdError.TIMEOUT);

    assertThat(get(again)).isTrue();
  }

  @Test
  void aReleaseAlsoEndsAnAttemptThatWaitsForAnEarlierRelease() {
    var lease = lease("one");
    var read = new HeldRequest(member, AskProtocol.Kind.RANGE);
    var first = lease.acquire();
    read.awaitArrival();
    var _ = lease.release();
    var second = lease.acquire();
    var released = lease.release();

    read.respond(EtcdError.TIMEOUT);

    assertThat(List.of(get(first), get(second), get(released))).containsExactly(false, false, true);
    assertThat(get(lease("two").acquire())).isTrue();
  }
}
