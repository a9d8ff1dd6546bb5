package actors.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import actors.snapshot.SnapshotTransfer.Chunk;
import actors.snapshot.SnapshotTransfer.Fetch;
import actors.snapshot.SnapshotTransfer.NoSnapshot;
import actors.snapshot.SnapshotTransfer.Piece;
import actors.snapshot.SnapshotTransfer.Probe;
import actors.snapshot.SnapshotTransfer.RequestPieces;
import actors.snapshot.SnapshotTransfer.Rpc;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import sampo.raft.MemberId;

/// [FileTransfer] between members with real files. Only the network is simulated.
/// `-Dtransfer.seeds=N` runs more seeds.
@Tag("slow")
final class FileTransferTest {

  private static final MemberId NEW = new MemberId(1);
  private static final MemberId LEADER = new MemberId(2);
  private static final MemberId FOLLOWER = new MemberId(3);

  /// The entries that the receiver's own store has.
  private static final int OLD = 5;

  @TempDir private Path root;

  private final Map<MemberId, DiskMember> running = new ConcurrentHashMap<>();

  /// The content of the store at each index at which a member that has stopped made an image.
  private final Map<Long, Long> images = new HashMap<>();

  private record Sent(MemberId to, Rpc message) {}

  private final Queue<Sent> delivered = new ConcurrentLinkedQueue<>();

  /// Returns what arrives of a message to a member.
  private volatile BiFunction<MemberId, Rpc, List<Rpc>> network = (_, message) -> List.of(message);

  private volatile boolean announcesProbe = true;

  private Duration second = Duration.ofSeconds(1);

  private DiskMember start(MemberId id, boolean isNative, boolean hasFiles) {
    return start(new DiskMember.Setup(id, root.resolve("m" + id), isNative, hasFiles));
  }

  private DiskMember start(DiskMember.Setup setup) {
    Supplier<Set<MemberId>> others =
        () ->
            running.keySet().stream()
                .filter(id -> !id.equals(setup.id()))
                .collect(Collectors.toSet());
    var member = new DiskMember(setup, others, _ -> announcesProbe, this::send, second);
    running.put(setup.id(), member);
    return member;
  }

  private void send(MemberId to, Rpc message) {
    for (Rpc arriving : network.apply(to, message)) {
      DiskMember member = running.get(to);
      if (member != null) {
        delivered.add(new Sent(to, arriving));
        member.tell(arriving);
      }
    }
  }

  private DiskMember member(MemberId id) {
    return Objects.requireNonNull(running.get(id));
  }

  private DiskMember restart(MemberId id, boolean crashes) {
    return start(stop(id, crashes));
  }

  private DiskMember.Setup stop(MemberId id, boolean crashes) {
    DiskMember member = Objects.requireNonNull(running.remove(id));
    if (crashes) {
      member.crash();
    } else {
      member.close();
    }
    images.putAll(member.images);
    return member.setup;
  }

  @AfterEach
  void stopAll() {
    running.values().forEach(DiskMember::crash);
  }

  /// Gives a member some MB in several tables, and more rows in LevelDB's log.
  private static DiskMember fill(DiskMember member) {
    for (int revision = 175; revision <= 700; revision += 175) {
      member.write(175);
      member.rewriteTables(revision);
    }
    member.write(90);
    return member;
  }

  private void startReceiver(boolean isNative) {
    start(NEW, isNative, true).write(OLD);
  }

