package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;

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
}
