package sampo.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.config.Identity;
import sampo.config.flags.Flags;
import sampo.fixture.ManualTime;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.storage.JavaLevelDb;

/// A member that was added to a cluster, and restarts before its store names the members.
final class JoinedMembersTest {

  @TempDir private Path dataDir;

  private DataDirectory claim(Identity joined) {
    var flags =
        Flags.parse(
            "--name=b",
            "--data-dir=" + dataDir,
            "--initial-cluster-state=existing",
            "--initial-advertise-peer-urls=http://127.0.0.1:2",
            "--initial-cluster=a=http://127.0.0.1:1,b=http://127.0.0.1:2");
    return DataDirectory.claim(
        joined == null ? flags : flags.identifiedAs(joined), new ManualTime());
  }

  /// As the first pod of the chart after the loss of its volume. Alone, it would elect itself.
  @Test
  void aMemberWhoseFlagsNameOnlyItselfStillKnowsThoseThatItHasJoined() {
    var flags =
        Flags.parse("--data-dir=" + dataDir, "--initial-cluster-state=auto", "--leave-on-scale-in");
    var self = flags.memberId();
    var other = new MemberId(8);
    var urls = Map.of(other, List.of("http://127.0.0.1:1"), self, List.of(Flags.PEER_URL));
    var members = new Membership(List.of(other, self), List.of(), Set.of(), urls);
    try (var claimed =
        DataDirectory.claim(
            flags.identifiedAs(new Identity(7, self, members, Identity.Basis.ASSUMED)),
            new ManualTime())) {
      JavaLevelDb.open(DataDirectory.journal(DataDirectory.of(dataDir))).close();
      JavaLevelDb.open(DataDirectory.store(DataDirectory.of(dataDir))).close();
      claimed.confirm();
    }
    try (var claimed = DataDirectory.claim(flags, new ManualTime())) {
      assertThat(claimed.settings().initialCluster().membership().peersOf(self))
          .containsExactly(other);
    }
  }

  @Test
  void itKnowsTheIdsOfAllMembersWithoutAskingAgain() {
    var leader = new MemberId(8);
    var self = new MemberId(9);
    var urls = Map.of(leader, List.of("http://127.0.0.1:1"), self, List.of("http://127.0.0.1:2"));
    var members = new Membership(List.of(leader), List.of(self), Set.of(), urls);
    try (var claimed = claim(new Identity(7, self, members, Identity.Basis.ASSUMED))) {
      JavaLevelDb.open(DataDirectory.journal(DataDirectory.of(dataDir))).close();
      JavaLevelDb.open(DataDirectory.store(DataDirectory.of(dataDir))).close();
      claimed.confirm();
    }
    try (var claimed = claim(null)) {
      assertThat(claimed.settings().memberId()).isEqualTo(self);
      assertThat(claimed.settings().initialCluster().membership()).isEqualTo(members);
    }
  }
}
