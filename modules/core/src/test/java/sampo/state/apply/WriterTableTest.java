package sampo.state.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.fixture.Defaults;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.RegisterWriter;
import sampo.raft.proposal.wire.WriteId;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

final class WriterTableTest {

  private static final long WRITER = 7;

  private final Store store =
      Store.open(new MemoryBackend(), Defaults.storeLimits(), new LeaseTable(LeaseListener.NONE));
  private WriterTable table = WriterTable.of(store);
  private long index;
  private boolean responds = true;

  private void register(long writer) {
    var batch = store.begin();
    var _ = table.register(batch, RegisterWriter.newBuilder().setWriter(writer).build());
    batch.commit(++index, 1);
  }

  private Message put(long writer, long sequence, long lowestAwaited) {
    return put(writer, sequence, lowestAwaited, "");
  }

  private Message put(long writer, long sequence, long lowestAwaited, String value) {
    return put(writer, sequence, lowestAwaited, value, List.of());
  }

  /// Puts `value` with its previous pair, in a batch of its own.
  private Message put(
      long writer, long sequence, long lowestAwaited, String value, List<Long> givenUp) {
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setValue(ByteString.copyFromUtf8(value))
            .setPrevKv(true);
    var id =
        WriteId.newBuilder()
            .setWriter(writer)
            .setSequence(sequence)
            .setLowestAwaited(lowestAwaited)
            .addAllGivenUp(givenUp);
    var batch = store.begin();
    batch.respond(responds);
    try {
      return table.once(
          batch,
          Proposal.newBuilder().setPut(put).setWrite(id).build(),
          () -> batch.put(put.build()));
    } finally {
      batch.commit(++index, 1);
    }
  }

  private long revision() {
    return store.view().revision();
  }

  private static void assertFails(EtcdError error, ThrowingCallable write) {
    assertThatThrownBy(write)
        .isInstanceOfSatisfying(
            EtcdException.class, refused -> assertThat(refused.error()).isEqualTo(error));
  }

  @Test
  void aWriteThatIsRepeatedHasNoEffectAndGetsTheFirstResponse() {
    register(WRITER);
    var first = put(WRITER, 1, 1, "1");
    var second = put(WRITER, 2, 1, "2");
    long after = revision();

    assertThat(put(WRITER, 1, 1, "1")).isEqualTo(first);
    assertThat(put(WRITER, 2, 2, "2")).isEqualTo(second);
    assertThat(revision()).isEqualTo(after);
    assertThat(((PutResponse) second).getPrevKv().getValue().toStringUtf8()).isEqualTo("1");
  }

  @Test
  void aRestartForgetsNothing() {
    register(WRITER);
    var first = put(WRITER, 1, 1);
    table = WriterTable.of(store);

    assertThat(put(WRITER, 1, 1)).isEqualTo(first);
  }

  @Test
  void writesOfUnknownWritersAreRefused() {
    assertFails(EtcdError.WRITE_FORGOTTEN, () -> put(WRITER, 1, 1));
  }

  @Test
  void aDelayedWriteForWhichNobodyWaitsIsRefused() {
    register(WRITER);
    put(WRITER, 2, 2);
    long before = revision();

    assertFails(EtcdError.WRITE_FORGOTTEN, () -> put(WRITER, 1, 1));
    assertThat(revision()).isEqualTo(before);
  }

  @Test
  void aDelayedWriteThatWasGivenUpIsRefusedWhileAnOlderOneIsAwaited() {
    register(WRITER);
    var applied = put(WRITER, 2, 1, "2");
    put(WRITER, 4, 1, "4", List.of(2L, 3L));
    table = WriterTable.of(store);
    long before = revision();

    assertFails(EtcdError.WRITE_FORGOTTEN, () -> put(WRITER, 3, 1, "3"));
    assertThat(put(WRITER, 2, 1, "2")).isEqualTo(applied);
    assertThat(revision()).isEqualTo(before);
    put(WRITER, 1, 1, "1");
    assertThat(revision()).isEqualTo(before + 1);
  }

  /// Otherwise this member would forget writers that the others remember.
  @Test
  void abandonedBatchesTakeNoRoom() {
    register(WRITER);
    var first = put(WRITER, 1, 1);
    for (int i = 0; i < WriterTable.MAX_RESPONSES; i++) {
      var batch = store.begin();
      var _ = table.register(batch, RegisterWriter.newBuilder().setWriter(8).build());
      batch.abandon();
    }
    register(9);

    assertFails(EtcdError.WRITE_FORGOTTEN, () -> put(8, 1, 1));
    assertThat(put(WRITER, 1, 1)).isEqualTo(first);
  }

