package sampo.state.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.CompactionResponse;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.LeaseGrantResponse;
import sampo.etcd.etcdserverpb.LeaseRevokeResponse;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.raft.proposal.ProposalKind;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.RegisterWriter;
import sampo.raft.proposal.wire.WriteId;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.ResponseLost;
import sampo.state.mvcc.Store;

/// The clients that may send a write again after its outcome is unknown, and the responses to their
/// last writes. They are the client sessions of the Raft thesis, section 6.3.
///
/// 1. A client registers as a writer, and numbers its writes.
/// 2. The first entry with a number takes effect. Its response is recorded in the same batch.
/// 3. A later entry with the same number has no effect, and gets the recorded response.
/// 4. Each write names the lowest number for which its client still waits. The responses to lower
///    ones are forgotten, and a delayed entry with such a number is refused.
/// 5. It also names the higher numbers that its client has given up. A delayed entry with such a
///    number is refused too, unless it has taken effect already.
///
/// The memory has a limit. Above it, the writers that have not written for the longest time are
/// forgotten. Their next write is refused, and they register again. A write that was refused by the
/// store is not recorded, because it had no effect.
///
/// Only the thread that applies proposals may use this table.
public final class WriterTable {

  /// The table of the store that keeps this one across restarts. Each row has the response to one
  /// write. A new writer has a row with the number 0.
  static final String TABLE = "writers";

  /// The most responses that are recorded for all writers. The limit counts responses and not their
  /// bytes: a member that fails to create a response records it as too large, and must still forget
  /// the same writers as the others. With [#MAX_RESPONSE_BYTES] it bounds the memory to about 9
  /// MiB.
  static final int MAX_RESPONSES = 8_192;

  /// The responses to this many numbers are recorded for a writer. It can only wait for more writes
  /// if it does not limit those in flight as [sampo.client.SampoClient] does.
  static final int MAX_WRITES = 2_048;

  /// The largest response that is recorded. A client that sends the write again gets RESPONSE_LOST
  /// instead of a larger one.
  static final int MAX_RESPONSE_BYTES = 1 << 10;

  private static final ByteString TOO_LARGE = ByteString.EMPTY;

  /// Takes the place of the response to a write that was given up. No response begins with a zero.
  private static final ByteString GIVEN_UP = ByteString.copyFrom(new byte[] {0});

  /// The state of a client.
  private static final class Writer {
    private final long id;

    /// The responses by the numbers of the writes; never empty.
    private final TreeMap<Long, ByteString> responses = new TreeMap<>();

    /// Lower numbers are forgotten.
    private long lowest;

    /// The value of the clock at the last write.
    private long used;

    Writer(long id) {
      this.id = id;
    }
  }

  private final Store store;

  /// The writers, beginning with the one that has not written for the longest time.
  private final SequencedMap<Long, Writer> writers = new LinkedHashMap<>();

  /// The number of recorded responses of all writers.
  private int total;

  /// The number of writes so far. It orders the writers after a restart.
  private long clock;

  private @Nullable Batch changing;

  private WriterTable(Store store) {
    this.store = store;
  }

  /// Restores the table from the store.
  public static WriterTable of(Store store) {
    var table = new WriterTable(store);
    table.restore();
    return table;
  }

  private void restore() {
    writers.clear();
    total = 0;
    clock = 0;
    var found = new TreeMap<Long, Writer>();
    for (var row : store.rows(TABLE)) {
      var key = row.key().asReadOnlyByteBuffer();
      var value = row.value().asReadOnlyByteBuffer();
      var writer = found.computeIfAbsent(key.getLong(), Writer::new);
      writer.used = Math.max(writer.used, value.getLong());
      writer.lowest = Math.max(writer.lowest, value.getLong());
      add(writer, key.getLong(), row.value().substring(2 * Long.BYTES));
    }
    found.values().stream()
        .sorted(Comparator.comparingLong(writer -> writer.used))
        .forEach(writer -> writers.put(writer.id, writer));
    clock = writers.isEmpty() ? 0 : writers.lastEntry().getValue().used;
  }

  /// Registers a client.
  RegisterWriter register(Batch batch, RegisterWriter request) {
    if (!writers.containsKey(request.getWriter())) {
      restoreIfAbandoned(batch);
      record(batch, new Writer(request.getWriter()), 0, ByteString.EMPTY);
    }
    return request;
  }

