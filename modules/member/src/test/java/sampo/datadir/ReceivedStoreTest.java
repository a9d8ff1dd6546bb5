package sampo.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.config.ApplicationConf;
import sampo.config.flags.Flags;
import sampo.fixture.Defaults;
import sampo.fixture.ManualTime;
import sampo.state.mvcc.RandomStore;
import sampo.state.mvcc.Store;
import sampo.storage.Directories;
import sampo.storage.NativeLevelDb;

/// A member whose store is replaced has either the old one or the new one after a crash, and never
/// a part of them.
final class ReceivedStoreTest {

  /// The entries that the stores have applied.
  private static final int OLD = 10;

  private static final int NEW = 500;

  private static final Config SETTINGS = ApplicationConf.load();

  @TempDir private Path folder;

  private Path member(String name) {
    return folder.resolve("member").resolve(name);
  }

  private DataDirectory claim() {
    return DataDirectory.claim(
        Flags.parse("--name=a", "--data-dir=" + folder, "--initial-cluster-token=t"),
        new ManualTime());
  }

  @BeforeEach
  void createOldStore() {
    try (var claimed = claim()) {
      NativeLevelDb.open(member("journal")).close();
      var store = Store.open(NativeLevelDb.open(member("store")), Defaults.storeLimits());
      for (int i = 1; i <= OLD; i++) {
        store.begin().commit(i, 1);
      }
      store.close();
      claimed.confirm();
    }
  }

  private static byte[] snapshot(int entries) {
    var random = new RandomStore(1);
    random.write(entries);
    var bytes = new ByteArrayOutputStream();
    try (var source = random.store().snapshot()) {
      for (byte[] piece = source.next(); piece != null; piece = source.next()) {
        bytes.writeBytes(piece);
      }
    }
    return bytes.toByteArray();
  }

  private static void restore(DataDirectory claimed, byte[] snapshot) throws IOException {
    claimed.received().restore(new ByteArrayInputStream(snapshot), SETTINGS);
  }

  /// Receives a store and accepts it, as a member does at its end.
  private void accept() throws IOException {
    try (var claimed = claim()) {
      restore(claimed, snapshot(NEW));
      claimed.acceptReceived(OLD);
    }
  }

  /// Starts the member twice, and checks which store it has. Nothing else is left.
  private void assertStartsWith(int applied) throws IOException {
    for (int start = 1; start <= 2; start++) {
      try (var claimed = claim()) {
        var store = Store.open(NativeLevelDb.open(member("store")), Defaults.storeLimits());
        assertThat(store.appliedIndex()).isEqualTo(applied);
        store.close();
        claimed.confirm();
      }
    }
    try (Stream<Path> files = Files.list(folder.resolve("member"))) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .doesNotContain("store.received", "store.next");
    }
  }

  @Test
  void anAcceptedStoreReplacesTheOldOne() throws IOException {
    accept();

    assertStartsWith(NEW);
  }

  @Test
  void aStoreThatWasAcceptedForOtherDataIsNotUsed() throws IOException {
    accept();
    new StampedDirectory(member("store.next")).stamp(1, 1);

    assertStartsWith(OLD);
  }

  @Test
  void aCrashWhileTheStoreArrivesLeavesTheOldOne() throws IOException {
    accept();
    Files.move(member("store.next"), member("store.received"));
    Files.delete(member("store.received").resolve("CURRENT"));

    assertStartsWith(OLD);
  }

  @Test
  void aCrashBeforeTheStoreIsAcceptedLeavesTheOldOne() throws IOException {
    try (var claimed = claim()) {
      restore(claimed, snapshot(NEW));
    }
    assertThat(member("store.received")).exists();

    assertStartsWith(OLD);
  }

  @ParameterizedTest
  @ValueSource(strings = {"store/CURRENT", "store", "store store-index"})
  void aCrashWhileTheStoreIsPutInPlaceLeavesTheNewOne(String deleted) throws IOException {
    accept();
    for (String part : deleted.split(" ", -1)) {
      Directories.delete(member(part));
    }

    assertStartsWith(NEW);
  }

  @Test
  void aCrashBeforeTheFirstUseOfTheNewStoreKeepsIt() throws IOException {
    accept();
    claim().close();

    assertStartsWith(NEW);
  }

  @Test
  void theIndexOfTheOldStoreIsDeletedWithIt() throws IOException {
    Path index = member("store-index").resolve("index");
    Files.writeString(index, "old");
    accept();
    assertThat(index).exists();

    claim().close();

    assertThat(index).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(ints = {NEW, NEW + 1})
  void aStoreThatWasOvertakenIsNotUsed(int applied) throws IOException {
    try (var claimed = claim()) {
      restore(claimed, snapshot(NEW));
      claimed.acceptReceived(applied);
    }

    assertStartsWith(OLD);
  }

  @Test
  void aStoreThatDidNotArriveWhollyIsNotUsed() throws IOException {
    byte[] snapshot = snapshot(NEW);
    try (var claimed = claim()) {
      for (int length : List.of(0, 100, snapshot.length - 1)) {
        // The first one is complete, but a later one replaces it.
        restore(claimed, snapshot);
        assertThatThrownBy(() -> restore(claimed, Arrays.copyOf(snapshot, length)))
            .isInstanceOf(IOException.class);
        assertThat(member("store.received")).doesNotExist();
      }
      claimed.acceptReceived(OLD);
    }

    assertStartsWith(OLD);
  }

  /// A member that cannot start again may close its parts twice.
  @Test
  void aStoreIsUsedOnlyOnce() throws IOException {
    DataDirectory before = claim();
    restore(before, snapshot(NEW));
    before.acceptReceived(OLD);
    before.close();
    claim().close();
    before.acceptReceived(OLD);

    assertStartsWith(NEW);
  }

  @Test
  void theLastOfSeveralStoresIsUsed() throws IOException {
    try (var claimed = claim()) {
      restore(claimed, snapshot(NEW));
      restore(claimed, snapshot(NEW + 10));
      claimed.acceptReceived(OLD);
    }

    assertStartsWith(NEW + 10);
  }
}
