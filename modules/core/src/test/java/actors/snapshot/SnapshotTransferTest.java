package actors.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import actors.peers.Peers;
import actors.snapshot.SnapshotTransfer.Fetch;
import actors.snapshot.SnapshotTransfer.Message;
import actors.snapshot.SnapshotTransfer.Piece;
import actors.snapshot.SnapshotTransfer.RequestPieces;
import actors.snapshot.SnapshotTransfer.Restored;
import actors.snapshot.SnapshotTransfer.Rpc;
import actors.snapshot.SnapshotTransfer.Timer;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;

/// Runs the [SnapshotTransfer] of several members message by message. Only the restorers have
/// threads of their own. Time advances when there are no messages.
final class SnapshotTransferTest {

  private static final int MAX_TICKS = 10_000;

  private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private final Map<MemberId, SnapshotTransfer> actors = new HashMap<>();
  private final SnapshotMember receiver = start(1);
  private final SnapshotMember sender = start(2);
  private final List<Rpc> sent = new ArrayList<>();

  /// The number of attempts of the receiver whose end its actor has handled.
  private int endedAttempts;

  /// Returns what arrives of a message between members.
  private Function<Rpc, List<Rpc>> network = List::of;

  private SnapshotMember start(long id) {
    var member = new SnapshotMember(id);
    startActor(member);
    return member;
  }

  private void startActor(SnapshotMember member) {
    Peers<Rpc> peers =
        (to, message) -> {
          sent.add(message);
          network.apply(message).forEach(one -> tell(to, one));
        };
    actors.put(
        member.id,
        new SnapshotTransfer(member.context(peers), message -> tell(member.id, message)));
  }

  private void restart(SnapshotMember member) {
    Objects.requireNonNull(actors.get(member.id)).stop();
    startActor(member);
  }

  @AfterEach
  void stop() {
    actors.values().forEach(SnapshotTransfer::stop);
    receiver.close();
    sender.close();
  }

  private void tell(MemberId to, Message message) {
    events.add(() -> {
      SnapshotTransfer actor = actors.get(to);
      if (actor != null) {
        actor.receive(message);
      }
      if (message instanceof Restored) {
        endedAttempts++;
      }
    });
  }

  private void fetch() {
    tell(receiver.id, new Fetch(sender.id));
  }

  private void tick(int times) {
    settle();
    for (int i = 0; i < times; i++) {
      advance();
    }
  }

  private void advance() {
    actors.values().forEach(actor -> actor.receive(Timer.TICK));
    settle();
  }

  private void settle() {
    for (Runnable event = events.poll(); event != null; event = events.poll()) {
      event.run();
    }
  }

  private void runUntil(BooleanSupplier condition) {
    for (int ticks = 0; !condition.getAsBoolean(); ) {
      Runnable event = poll();
      if (event == null) {
        assertThat(++ticks).as("ticks").isLessThan(MAX_TICKS);
        // A message that arrives now is handled after the tick, so that the condition is checked
        // before the next one.
        advance();
      } else {
        event.run();
      }
    }
  }

  private @Nullable Runnable poll() {
    try {
      return events.poll(5, TimeUnit.MILLISECONDS);
    } catch (InterruptedException stopping) {
      throw new IllegalStateException(stopping);
    }
  }

  private void awaitReceived(int snapshots) {
    runUntil(() -> receiver.received.get() == snapshots);
    assertThat(receiver.installedBackup()).isEqualTo(sender.backup());
  }

  @Test
  void aStoreArrivesWhole() {
    sender.write(5000);
    fetch();
    awaitReceived(1);
    assertThat(sent.stream().filter(Piece.class::isInstance).count()).isGreaterThan(39);
    assertThat(receiver.results).containsExactly("installed");
  }

  @Test
  void anEmptyStoreArrives() {
    fetch();
    awaitReceived(1);
  }

  @Test
  void lostAndDuplicatedMessagesDoNoHarm() {
    var random = new SplittableRandom(1);
    network =
        message ->
            switch (random.nextInt(10)) {
              case 0 -> List.of();
              case 1, 2 -> Collections.nCopies(2, message);
              default -> List.of(message);
            };
    sender.write(4000);
    fetch();
    awaitReceived(1);
    assertThat(receiver.results).containsExactly("installed");
  }

