package sampo.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import process.fixture.MemberFlags;
import sampo.SampoNode;
import sampo.backup.file.BackupFile;
import sampo.config.Settings;
import sampo.config.flags.Flags;
import sampo.datadir.IdleDirectory;
import sampo.datadir.RestoredDirectory;
import sampo.datadir.StoredMembers;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Defaults;
import sampo.raft.Lineage;
import sampo.service.request.Caller;
import sampo.state.mvcc.Store;
import sampo.storage.NativeLevelDb;

/// This class finds a forced member whose log can still rebuild the store without the bump.
@Tag("slow")
@Timeout(240)
final class ForcedClusterTest {

  private static final String FORCE = "--force-new-cluster=true";
  private static final String BUMP = "--force-new-cluster-bump-amount=";

  @TempDir private Path directory;
  private MemberFlags flags;

  @BeforeEach
  void chooseFlags() {
    flags = MemberFlags.alone(directory, "m1");
  }

  private Settings settings(String... more) {
    return Flags.parse(flags.with(more).words().toArray(String[]::new));
  }

  /// Starts the member, and returns the revision of one write.
  private static long put(Settings settings) throws Exception {
    try (var node = SampoNode.start(settings)) {
      node.whenReady().toCompletableFuture().get();
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
      return node.kv().put(put, Caller.inside(Runnable::run)).get().getHeader().getRevision();
    }
  }

  private Path store() {
    return flags.dataDir().resolve("member/store");
  }

  private Lineage lineage() {
    try (var store = Store.open(NativeLevelDb.open(store()), Defaults.storeLimits())) {
      return store.lineage();
    }
  }

  private long clusterId() throws IOException {
    return new IdleDirectory(flags.dataDir()).clusterId();
  }

  @Test
  void aContinuationThatIsRunAgainBumpsOnceAndKeepsItsParent() throws Exception {
    assertThat(put(settings())).isEqualTo(2);
    long parent = lineage().timeline();
    new IdleDirectory(flags.dataDir()).noteContinuing(1000);
    ForcedCluster.run(settings(), 1000);
    assertThat(put(settings())).isEqualTo(1001);
    assertThat(lineage().origins())
        .singleElement()
        .returns(parent, Lineage.Origin::timeline)
        .returns(2L, Lineage.Origin::revision);
  }

  @Test
  void theLogCannotRebuildTheStoreWithoutTheBump() throws Exception {
    assertThat(put(settings(FORCE))).as("without data").isEqualTo(2);
    assertThat(put(settings(FORCE))).as("without a bump").isEqualTo(3);
    ForcedCluster.run(settings(), 1000);
    long cluster = clusterId();
    Files.move(store(), directory.resolve("aside"));
    assertThatThrownBy(() -> put(settings(FORCE))).hasMessageContaining("has lost its store");
    assertThat(clusterId()).isEqualTo(cluster);
    assertThatThrownBy(() -> put(settings())).hasMessageContaining("put it back");
    Files.move(store(), directory.resolve("empty"));
    Files.move(directory.resolve("aside"), store());
    assertThat(put(settings())).isEqualTo(1001);
  }

  @Test
  void aDirectoryContinuesUnderAnotherNameAndAddressOnlyIfItIsForced() throws Exception {
    assertThat(put(settings())).isEqualTo(2);
    var old = flags;
    flags = MemberFlags.alone(directory, "m2");
    Files.move(old.dataDir(), flags.dataDir());

    assertThatThrownBy(() -> put(settings()))
        .hasMessageContainingAll("--name=m1", old.peerUrl(), "--force-new-cluster");
    var log = new ListAppender<ILoggingEvent>();
    var logger = (Logger) LoggerFactory.getLogger("sampo.node");
    log.start();
    logger.addAppender(log);
    try {
      assertThat(put(settings(FORCE, BUMP + 1000))).isEqualTo(1003);
    } finally {
      logger.detachAppender(log);
    }
    assertThat(log.list).noneMatch(line -> line.getMessage().contains("sampo member update"));
    assertThat(put(settings())).as("without the flag").isEqualTo(1004);
    var stored = StoredMembers.find(settings());
    assertThat(stored.members().urlsOf(stored.self())).containsExactly(flags.peerUrl());
  }

  @Test
  void aRestoredMemberThatNeverHadATermIsForcedOnce() throws Exception {
    flags = MemberFlags.together(List.of(flags, MemberFlags.alone(directory, "m2"))).getFirst();
    try (var in = new GZIPInputStream(getClass().getResourceAsStream("/etcd/3.7-full.db.gz"));
        var backup = BackupFile.open(in, "backup", BackupFile.Digest.IGNORED, directory);
        var restored = RestoredDirectory.begin(flags.dataDir())) {
      restored.fill(backup, backup.verify(), backup.digest(), 0, null);
    }
    assertThatThrownBy(() -> ForcedCluster.runIfSet(settings(FORCE, BUMP + Long.MAX_VALUE)))
        .hasMessageContaining("can be at most");
    long old = clusterId();
    Settings forRestarts = ForcedCluster.runIfSet(settings(FORCE, BUMP + 1000));
    long forced = clusterId();
    try (var node = SampoNode.start(forRestarts)) {
      node.whenReady().toCompletableFuture().get();
    }
    assertThat(clusterId()).isEqualTo(forced).isNotEqualTo(old);
    try (var store = Store.open(NativeLevelDb.open(store()), Defaults.storeLimits())) {
      assertThat(store.view().compactRevision()).isEqualTo(1017);
    }
  }
}
