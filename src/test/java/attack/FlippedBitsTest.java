package attack;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import process.fixture.Bytes;
import process.fixture.Folders;
import process.fixture.MemberFlags;
import sampo.SampoNode;
import sampo.config.InvalidSettings;
import sampo.config.flags.Flags;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// A disk flips one bit somewhere in the files of a stopped member. The member then serves what was
/// written, or it says that its data are damaged. It never serves anything else. This class finds a
/// part of a file that no checksum covers.
///
/// `-Dflips.from` and `-Dflips.count` choose other places.
@Tag("process")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FlippedBitsTest {

  private static final int KEYS = 60;
  private static final int ROUNDS = 4;
  private static final String DAMAGED = "damaged|is not what was written|has lost its row";

  private Path folder = Path.of("");
  private MemberFlags flags = new MemberFlags("", folder, 0, 0, "", List.of());

  private static Put put(int key, int round) {
    return new Put("key" + key, "value " + key + " of " + round + "x".repeat(400));
  }

  private record Put(String key, String value) {}

  /// Writes several tables and logs, and checkpoints of the index, so that a start does not read
  /// all rows.
  @BeforeAll
  void write() throws Exception {
    System.setProperty("sampo.store.checkpoint-revisions", "50");
    ConfigFactory.invalidateCaches();
    folder = Folders.create("Flipped-");
    flags = MemberFlags.alone(folder, "sound");
    for (int round = 0; round < ROUNDS; round++) {
      try (var member = start(flags)) {
        for (int key = 0; key < KEYS; key++) {
          Put put = put(key, round);
          var request =
              PutRequest.newBuilder().setKey(Bytes.of(put.key())).setValue(Bytes.of(put.value()));
          var _ = member.kv().put(request.build()).get();
        }
        Path checkpoint = flags.dataDir().resolve("member/store-index/checkpoint");
        Awaitility.await("a checkpoint").until(() -> Files.exists(checkpoint));
      }
    }
  }

  @AfterAll
  void delete() {
    System.clearProperty("sampo.store.checkpoint-revisions");
    ConfigFactory.invalidateCaches();
    Folders.delete(folder);
  }

  private static SampoNode start(MemberFlags memberFlags) throws InterruptedException {
    return SampoNode.start(Flags.parse(memberFlags.words().toArray(String[]::new)));
  }

  @Test
  void aMemberNeverServesWhatWasNotWritten() throws Exception {
    int from = Integer.getInteger("flips.from", 0);
    int intact = 0;
    int count = Integer.getInteger("flips.count", 15);
    for (int seed = from; seed < from + count; seed++) {
      Path copy = Files.createDirectory(folder.resolve("flipped"));
      copy(flags.dataDir(), copy);
      String where = flip(copy, new Random(seed));
      String found = startAndRead(copy);
      assertThat(found).as("seed %d: %s", seed, where).containsPattern(DAMAGED + "|^intact$");
      intact += found.equals("intact") ? 1 : 0;
      Folders.delete(copy);
    }
    assertThat(intact).as("places that do not matter").isLessThan(count);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path path : all.filter(it -> !it.equals(from)).toList()) {
        if (!path.endsWith("reserve")) {
          Files.copy(path, to.resolve(from.relativize(path).toString()));
        }
      }
    }
  }

  /// Changes one bit of one file; the end of a file, where tables have their index, more often.
  private static String flip(Path data, Random random) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(data)) {
      files =
          all.filter(it -> it.toFile().length() > 0 && Files.isRegularFile(it)).sorted().toList();
    }
    Path file = files.get(random.nextInt(files.size()));
    try (var bytes = new RandomAccessFile(file.toFile(), "rw")) {
      long from = random.nextBoolean() ? 0 : Math.max(0, bytes.length() - 200);
      long at = random.nextLong(from, bytes.length());
      bytes.seek(at);
      int flipped = bytes.read() ^ (1 << random.nextInt(Byte.SIZE));
      bytes.seek(at);
      bytes.write(flipped);
      return file + " at " + at;
    }
  }

  /// Returns `intact` if all reads are right, or else what the member says.
  private String startAndRead(Path data) throws InterruptedException {
    try (var member = start(flags.with("--data-dir=" + data))) {
      for (int round = 0; round < ROUNDS; round++) {
        for (int key = 0; key < KEYS; key++) {
          Put put = put(key, round);
          long revision = 2L + (long) round * KEYS + key;
          var request =
              RangeRequest.newBuilder().setKey(Bytes.of(put.key())).setRevision(revision).build();
          assertThat(member.kv().range(request).get().getKvsList())
              .as("%s at revision %d", put.key(), revision)
              .singleElement()
              .satisfies(pair -> assertThat(pair.getValue().toStringUtf8()).isEqualTo(put.value()));
        }
      }
      return "intact";
    } catch (InvalidSettings refused) {
      return String.valueOf(refused.getMessage());
    } catch (ExecutionException failed) {
      return String.valueOf(failed.getCause().getMessage());
    }
  }
}