  /// Applies a write, unless an earlier entry with its number has taken effect.
  ///
  /// Fails with WRITE_FORGOTTEN if it is not known whether there was such an entry, and with
  /// RESPONSE_LOST if there was, but its response is not recorded.
  ///
  /// @param write applies the proposal, and returns its response with all pairs
  Message once(Batch batch, Proposal proposal, Supplier<Message> write) {
    var parser = responseParser(proposal);
    if (parser == null) {
      return write.get();
    }
    WriteId id = proposal.getWrite();
    Writer writer = writers.get(id.getWriter());
    if (writer == null || id.getSequence() < writer.lowest || id.getSequence() < 1) {
      throw EtcdError.WRITE_FORGOTTEN.exception();
    }
    ByteString recorded = writer.responses.get(id.getSequence());
    if (recorded != null) {
      return decode(parser, recorded);
    }
    restoreIfAbandoned(batch);
    try {
      Message response = write.get();
      record(batch, writer, id, response);
      return response;
    } catch (ResponseLost lost) {
      record(batch, writer, id, TOO_LARGE);
      throw lost;
    }
  }

  private static Message decode(Parser<? extends Message> parser, ByteString recorded) {
    if (recorded.equals(TOO_LARGE)) {
      throw EtcdError.RESPONSE_LOST.exception();
    }
    if (recorded.equals(GIVEN_UP)) {
      throw EtcdError.WRITE_FORGOTTEN.exception();
    }
    try {
      return parser.parseFrom(recorded);
    } catch (InvalidProtocolBufferException damaged) {
      throw new IllegalStateException("the table of writers is damaged", damaged);
    }
  }

  /// The parser of the responses to a kind of write; null for proposals that clients do not repeat.
  private static @Nullable Parser<? extends Message> responseParser(Proposal proposal) {
    return switch (ProposalKind.of(proposal)) {
      case PUT -> PutResponse.parser();
      case DELETE_RANGE -> DeleteRangeResponse.parser();
      case TXN -> TxnResponse.parser();
      case COMPACTION -> CompactionResponse.parser();
      case LEASE_GRANT -> LeaseGrantResponse.parser();
      case LEASE_END -> LeaseRevokeResponse.parser();
      case LEASE_CHECKPOINT, ALARM, AUTH, MEMBER, WRITER, UNKNOWN -> null;
    };
  }

  private void record(Batch batch, Writer writer, WriteId id, MessageLite response) {
    // A response with late reads has hundreds of key-values.
    boolean fits = !batch.hasLateReads() && response.getSerializedSize() <= MAX_RESPONSE_BYTES;
    record(batch, writer, id, fits ? response.toByteString() : TOO_LARGE);
  }

  private void record(Batch batch, Writer writer, WriteId id, ByteString response) {
    long highest = Math.max(id.getSequence(), writer.responses.lastKey());
    long awaited = Math.min(id.getLowestAwaited(), id.getSequence());
    writer.lowest = Collections.max(List.of(writer.lowest, awaited, highest - MAX_WRITES + 1));
    for (long sequence : id.getGivenUpList()) {
      if (sequence > writer.lowest
          && sequence < highest
          && !writer.responses.containsKey(sequence)) {
        record(batch, writer, sequence, GIVEN_UP);
      }
    }
    record(batch, writer, id.getSequence(), response);
  }

  /// Records a response, and forgets what is not needed any more or exceeds the limit.
  private void record(Batch batch, Writer writer, long sequence, ByteString response) {
    writer.used = ++clock;
    writers.putLast(writer.id, writer);
    add(writer, sequence, response);
    var value = ByteBuffer.allocate(2 * Long.BYTES).putLong(writer.used).putLong(writer.lowest);
    batch.putUnsyncedRow(
        TABLE, rowKey(writer, sequence), ByteString.copyFrom(value.flip()).concat(response));
    while (writer.responses.firstKey() < writer.lowest) {
      forgetFirst(batch, writer);
    }
    while (total > MAX_RESPONSES) {
      var eldest = writers.pollFirstEntry().getValue();
      while (!eldest.responses.isEmpty()) {
        forgetFirst(batch, eldest);
      }
    }
  }

  private void add(Writer writer, long sequence, ByteString response) {
    writer.responses.put(sequence, response);
    total++;
  }

  private void forgetFirst(Batch batch, Writer writer) {
    var first = writer.responses.pollFirstEntry();
    total--;
    batch.deleteUnsyncedRow(TABLE, rowKey(writer, first.getKey()));
  }

  private static ByteString rowKey(Writer writer, long sequence) {
    var key = ByteBuffer.allocate(2 * Long.BYTES).putLong(writer.id).putLong(sequence);
    return ByteString.copyFrom(key.flip());
  }

  /// Makes an abandoned batch restore the state of the store, which has none of its changes.
  private void restoreIfAbandoned(Batch batch) {
    if (changing != batch) {
      changing = batch;
      batch.onAbandon(this::restore);
    }
  }
}