  /// Late messages of an earlier attempt have parts of another state of the store.
  @Test
  void theMessagesOfAnotherTransferAreIgnored() {
    sender.write(300);
    var ended = new SnapshotTransfer.NoSnapshot(sender.id, 7, SnapshotTransfer.Reason.UNKNOWN);
    network =
        message ->
            message instanceof Piece piece
                ? List.of(
                    new Piece(sender.id, 7, piece.number(), ByteString.EMPTY, true), ended, piece)
                : List.of(message);
    fetch();
    tell(receiver.id, new Restored(7, null));
    runUntil(() -> endedAttempts == 1);
    assertThat(receiver.received).hasValue(0);
    runUntil(() -> endedAttempts == 2);
    assertThat(receiver.results).containsExactly("installed");
    awaitReceived(1);
  }

  /// A late first request has begun the transfer again, with a backup of a later state.
  @Test
  void aReceiverThatHasPiecesOfAnotherBackupIsRefused() {
    sender.write(2000);
    tell(sender.id, new RequestPieces(receiver.id, 7, 0, 1));
    tell(sender.id, new RequestPieces(receiver.id, 7, 1 + SnapshotTransfer.WINDOW, 1));
    settle();
    assertThat(sent)
        .hasSize(2)
        .endsWith(new SnapshotTransfer.NoSnapshot(sender.id, 7, SnapshotTransfer.Reason.UNKNOWN));
    assertThat(sender.sending).containsExactly("begins 1 at 2001", "ends 1");
  }

