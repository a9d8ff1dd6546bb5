package diskfaults;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import sampo.storage.Backend;
import sampo.storage.BackendException;
import sampo.storage.IoFailure;
import sampo.storage.JavaLevelDb;
import sampo.storage.NativeLevelDb;
import sampo.storage.RecordLog;

/// Fails each file call of a store and a journal without a member: in their opening, writes, a
/// flush, a compaction, a reopening, new volumes, and the reading and deletion of old ones.
///
/// No file is corrupt here. So no failure may say so, and the next opening must have all rows.
final class DatabaseCalls implements Trials {

  private static final int VOLUME_BYTES = 2000;

  private final FailingCalls calls;
  private final Path initial;
  private final Path data;
  private final boolean isNative;
  private final Map<String, String> initialRows;
  private final long initialRecords;

  /// The acknowledged rows, and those after the write that was tried last.
  private Map<String, String> rows = new TreeMap<>();

  private Map<String, String> triedRows = rows;
  private long records;
  private @Nullable BackendException failure;

  DatabaseCalls(Path directory, boolean isNative) throws IOException {
    this.calls = new FailingCalls(directory);
    this.initial = directory.resolve("initial");
    this.data = directory.resolve("data");
    this.isNative = isNative;
    try (var store = openStore();
        var journal = openJournal()) {
      write(store, "a", "b", true);
      write(store, "z", "b", true);
      store.deleteObsoleteFiles();
      write(store, "b", "a", false);
      append(journal, 3);
    }
    Copies.replace(initial, data);
    this.initialRows = rows;
    this.initialRecords = records;
  }

  private Backend openStore() {
    Path store = data.resolve("store");
    return isNative ? NativeLevelDb.open(store) : JavaLevelDb.open(store);
  }

  private RecordLog openJournal() {
    RecordLog.Opener opener = isNative ? NativeLevelDb::openVolume : JavaLevelDb::openVolume;
    return RecordLog.open(data.resolve("journal"), opener, VOLUME_BYTES, true);
  }

  @Override
  public @Nullable Result run(Fault fault) throws Exception {
    Copies.replace(data, initial);
    rows = initialRows;
    triedRows = rows;
    records = initialRecords;
    failure = null;
    calls.during(data, fault, this::workUntilAFailure);
    var found = failure;
    Copies.unlock(data);
    try (var store = openStore();
        var journal = openJournal()) {
      assertThat(read(store)).isIn(rows, triedRows);
      assertThat(journal.last()).isBetween(records, records + 1);
      requireRecords(journal, VOLUME_BYTES / 1000 + 1);
    }
    if (found == null) {
      return calls.first().isEmpty() ? null : new Result(Outcome.ALL_DATA, "");
    }
    assertThat(found.trouble()).as("%s", found).isIn(IoFailure.DISK_FAILED, IoFailure.OTHER);
    assertThat(found).hasMessageContaining(data.toString());
    assertThat(IoFailure.text(found)).containsPattern(MemberCalls.CAUSE);
    return new Result(Outcome.STOPPED, "" + found.getMessage());
  }

  private void workUntilAFailure() throws IOException {
    try (var store = openStore();
        var journal = openJournal()) {
      assertThat(read(store)).isEqualTo(rows);
      write(store, "c", "z", true);
      store.deleteObsoleteFiles();
      assertThat(read(store)).isEqualTo(rows);
      write(store, "d", "b", false);
      var before = manifests();
      Copies.age(data.resolve("store"));
      store.compact(bytes("a"), bytes("zz"));
      assertThat(!manifests().equals(before) || !calls.first().isEmpty())
          .as("a reopening")
          .isTrue();
      assertThat(read(store)).isEqualTo(rows);
      write(store, "e", "c", true);
      store.checkFiles();
      append(journal, 3);
      journal.checkFiles();
      requireRecords(journal, 1);
      journal.deleteUpTo(VOLUME_BYTES / 1000);
    } catch (BackendException reported) {
      failure = reported;
    }
  }

  private List<String> manifests() {
    String[] names = data.resolve("store").toFile().list((_, name) -> name.startsWith("MANIFEST"));
    return names == null ? List.of() : List.of(names);
  }

  private void write(Backend store, String put, String deleted, boolean sync) {
    triedRows = new TreeMap<>(rows);
    triedRows.put(put, put + " instead of " + deleted);
    triedRows.remove(deleted);
    store.write(
        sink -> {
          sink.put(bytes(put), bytes(put + " instead of " + deleted));
          sink.delete(bytes(deleted));
        },
        sync);
    rows = triedRows;
  }

  private void append(RecordLog journal, int count) {
    for (int i = 0; i < count; i++) {
      journal.append(List.of(new RecordLog.NumberedRecord(records + 1, "E", new byte[1000])));
      records++;
    }
  }

  private static void requireRecords(RecordLog journal, long from) {
    var numbers = new ArrayList<Long>();
    journal.read(from, record -> numbers.add(record.number()));
    assertThat(numbers).isEqualTo(LongStream.rangeClosed(from, journal.last()).boxed().toList());
  }

  private static Map<String, String> read(Backend store) {
    var found = new TreeMap<String, String>();
    store.scan(
        new byte[0],
        (key, value) -> found.put(new String(key, US_ASCII), new String(value, US_ASCII)) == null);
    return found;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(US_ASCII);
  }

  @Override
  public List<Fault> faults() throws Exception {
    var _ = run(Fault.NONE);
    return calls.faults();
  }
}