  /// Repeats the leader's offer, as its heartbeats do, while the receiver's time passes.
  private void fetchUntil(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(20))
        .until(() -> {
          if (condition.call()) {
            return true;
          }
          member(NEW).tell(new Fetch(LEADER));
          member(NEW).tick(1);
          return false;
        });
  }

  /// Fetches a store, restarts with it, and compares it with the sender's.
  private DiskMember install() {
    fetchUntil(() -> member(NEW).hasReceived());
    DiskMember installed = restart(NEW, false);
    running.values().forEach(member -> images.putAll(member.images));
    images.put(member(LEADER).store.appliedIndex(), member(LEADER).content());
    assertThat(installed.store.isAsInstalled()).isTrue();
    assertThat(images).containsEntry(installed.store.appliedIndex(), installed.content());
    assertThat(installed.directory.resolve("store.partial")).doesNotExist();
    return installed;
  }

  private <T extends Rpc> List<T> delivered(Class<T> type) {
    return delivered.stream().map(Sent::message).filter(type::isInstance).map(type::cast).toList();
  }

  private static List<Path> files(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  /// Lets some more chunks arrive, and then none.
  ///
  /// @return the number that may still arrive; negative once one was dropped
  private AtomicInteger allowChunks(int chunks) {
    var left = new AtomicInteger(chunks);
    network =
        (_, message) ->
            message instanceof Chunk && left.decrementAndGet() < 0 ? List.of() : List.of(message);
    return left;
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void eitherLevelDbOpensTheFilesOfTheOther(boolean sendsNative, boolean receivesNative) {
    fill(start(LEADER, sendsNative, true));
    startReceiver(receivesNative);
    DiskMember installed = install();
    assertThat(delivered(Piece.class).size()).isZero();
    assertThat(installed.checkpoint()).as("the sender's index").isNotEmptyFile();
    installed.write(300);
    member(LEADER).write(300);
    assertThat(installed.store.view().hash(0)).isEqualTo(member(LEADER).store.view().hash(0));
  }

  @Test
  void anEmptyStoreArrives() {
    start(LEADER, true, true);
    start(NEW, true, true);
    fetchUntil(() -> member(NEW).hasReceived());
    assertThat(delivered(Piece.class)).isEmpty();
  }

  @Test
  void aFollowerSendsWhileAllMembersKeepTheirLogsAndShowTheProgress() throws IOException {
    DiskMember leader = fill(start(LEADER, true, true));
    DiskMember follower = fill(start(FOLLOWER, true, true));
    startReceiver(true);
    network =
        (to, message) ->
            waitsForFollower(to, message) || (message instanceof Chunk chunk && chunk.file() > 1)
                ? List.of()
                : List.of(message);
    fetchUntil(() ->
        leader.progress.running().stream()
            .anyMatch(one -> one.doneBytes() > 0 && one.doneBytes() < one.totalBytes()));
    network = (to, message) -> waitsForFollower(to, message) ? List.of() : List.of(message);
    install();

    assertThat(delivered(Chunk.class)).allMatch(chunk -> chunk.from().equals(FOLLOWER));
    for (DiskMember member : List.of(leader, follower)) {
      member.tick(0);
      assertThat(member.progress.running()).isEmpty();
      assertThat(files(member.directory.resolve("store.sent"))).isEmpty();
      assertThat(member.keptLog).endsWith("for 1 after 790");
      member.tick(SnapshotSender.TIMEOUT_TICKS);
      assertThat(member.keptLog).endsWith("not for 1");
    }
  }

  /// Whether a probe of the leader must wait, so that the follower responds in time on any machine.
  private boolean waitsForFollower(MemberId to, Rpc message) {
    return to.equals(LEADER)
        && message instanceof Probe
        && delivered(SnapshotTransfer.Status.class).stream()
            .noneMatch(status -> status.transferId() == message.transferId());
  }

  @Test
  void aFollowerThatLagsDoesNotSend() {
    fill(start(LEADER, true, true));
    start(FOLLOWER, true, true).write(100);
    startReceiver(true);
    fetchUntil(() -> {
      member(FOLLOWER).tick(1);
      return member(NEW).hasReceived();
    });
    assertThat(install().store.appliedIndex()).isEqualTo(790);
  }

  @Test
  void membersWithoutFilesGetOnlyTheMessagesOfTheReleasedVersions() {
    announcesProbe = false;
    fill(start(LEADER, true, false));
    start(FOLLOWER, true, false);
    startReceiver(true);
    install();
    assertThat(delivered)
        .extracting(Sent::message)
        .hasOnlyElementsOfTypes(RequestPieces.class, Piece.class, NoSnapshot.class);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "false, true", "true, false"})
  void theProbeIsThatOfRelease030UnlessTheOtherHasTheCapability(boolean has, boolean sendsFiles) {
    announcesProbe = has;
    start(LEADER, true, sendsFiles);
    start(NEW, true, true);
    fetchUntil(() -> member(NEW).hasReceived());
    Rpc first = delivered.element().message();
    long id = first.transferId();
    assertThat(first).isEqualTo(has ? new Probe(NEW, id) : new RequestPieces(NEW, id, 1L << 62, 0));
    assertThat(delivered(Piece.class).isEmpty()).isEqualTo(sendsFiles);
  }

  @Test
  void aReceiverWithoutFilesGetsRows() {
    fill(start(LEADER, true, true));
    start(NEW, true, false);
    install();
    assertThat(delivered)
        .extracting(Sent::message)
        .hasOnlyElementsOfTypes(RequestPieces.class, Piece.class);
  }

  @Test
  void aCorruptTableOfAFollowerIsNeverInstalled() {
    fill(start(LEADER, true, true));
    fill(start(FOLLOWER, true, true));
    startReceiver(true);
    network =
        (to, message) ->
            switch (message) {
              case Chunk chunk when chunk.from().equals(FOLLOWER) && chunk.file() == 2 ->
                  List.of(corrupt(chunk));
              case Probe _ when waitsForFollower(to, message) -> List.of();
              default -> List.of(message);
            };
    install();
    assertThat(delivered(Chunk.class)).extracting(Chunk::from).contains(FOLLOWER, LEADER);
  }

  /// The listing, a table, LevelDB's log and its manifest, by their distance from the last file.
  @ParameterizedTest
  @CsvSource({"-1", "3", "2", "1"})
  void theLeaderSendsRowsIfOneOfItsFilesIsCorrupt(int beforeLast) throws IOException {
    DiskMember leader = fill(start(LEADER, true, true));
    startReceiver(true);
    long tables =
        files(leader.directory.resolve("store")).stream()
            .filter(file -> file.toString().endsWith(".sst"))
            .count();
    long file = beforeLast < 0 ? 0 : tables + 3 - beforeLast;
    network =
        (_, message) ->
            List.of(message instanceof Chunk one && one.file() == file ? corrupt(one) : message);
    install();
    assertThat(delivered(Piece.class)).isNotEmpty();
  }

  private static Rpc corrupt(Chunk chunk) {
    byte[] bytes = chunk.bytes().toByteArray();
    bytes[bytes.length / 2] ^= 4;
    return new Chunk(
        chunk.from(), chunk.transferId(), chunk.file(), chunk.offset(), ByteString.copyFrom(bytes));
  }

  @Test
  void aTransferResumesAfterBothSidesHaveRestarted() throws IOException {
    fill(start(LEADER, true, true));
    startReceiver(true);
    network =
        (_, message) ->
            message instanceof Chunk chunk && chunk.file() > 2 ? List.of() : List.of(message);
    Path partial = member(NEW).directory.resolve("store.partial");
    fetchUntil(() -> files(partial).size() == 2 && isWhole(files(partial)));
    restart(NEW, true);
    restart(LEADER, true);
    delivered.clear();
    network = (_, message) -> List.of(message);
    install();
    assertThat(delivered(Chunk.class)).extracting(Chunk::file).contains(3).doesNotContain(1, 2);
  }

  /// The name of a table has its size.
  private static boolean isWhole(List<Path> tables) {
    return tables.stream()
        .allMatch(table -> table.toString().contains("-%x-".formatted(table.toFile().length())));
  }

  @Test
  void theFilesOfATransferThatNobodyResumesAreDeleted() throws IOException {
    DiskMember leader = fill(start(LEADER, true, true));
    startReceiver(true);
    allowChunks(4);
    Path partial = member(NEW).directory.resolve("store.partial");
    fetchUntil(() -> !files(partial).isEmpty());
    restart(NEW, true).tick(SnapshotReceiver.DISCARD_TICKS);
    leader.tick(SnapshotSender.TIMEOUT_TICKS);
    Awaitility.await().until(() -> !Files.exists(partial));
    Awaitility.await().until(() -> files(leader.directory.resolve("store.sent")).isEmpty());
  }

  static Stream<Integer> seeds() {
    return Stream.iterate(1, seed -> seed + 1).limit(Integer.getInteger("transfer.seeds", 3));
  }

  /// Between the attempts the sender's store changes, its tables are rewritten, either side
  /// crashes, and the receiver's disk loses or garbles what it had not synced.
  @ParameterizedTest
  @MethodSource("seeds")
  void noInterruptionLeavesAMixedOrPartialStore(int seed) throws IOException {
    second = Duration.ofMillis(50);
    var random = new SplittableRandom(seed);
    fill(start(LEADER, random.nextBoolean(), true));
    startReceiver(random.nextBoolean());
    long old = member(NEW).content();
    for (int interruption = 0; interruption < 6; interruption++) {
      AtomicInteger left = allowChunks(random.nextInt(20));
      fetchUntil(() -> left.get() < 0 || member(NEW).hasReceived());
      member(LEADER).write(random.nextInt(100));
      if (random.nextInt(3) == 0) {
        member(LEADER).rewriteTables(random.nextInt(900));
      }
      if (random.nextInt(3) == 0) {
        restart(LEADER, true);
      }
      if (random.nextInt(3) > 0 || member(NEW).hasReceived()) {
        Path partial = member(NEW).directory.resolve("store.partial");
        DiskMember.Setup setup = stop(NEW, true);
        for (Path table : files(partial)) {
          loseWrites(table, random);
        }
        assertThat(start(setup).content()).as("the store after a crash").isEqualTo(old);
      }
    }
    network = lossy(random.split());
    install();
  }

  private static void loseWrites(Path table, SplittableRandom random) throws IOException {
    byte[] bytes = Files.readAllBytes(table);
    int at = random.nextInt(bytes.length + 1);
    switch (random.nextInt(6)) {
      case 0 -> bytes = Arrays.copyOf(bytes, at);
      case 1 -> Arrays.fill(bytes, at, Math.min(bytes.length, at + 4096), (byte) 0);
      default -> {}
    }
    Files.write(table, bytes);
  }

  private static BiFunction<MemberId, Rpc, List<Rpc>> lossy(SplittableRandom random) {
    return (_, message) -> {
      synchronized (random) {
        return switch (random.nextInt(30)) {
          case 0 -> List.of();
          case 1, 2, 3 -> List.of(message, message);
          default -> List.of(message);
        };
      }
    };
  }
}