  /// Other pieces have their places in the window.
  @Test
  void piecesBeforeTheWindowOrAfterTheEndAreNotSent() {
    sender.write(1500);
    for (long first : List.of(0L, 8L, 0L)) {
      tell(sender.id, new RequestPieces(receiver.id, 7, first, SnapshotTransfer.WINDOW));
    }
    settle();
    assertThat(sent)
        .extracting(piece -> ((Piece) piece).number())
        .containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 11L, 4L, 5L, 6L, 7L);
  }

  @Test
  void aCorruptedPieceIsRefused() {
    sender.write(2000);
    network =
        message ->
            message instanceof Piece piece && piece.number() == 9
                ? List.of(corrupted(piece))
                : List.of(message);
    fetch();
    runUntil(() -> endedAttempts == 1);
    assertThat(receiver.results.getFirst()).contains("checksum");
    assertThat(receiver.received).hasValue(0);
    network = List::of;
    fetch();
    awaitReceived(1);
  }

  @Test
  void thePausesBetweenFailedTransfersGrow() {
    sender.write(10);
    network = message -> List.of(message instanceof Piece piece ? corrupted(piece) : message);
    List<Integer> pauses = new ArrayList<>();
    for (int failed = 0; failed < 5; failed++) {
      pauses.add(ticksUntilTheNextAttempt());
      int attempts = failed + 1;
      runUntil(() -> endedAttempts == attempts);
    }
    assertThat(pauses).containsExactly(0, 0, 1, 3, 7);
  }

  /// The number of ticks for which the receiver ignores the offers of the sender.
  private int ticksUntilTheNextAttempt() {
    long before = attempts();
    for (int ticks = 0; ; ticks++) {
      fetch();
      settle();
      if (attempts() > before) {
        return ticks;
      }
      tick(1);
    }
  }

  private long attempts() {
    return sent.stream()
        .filter(RequestPieces.class::isInstance)
        .map(request -> ((RequestPieces) request).transferId())
        .distinct()
        .count();
  }

  private static Piece corrupted(Piece piece) {
    byte[] bytes = piece.bytes().toByteArray();
    bytes[bytes.length / 2] ^= 1;
    return new Piece(
        piece.from(), piece.transferId(), piece.number(), ByteString.copyFrom(bytes), piece.last());
  }

  @Test
  void aRestartOfTheSenderAbortsTheTransferAndTheNextOneSucceeds() {
    sender.write(3000);
    fetch();
    runUntil(() -> sent.stream().anyMatch(m -> m instanceof Piece piece && piece.number() == 10));
    restart(sender);
    runUntil(() -> endedAttempts == 1);
    assertThat(receiver.results).containsExactly("member 2 has ended the transfer");
    fetch();
    awaitReceived(1);
  }

  /// The leader repeats its offer while the member starts again with the snapshot.
  @Test
  void noOtherSnapshotIsFetchedAfterAWholeOne() {
    sender.write(1000);
    fetch();
    awaitReceived(1);
    fetch();
    tick(5);
    assertThat(receiver.results).containsExactly("installed");
    assertThat(sender.sending).containsExactly("begins 1 at 1001");
  }

  @Test
  void furtherRequestsToFetchAreIgnoredWhileASnapshotArrives() {
    sender.write(1000);
    for (int i = 0; i < 5; i++) {
      fetch();
    }
    awaitReceived(1);
    tick(5);
    assertThat(receiver.results).hasSize(1);
  }

  @Test
  void aSilentSenderIsGivenUpForAnotherOne() {
    var silent = new MemberId(3);
    sender.write(100);
    receiver.reading = new CountDownLatch(1);
    tell(receiver.id, new Fetch(silent));
    tick(SnapshotReceiver.TIMEOUT_TICKS);
    // The restorer still runs, so the next transfer waits for its end.
    fetch();
    tick(1);
    assertThat(sender.sending).isEmpty();
    receiver.reading.countDown();
    awaitReceived(1);
    assertThat(receiver.results).containsExactly("member 3 does not answer", "installed");
  }

  @Test
  void aSlowRestorerBoundsTheNumberOfPieces() {
    sender.write(3000);
    receiver.reading = new CountDownLatch(1);
    fetch();
    tick(3 * SnapshotSender.TIMEOUT_TICKS);
    assertThat(sent.stream().filter(Piece.class::isInstance)).hasSize(SnapshotTransfer.WINDOW);
    assertThat(sent.stream().filter(Piece.class::isInstance).map(Piece.class::cast))
        .allMatch(piece -> piece.bytes().size() == SnapshotTransfer.PIECE_BYTES);
    receiver.reading.countDown();
    awaitReceived(1);
  }

  @Test
  void theLogIsKeptUntilTheReceiverHasHadTimeToInstall() {
    sender.write(100);
    fetch();
    awaitReceived(1);
    assertThat(sender.backend.openCursors()).isZero();
    tick(SnapshotSender.TIMEOUT_TICKS - 1);
    assertThat(sender.sending).containsExactly("begins 1 at 101");
    tick(1);
    assertThat(sender.sending).containsExactly("begins 1 at 101", "ends 1");
  }

  @Test
  void onlyOtherMembersGetTheStore() {
    tell(sender.id, new RequestPieces(sender.id, 7, 0, 1));
    settle();
    assertThat(sent).isEmpty();
  }

  @Test
  void aTransferWithoutRequestsEnds() {
    sender.write(1000);
    tell(sender.id, new RequestPieces(receiver.id, 7, 0, 1));
    tick(SnapshotSender.TIMEOUT_TICKS - 1);
    assertThat(sender.backend.openCursors()).isEqualTo(1);
    tick(1);
    assertThat(sender.backend.openCursors()).isZero();
    assertThat(sender.sending).containsExactly("begins 1 at 1001", "ends 1");
    tell(sender.id, new RequestPieces(receiver.id, 7, 1, 1));
    tick(1);
    assertThat(sent)
        .endsWith(new SnapshotTransfer.NoSnapshot(sender.id, 7, SnapshotTransfer.Reason.UNKNOWN));
  }

  @Test
  void aNewTransferOfAMemberReplacesTheOldOne() {
    sender.write(1000);
    tell(sender.id, new RequestPieces(receiver.id, 7, 0, 1));
    tell(sender.id, new RequestPieces(receiver.id, 8, 0, 1));
    tick(1);
    assertThat(sender.backend.openCursors()).isEqualTo(1);
    assertThat(sender.sending).containsExactly("begins 1 at 1001", "ends 1", "begins 1 at 1001");
  }

  @Test
  void twoMembersAtATimeGetSnapshots() {
    sender.write(1000);
    LongStream.of(1, 3, 4)
        .forEach(id -> tell(sender.id, new RequestPieces(new MemberId(id), id, 0, 1)));
    tick(1);
    assertThat(sender.sending).containsExactly("begins 1 at 1001", "begins 3 at 1001");
    assertThat(sent)
        .endsWith(new SnapshotTransfer.NoSnapshot(sender.id, 4, SnapshotTransfer.Reason.BUSY));
  }
}