  @Test
  void aWriteThatTheStoreRefusesCanTakeEffectLater() {
    register(WRITER);
    var id = WriteId.newBuilder().setWriter(WRITER).setSequence(1).setLowestAwaited(1);
    var proposal =
        Proposal.newBuilder().setPut(PutRequest.getDefaultInstance()).setWrite(id).build();
    assertFails(
        EtcdError.LEASE_NOT_FOUND,
        () ->
            table.once(
                store.begin(),
                proposal,
                () -> {
                  throw EtcdError.LEASE_NOT_FOUND.exception();
                }));

    put(WRITER, 1, 1);
    assertThat(revision()).isEqualTo(2);
  }

  @Test
  void aLargeResponseIsLostForARepeatedWrite() {
    register(WRITER);
    put(WRITER, 1, 1, "x".repeat(WriterTable.MAX_RESPONSE_BYTES));
    put(WRITER, 2, 2);
    long after = revision();

    assertFails(EtcdError.RESPONSE_LOST, () -> put(WRITER, 2, 2));
    assertThat(revision()).isEqualTo(after);
  }

  @Test
  void anAbandonedBatchChangesNothing() {
    register(WRITER);
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    var id = WriteId.newBuilder().setWriter(WRITER).setSequence(1).setLowestAwaited(1);
    var batch = store.begin();
    var _ =
        table.once(
            batch, Proposal.newBuilder().setPut(put).setWrite(id).build(), () -> batch.put(put));
    batch.abandon();

    put(WRITER, 1, 1);
    assertThat(revision()).isEqualTo(2);
  }

  @Test
  void theWritersThatHaveNotWrittenForTheLongestTimeAreForgottenFirst() {
    register(1);
    for (int i = 1; i < WriterTable.MAX_RESPONSES; i++) {
      register(1 + i);
    }
    put(1, 1, 1);
    register(WriterTable.MAX_RESPONSES + 1L);

    assertFails(EtcdError.WRITE_FORGOTTEN, () -> put(2, 1, 1));
    assertThat(put(1, 1, 1)).isInstanceOf(PutResponse.class);
    assertThat(store.rows(WriterTable.TABLE)).hasSize(WriterTable.MAX_RESPONSES);
  }

  @Test
  void theResponsesToTheNewestWritesAreRecorded() {
    register(WRITER);
    for (int i = 1; i <= WriterTable.MAX_WRITES + 1; i++) {
      put(WRITER, i, 1);
    }

    assertThat(store.rows(WriterTable.TABLE)).hasSize(WriterTable.MAX_WRITES);
    assertFails(EtcdError.WRITE_FORGOTTEN, () -> put(WRITER, 1, 1));
    assertThat(put(WRITER, 2, 1)).isInstanceOf(PutResponse.class);
  }

  /// All members must answer the same, also those that have restarted in between. Otherwise their
  /// stores would differ.
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aMemberThatRestartsAnswersLikeTheOthers(long seed) {
    var other = new WriterTableTest();
    var random = new Random(seed);
    for (int i = 0; i < 15_000; i++) {
      long writer = random.nextInt(20);
      if (random.nextInt(20) == 0) {
        register(writer);
        other.register(writer);
      }
      if (random.nextInt(1_000) == 0) {
        table = WriterTable.of(store);
      }
      long sequence = i / 5 + random.nextInt(1, 500);
      long lowest = Math.max(1, sequence - random.nextInt(1_000_000));
      var value = "x".repeat(random.nextInt(WriterTable.MAX_RESPONSE_BYTES));
      assertThat(outcome(writer, sequence, lowest, value))
          .isEqualTo(other.outcome(writer, sequence, lowest, value));
      assertThat(revision()).isEqualTo(other.revision());
    }
    assertThat(store.rows(WriterTable.TABLE))
        .isEqualTo(other.store.rows(WriterTable.TABLE))
        .as("writers are forgotten")
        .hasSizeGreaterThan(WriterTable.MAX_RESPONSES * 8 / 10);
  }

  /// A member can fail to create a response that others create.
  @Test
  void membersForgetTheSameWritersEvenIfTheirResponsesDiffer() {
    var other = new WriterTableTest();
    other.responds = false;
    var value = "x".repeat(WriterTable.MAX_RESPONSE_BYTES - 100);
    for (var member : List.of(this, other)) {
      for (int writer = 1; writer <= WriterTable.MAX_RESPONSES + 10; writer++) {
        member.register(writer);
        member.put(writer, 1, 1, value);
      }
    }

    assertThat(store.rows(WriterTable.TABLE))
        .extracting(Store.Row::key)
        .isEqualTo(other.store.rows(WriterTable.TABLE).stream().map(Store.Row::key).toList());
  }

  private Object outcome(long writer, long sequence, long lowest, String value) {
    try {
      return put(writer, sequence, lowest, value);
    } catch (EtcdException refused) {
      return refused.error();
    }
  }
}
