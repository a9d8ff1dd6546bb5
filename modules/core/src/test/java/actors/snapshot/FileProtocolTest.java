package actors.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import actors.snapshot.SnapshotTransfer.Chunk;
import actors.snapshot.SnapshotTransfer.Fetch;
import actors.snapshot.SnapshotTransfer.NeedsRows;
import actors.snapshot.SnapshotTransfer.NoSnapshot;
import actors.snapshot.SnapshotTransfer.Progress;
import actors.snapshot.SnapshotTransfer.Reason;
import actors.snapshot.SnapshotTransfer.RequestChunk;
import actors.snapshot.SnapshotTransfer.Restored;
import actors.snapshot.SnapshotTransfer.Rpc;
import actors.snapshot.SnapshotTransfer.Status;
import actors.snapshot.SnapshotTransfer.Timer;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.raft.MemberId;

/// The order of the steps of a [FileTransfer], on one thread and with a store of one table. No
/// checksum of LevelDB hides a wrong byte here, as it would in [FileTransferTest].
final class FileProtocolTest {

  private static final MemberId NEW = new MemberId(1);
  private static final MemberId LEADER = new MemberId(2);
  private static final FileListing LISTING =
      new FileListing(9, List.of(new FileListing.File("1.sst", FileTransfer.CHUNK_BYTES + 5, 3)));

  @TempDir private Path root;

  private final byte[] table = new byte[(int) LISTING.bytes()];
  private final Map<MemberId, SnapshotTransfer> actors = new HashMap<>();
  private final SnapshotMember leader = new SnapshotMember(LEADER.value());
  private final List<Rpc> sent = new ArrayList<>();

  /// The work for the thread of the receiver's target.
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  /// The events of the receiver's store and of the leader's image.
  private final List<String> steps = new ArrayList<>();

  /// Returns what arrives of a message between members.
  private Function<Rpc, List<Rpc>> network = List::of;

  private ByteString written = ByteString.EMPTY;
  private boolean isDiskFull;
  private long lastId;

  @BeforeEach
  void start() throws IOException {
    new SplittableRandom(1).nextBytes(table);
    Files.write(root.resolve("1.sst"), table);
    start(NEW);
    start(LEADER);
  }

  private void start(MemberId id) {
    var files =
        new FileTransfer(
            Set::of,
            _ -> true,
            LISTING::appliedIndex,
            new CommitLatency(() -> 0),
            () -> CompletableFuture.completedFuture(new Table()),
            new Disk(),
            new Transfers(),
            0,
            Duration.ofMinutes(1));
    var target =
        new SnapshotTransfer.Target(
            _ -> steps.add("rows"), tasks::add, () -> steps.add("received"));
    var source = leader.context(this::send).source();
    var context =
        new SnapshotTransfer.Context(
            id, _ -> true, this::send, () -> ++lastId, source, target, files);
    actors.put(id, new SnapshotTransfer(context, message -> tell(id, message)));
  }

  /// A report arrives twice, so that the receiver need not wait for its next one to get the image.
  private void send(MemberId to, Rpc message) {
    sent.add(message);
    if (message instanceof Progress) {
      tell(to, message);
    }
    network.apply(message).forEach(one -> tell(to, one));
  }

  private void tell(MemberId to, SnapshotTransfer.Message message) {
    Objects.requireNonNull(actors.get(to)).receive(message);
  }

  private void fetch() {
    tell(NEW, new Fetch(LEADER));
    tasks.remove().run();
  }

  private void assertInstalled() {
    assertThat(steps).containsExactly("installed", "released", "received");
    assertThat(written).isEqualTo(ByteString.copyFrom(table));
  }

  @Test
  void oneAttemptRunsAtATimeAndOnlyItsOwnEndCounts() {
    tell(NEW, new Fetch(LEADER));
    tell(NEW, new NeedsRows(-1));
    tell(NEW, new Restored(-1, null));
    for (int i = 0; i < SnapshotReceiver.DISCARD_TICKS; i++) {
      tell(NEW, Timer.TICK);
    }
    assertThat(tasks).hasSize(1);
    assertThat(steps).isEmpty();
    fetch();
    assertThat(tasks).isEmpty();
    assertInstalled();
  }

  @Test
  void aStoreThatCannotBeInstalledIsNotReceived() {
    isDiskFull = true;
    fetch();
    assertThat(steps).isEmpty();
    assertThat(tasks).isEmpty();
  }

