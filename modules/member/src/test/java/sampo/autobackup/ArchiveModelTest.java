package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sampo.backup.archive.Archive;
import sampo.backup.archive.ArchiveCheck;
import sampo.backup.archive.Keep;
import sampo.backup.archive.Owner;
import sampo.backup.archive.Point;
import sampo.backup.archive.Span;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.fixture.Defaults;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.state.lease.Lease;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.KeyHash;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// Members archive any history, with compactions, elections, restarts, crashes and outages of the
/// destination. Each time is then restored as the model has it, or rejected as outside the spans
/// that the status shows. `-Darchive.seeds=N` runs more seeds.
///
/// This class finds an entry that is lost or archived twice at a border between segments.
@Tag("slow")
final class ArchiveModelTest {

  private static final long BEGIN = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();
  private static final KeyRange ALL = KeyRange.of(KeyRange.ZERO_BYTE, KeyRange.ZERO_BYTE);

  @TempDir private Path folder;

  private final ArchivedLog log = new ArchivedLog();
  private final List<ArchivedMember> members = new ArrayList<>();

  /// The hash of a store that never restarts, by the id of the last proposal.
  private final Map<Long, KeyHash> hashes = new HashMap<>();

  private long now = BEGIN;

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("archive.seeds", 6));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aRestoreEqualsTheModel(long seed) throws Exception {
    var random = new SplittableRandom(seed);
    boolean hasFaults = seed % 3 != 0;
    boolean isShared = seed % 2 == 0;
    for (int i = 0; i < 2; i++) {
      members.add(
          new ArchivedMember(
              new Owner("m" + i, ArchivedMember.CLUSTER),
              log,
              folder.resolve(isShared ? "m0" : "m" + i),
              Duration.ofSeconds(45),
              Keep.newest(seed % 4 == 1 ? 2 : 100),
              () -> Instant.ofEpochMilli(now)));
    }
    for (int step = 0; step < 300; step++) {
      step(random, hasFaults);
    }
    heal();
    hashAll();
    check(random, folder.resolve("m0"), hasFaults || seed % 4 == 1);
  }

  private void step(SplittableRandom random, boolean hasFaults) throws InterruptedException {
    now += 1 + random.nextInt(random.nextInt(30) == 0 ? 20_000 : 600);
    log.millis = now;
    for (int i = now > BEGIN + 2000 ? random.nextInt(4) : 0; i > 0; i--) {
      log.appendAny(random);
    }
    if (random.nextInt(40) == 0) {
      log.elect();
    }
    for (var member : members) {
      if (hasFaults) {
        disturb(member, random);
      }
      if (member.hasLeader) {
        member.apply(1 + random.nextInt(4));
      }
      member.tick();
    }
  }

  private static void disturb(ArchivedMember member, SplittableRandom random)
      throws InterruptedException {
    switch (random.nextInt(150)) {
      case 0, 1 -> member.restart();
      case 2 -> {
        member.archive().flush();
        member.restart();
      }
      case 3 -> {
        member.backend.crash(0);
        member.restart();
      }
      case 4 -> member.destination.isDown = true;
      case 5, 6 -> member.hasLeader = false;
      case 7, 8, 9 -> member.destination.losesResponse = true;
      case 10, 11, 12 -> member.destination.isDown = false;
      default -> member.hasLeader |= random.nextInt(10) == 0;
    }
  }

  private void heal() throws InterruptedException {
    for (int second = 0; second < 100; second++) {
      now += 1000;
      for (var member : members) {
        member.hasLeader = true;
        member.destination.isDown = false;
        member.tick();
      }
    }
  }

  private void hashAll() {
    var leases = new LeaseTable(LeaseListener.NONE);
    var store = Store.open(new MemoryBackend(), Defaults.storeLimits(), leases);
    var machine = ArchivedMember.machine(store, leases);
    for (var entry : log.entries()) {
      ArchivedMember.apply(store, machine, log, 1);
      hashes.put(entry.proposal().getId(), store.view().hash(0));
    }
  }

  private void check(SplittableRandom random, Path directory, boolean mayLackTimes)
      throws IOException {
    var destination = new Location.Directory(directory).open(Encryption.NONE);
    var status = ArchiveCheck.run(destination, folder, _ -> {}).getFirst();
    assertThat(status.members())
        .allSatisfy(member -> assertThat(member.corrupt()).isEmpty())
        .allSatisfy(member -> assertThat(member.gaps()).allMatch(ArchiveCheck.Gap::isClosed));
    var archive = Archive.open(destination, 0, 0, folder);
    assertThat(restores(archive, archive.newest(), log.entries().getLast())).isTrue();
    if (!mayLackTimes) {
      assertThat(status.spans()).hasSize(1);
      checkChanges(archive);
    }
    for (int i = 0; i < 12; i++) {
      long millis = (BEGIN + 3000 + random.nextLong(log.millis - BEGIN)) / 1000 * 1000 + 999;
      var time = Instant.ofEpochMilli(millis);
      boolean isPromised = !mayLackTimes || status.spans().stream().anyMatch(s -> has(s, time));
      try {
        Point point = archive.find(new Moment.At(time), Instant.ofEpochMilli(now));
        if (point.earlierBackup().isEmpty() && isPromised) {
          assertThat(restores(archive, point, log.at(millis)) || mayLackTimes).isTrue();
        } else {
          assertThat(isPromised).as("%s is in a span", time).isFalse();
          assertThat(point.revision()).isLessThanOrEqualTo(log.at(millis).revision());
        }
      } catch (HistoryException rejected) {
        assertThat(isPromised).as("%s is in a span, but %s", time, rejected).isFalse();
      }
    }
    for (Span span : status.spans()) {
      long revision = random.nextLong(span.fromRevision(), span.toRevision() + 1);
      var expected = log.entries().stream().filter(e -> e.revision() == revision).findFirst();
      try (var keys = archive.keys(ALL, archive.find(new Moment.Revision(revision), span.to()))) {
        assertThat(keys.next()).isEqualTo(expected.orElseThrow().keys());
      }
    }
  }

  private static boolean has(Span span, Instant time) {
    return !time.isBefore(span.from()) && !time.isAfter(span.to());
  }

  /// Compares a restore with the model.
  ///
  /// @return false if the restore has warned that leases and roles are not exact
  private boolean restores(Archive archive, Point point, ArchivedLog.Entry expected)
      throws IOException {
    var backend = new MemoryBackend();
    boolean isExact;
    try (var state = archive.load(point, true, _ -> {})) {
      state.restore(backend, 0);
      isExact = state.warnings().isEmpty();
    }
    var store = Store.open(backend, Defaults.storeLimits());
    var all = RangeRequest.newBuilder().setKey(KeyRange.ZERO_BYTE).setRangeEnd(KeyRange.ZERO_BYTE);
    assertThat(store.view().revision()).isEqualTo(expected.revision());
    assertThat(store.view().range(all.build()).getKvsList()).isEqualTo(expected.keys());
    var leases = store.rows(LeaseTable.TABLE).stream().map(r -> Lease.of(r.key(), r.value()).id());
    var roles = store.rows("authRoles").stream().map(row -> row.key().toStringUtf8());
    if (isExact) {
      assertThat(leases).containsExactlyInAnyOrderElementsOf(expected.leases());
      assertThat(roles).containsExactlyInAnyOrderElementsOf(expected.roles());
      assertThat(store.view().hash(0)).isEqualTo(hashes.get(expected.proposal().getId()));
    } else {
      var used = expected.keys().stream().map(KeyValue::getLease).filter(id -> id != 0);
      assertThat(leases).containsAll(used.toList());
    }
    return isExact;
  }

  /// The changes of a prefix, applied to its first state, lead to its last.
  private void checkChanges(Archive archive) throws IOException {
    var prefix = ByteString.copyFromUtf8("k1");
    var keys = new HashMap<ByteString, KeyValue>();
    archive.changes(
        KeyRange.of(prefix, KeyRange.endOfPrefix(prefix)),
        2,
        log.revision(),
        event -> {
          KeyValue kv = event.getKv();
          var _ =
              keys.compute(
                  kv.getKey(), (_, _) -> event.getType() == Event.EventType.PUT ? kv : null);
        });
    assertThat(keys.values())
        .containsExactlyInAnyOrderElementsOf(
            log.entries().getLast().keys().stream()
                .filter(kv -> kv.getKey().startsWith(prefix))
                .toList());
    var marks = archive.marks(2, log.revision());
    assertThat(marks.stream().mapToLong(mark -> mark.last() - mark.after()).sum())
        .isEqualTo(log.revision() - 1);
  }
}
