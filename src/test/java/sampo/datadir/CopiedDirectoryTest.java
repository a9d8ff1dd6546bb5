package sampo.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.SampoNode;
import sampo.config.InvalidSettings;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.Nodes;
import sampo.storage.Directories;
import sampo.storage.Volumes;

/// A whole member on files that an operator has copied, swapped or cleaned up.
@Tag("slow")
final class CopiedDirectoryTest {

  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  private final Nodes nodes = new Nodes();
  private final Path member = nodes.directory.resolve("m1/member");

  CopiedDirectoryTest() throws IOException {}

  @AfterEach
  void close() {
    nodes.close();
  }

  private SampoNode node() {
    return nodes.nodes.getFirst();
  }

  private void put(String key, int bytes) {
    var value = ByteString.copyFrom(new byte[bytes]);
    var _ =
        node()
            .kv()
            .put(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setValue(value)
                    .build())
            .join();
  }

  private List<String> keysAfterRestart() throws InterruptedException {
    nodes.restart(0);
    var all = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setKeysOnly(true).build();
    return node().kv().range(all).join().getKvsList().stream()
        .map(each -> each.getKey().toStringUtf8())
        .toList();
  }

  private static Map<Path, byte[]> copyOf(Path directory) throws IOException {
    var files = new TreeMap<Path, byte[]>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file :
          all.filter(Files::isRegularFile).filter(one -> !one.endsWith("reserve")).toList()) {
        files.put(directory.relativize(file), Files.readAllBytes(file));
      }
    }
    return files;
  }

  private void unpack(Map<Path, byte[]> files) throws IOException {
    for (var file : files.entrySet()) {
      Files.createDirectories(member.resolve(file.getKey()).getParent());
      Files.write(member.resolve(file.getKey()), file.getValue());
    }
  }

  private Map<Path, byte[]> coldCopy(int members) throws Exception {
    nodes.startCluster(members);
    put("saved", 1);
    node().close();
    var copy = copyOf(member);
    nodes.restart(0);
    return copy;
  }

  /// The later files include volumes, checkpoints of both indexes, and a note of damage.
  @Test
  void aColdCopyThatIsUnpackedOverLaterFilesIsServed() throws Exception {
    var copy = coldCopy(1);
    for (int i = 0; i < 20; i++) {
      put("later", 1_000_000);
    }
    node().close();
    new StampedDirectory(DataDirectory.store(member))
        .noteDamage("a row is corrupt", DirectoryManifest.read(member).store());
    unpack(copy);
    assertThat(keysAfterRestart()).containsExactly("saved");
    put("new", 1);
    assertThat(keysAfterRestart()).containsExactly("new", "saved");
  }

  @Test
  void aCopyOfARunningMemberWhoseStoreIsNewerThanItsJournalIsServed() throws Exception {
    nodes.startCluster(1);
    put("early", 1);
    var copy = copyOf(member);
    put("late", 1);
    copy.putAll(Maps.filterKeys(copyOf(member), file -> !file.startsWith("journal")));
    node().close();
    Directories.delete(member);
    unpack(copy);
    assertThat(keysAfterRestart()).containsExactly("early", "late");
  }

  /// A member with peers would set damaged files aside.
  @ParameterizedTest
  @ValueSource(strings = {"", "store", "journal"})
  void aMemberWhoseDirectoryIsSwappedStopsAndWritesNothingThere(String part) throws Exception {
    var copy = coldCopy(2);
    copy.keySet().removeIf(file -> !part.isEmpty() && !file.startsWith(part));
    Path swapped = member.resolve(part);
    Files.move(swapped, nodes.directory.resolve("old"));
    unpack(copy);
    var before = copyOf(swapped);
    var _ = node().kv().put(PutRequest.newBuilder().setKey(ALL).build());
    assertThatThrownBy(() -> node().whenStopped().toCompletableFuture().join())
        .hasMessageContaining("was moved, replaced or deleted while the member ran");
    assertThat(copyOf(swapped)).containsExactlyEntriesOf(before);
  }

  /// Without a checkpoint of its index, only the later events tell the journal its term and vote.
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aVolumeWhoseEntriesTheStoreHasIsNotNeeded(int volume) throws Exception {
    nodes.startCluster(1);
    for (int i = 0; i < 36; i++) {
      put("large", 1_000_000);
    }
    node().close();
    var volumes = List.copyOf(new Volumes(DataDirectory.journal(member)).all().values());
    assertThat(volumes).hasSize(3);
    for (Path file : Directories.list(volumes.get(volume))) {
      if (file.toString().endsWith(".log")) {
        Files.delete(file);
      }
    }
    if (volume == 1) {
      Directories.delete(DataDirectory.journalIndex(member));
    }
    assertThat(keysAfterRestart()).containsExactly("large");
    put("new", 1);
    assertThat(keysAfterRestart()).containsExactly("large", "new");
  }

  @Test
  void aJournalWithoutItsEndIsRejectedBeforeAnyDataChange() throws Exception {
    var _ = coldCopy(1);
    node().close();
    for (Path log : new Volumes(DataDirectory.journal(member)).newestLogs()) {
      Files.write(log, new byte[0]);
    }
    var before = copyOf(member);
    assertThatThrownBy(this::keysAfterRestart)
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContainingAll("the journal is damaged", "sampo snapshot restore");
    assertThat(copyOf(member)).containsExactlyEntriesOf(before);
  }
}
