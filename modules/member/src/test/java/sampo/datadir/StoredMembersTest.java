package sampo.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.config.InitialCluster;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.Settings.ClusterState;
import sampo.config.flags.Configuration;
import sampo.config.flags.Flags;
import sampo.fixture.ManualTime;
import sampo.node.MemberStartup;
import sampo.raft.Membership;
import sampo.storage.JavaLevelDb;

/// The members in a data directory outrank the `--initial-` flags of its member `a`.
final class StoredMembersTest {

  private static final String URL = "http://127.0.0.1:1";
  private static final String ADVERTISED = "--initial-advertise-peer-urls=" + URL;
  private static final String ALONE = "a=" + URL;
  private static final String BOTH = ALONE + ",b=http://127.0.0.1:2";

  @TempDir private Path dataDir;

  private Settings flags(String more) {
    var usual = Stream.of("--name=a", "--data-dir=" + dataDir, "--listen-peer-urls=" + URL);
    return Flags.parse(Stream.concat(usual, Stream.of(more.split(" "))).toArray(String[]::new));
  }

  private DataDirectory claim(String cluster) {
    return DataDirectory.claim(
        flags(ADVERTISED + " --initial-cluster=" + cluster), new ManualTime());
  }

  private static Membership members(String cluster) {
    return InitialCluster.parse(cluster, "etcd-cluster").membership();
  }

  private Path file(String name) {
    return DataDirectory.of(dataDir).resolve(name);
  }

  /// The member starts with some members in its flags, and stops with some in its log.
  private void run(String flagged, String logged) {
    try (var claimed = claim(flagged)) {
      JavaLevelDb.open(file("journal")).close();
      JavaLevelDb.open(file("store")).close();
      claimed.confirm();
      claimed.members().follow(members(logged));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--initial-cluster-token=other",
        "--initial-cluster-state=auto",
        "--initial-cluster=",
        "--initial-cluster=" + BOTH,
        "--listen-peer-urls=https://127.0.0.1:1 --peer-auto-tls",
        ADVERTISED,
        ADVERTISED + " --initial-cluster=b=http://127.0.0.1:2",
        ADVERTISED + " --initial-cluster=a=http://127.0.0.1:3",
        ADVERTISED + " --initial-cluster=a=https://127.0.0.1:1",
        ADVERTISED + " --initial-cluster-state=auto --initial-cluster=c=" + URL
      })
  void aMemberKeepsItsUrlAndItsPeersAndCannotBootstrap(String more) throws Exception {
    run(BOTH, BOTH);
    Settings decided = MemberStartup.run(flags(more));
    assertThat(decided.initialAdvertisePeerUrls().getFirst().address()).isEqualTo("127.0.0.1:1");
    assertThat(decided.initialClusterState()).isIn(ClusterState.EXISTING, ClusterState.JOINING);
    try (var claimed = DataDirectory.claim(decided, new ManualTime())) {
      claimed.requireOwn(decided, null, null);
      assertThat(claimed.settings().initialCluster().membership()).isEqualTo(members(BOTH));
    }
  }

  @Test
  void theFlagsAreCheckedWhileNoDataNameTheMembers() throws IOException {
    String wrong = "b=http://127.0.0.1:2";
    claim(BOTH).close();
    assertThatThrownBy(() -> MemberStartup.run(flags("--initial-cluster=" + wrong)))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining("has no member of this --name");
    run(BOTH, BOTH);
    Files.writeString(file("members"), "corrupt");
    assertThatThrownBy(() -> claim(wrong)).hasMessageContaining("has no member of this --name");
  }

  @Test
  void aSurvivorNeedsNoInitialFlag() throws Exception {
    run(BOTH, BOTH);
    var flags =
        Configuration.parse(
            "--name=a",
            "--data-dir=" + dataDir,
            "--listen-peer-urls=" + URL,
            "--continue-from=a@7");
    Settings decided = MemberStartup.run(flags.settings());
    assertThat(decided.initialAdvertisePeerUrls().getFirst()).hasToString(URL);
    assertThat(decided.initialClusterState()).isEqualTo(ClusterState.JOINING);
  }

  @Test
  void otherFlagsAreAlwaysChecked() {
    run(BOTH, BOTH);
    assertThatThrownBy(() -> flags("--initial-cluster= --election-timeout=1"))
        .hasMessageContaining("--election-timeout");
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", "store"})
  void theFirstMemberOfAGrownClusterRepairsItself(String component) throws IOException {
    run(ALONE, BOTH);
    Files.delete(file(component + "/CURRENT"));
    claim(ALONE).close();
    assertThat(file(component + ".damaged")).exists();
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", "store"})
  void theLastMemberOfAClusterKeepsItsFiles(String component) throws IOException {
    run(BOTH, ALONE);
    Files.delete(file(component + "/CURRENT"));
    assertThatThrownBy(() -> claim(BOTH)).hasMessageContaining("CURRENT is missing");
    assertThat(file(component + ".damaged")).doesNotExist();
  }

  /// An older release leaves the file as it was.
  @Test
  void aFileFromBeforeARollbackDoesNotMakeAMemberTheOnlyOne() throws IOException {
    run(ALONE, ALONE);
    byte[] before = Files.readAllBytes(file("members"));
    run(ALONE, BOTH);
    Files.write(file("members"), before);
    try (var claimed = claim(BOTH)) {
      assertThat(claimed.settings().initialCluster().membership()).isEqualTo(members(BOTH));
    }
  }

  @Test
  void flagsThatStandInForLostDataCanBeCorrected() throws IOException {
    run(BOTH, BOTH);
    Files.delete(file("members"));
    run(ALONE, ALONE);
    try (var claimed = claim(BOTH)) {
      assertThat(claimed.repairsStore()).isTrue();
    }
  }
}