  @Test
  void responsesOfAnotherTransferAndCopiesAreIgnored() {
    var ended = new NoSnapshot(LEADER, -1, Reason.UNKNOWN);
    network =
        message ->
            switch (message) {
              case Status one ->
                  List.of(ended, new Status(LEADER, -1, 4, one.commits(), -2, 1), one);
              case Chunk one -> List.of(one, one);
              default -> List.of(message);
            };
    fetch();
    assertInstalled();
    assertThat(leader.sending).containsExactly("begins 1 at 9");
  }

  @Test
  void responsesOfAnotherMemberAreIgnored() {
    var other = new MemberId(3);
    network =
        message ->
            switch (message) {
              case Status one when one.listingBytes() > 0 ->
                  List.of(
                      new NoSnapshot(other, one.transferId(), Reason.UNKNOWN),
                      new Status(other, one.transferId(), 9, one.commits(), -2, 1),
                      one);
              case Chunk one -> {
                var zeros = ByteString.copyFrom(new byte[one.bytes().size()]);
                yield List.of(
                    new Chunk(other, one.transferId(), one.file(), one.offset(), zeros), one);
              }
              default -> List.of(message);
            };
    fetch();
    assertInstalled();
  }

  /// A sender that has restarted makes another image, whose files are not those of the listing.
  @Test
  void allFilesAreRequestedFromTheImageOfTheListing() {
    network =
        message ->
            message instanceof Status one && one.listingBytes() > 0
                ? List.of(one, new Status(LEADER, one.transferId(), 9, one.commits(), -2, 1))
                : List.of(message);
    fetch();
    assertInstalled();
  }

  @Test
  void aFileThatHasBecomeShorterIsNotSent() throws IOException {
    Files.write(root.resolve("1.sst"), new byte[1]);
    fetch();
    assertThat(written).isEmpty();
    tasks.remove().run();
    assertThat(steps).containsExactly("released", "rows", "received");
  }

  @Test
  void aNewTransferGetsANewImageAndNoChunkOfTheOldOne() {
    send(LEADER, new Progress(NEW, 7, LEADER, 8, 0, 0, 0, false));
    long old = ((Status) sent.getLast()).imageId();
    send(LEADER, new Progress(NEW, 8, LEADER, 9, 0, 0, 0, false));
    send(LEADER, new RequestChunk(NEW, old, 1, 0));
    assertThat(sent).endsWith(new NoSnapshot(LEADER, old, Reason.UNKNOWN));
    assertThat(steps).containsExactly("released");
    assertThat(leader.sending).containsExactly("begins 1 at 8", "ends 1", "begins 1 at 9");
  }

  /// The logs may lack the entries between such an image and the index from which they are kept.
  @Test
  void aMemberThatLagsMakesNoImage() {
    send(LEADER, new Progress(NEW, 7, LEADER, 10, 0, 0, 0, false));
    assertThat(((Status) sent.getLast()).listingBytes()).isZero();
  }

  @Test
  void aListingWithAnyWrongByteOrAPathIsRefused() {
    for (int i = 0; i < LISTING.toBytes().size(); i++) {
      byte[] bytes = LISTING.toBytes().toByteArray();
      bytes[i] ^= 1;
      assertThatThrownBy(() -> FileListing.of(ByteString.copyFrom(bytes)))
          .isInstanceOf(FileTransfer.Corrupt.class);
    }
    assertThatThrownBy(() -> new FileListing.File("../1.sst", 1, 1))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private final class Table implements FileTransfer.Image {
    @Override
    public FileListing listing() {
      return LISTING;
    }

    @Override
    public Path pathOf(FileListing.File file) {
      return root.resolve(file.name());
    }

    @Override
    public void close() {
      steps.add("released");
    }
  }

  private final class Disk implements FileTransfer.Target, FileTransfer.Download {
    @Override
    public @Nullable MemberId lastSender() {
      return null;
    }

    @Override
    public FileTransfer.Download begin(MemberId sender, FileListing listing) {
      return this;
    }

    @Override
    public void discard() {
      steps.add("discarded");
    }

    @Override
    public boolean has(FileListing.File file) {
      return false;
    }

    @Override
    public void write(FileListing.File file, ByteString chunk) {
      written = written.concat(chunk);
    }

    @Override
    public void install() throws IOException {
      if (isDiskFull) {
        throw new IOException("no space");
      }
      steps.add(written.size() == table.length ? "installed" : "installed in part");
    }

    @Override
    public void close() {}
  }
}
