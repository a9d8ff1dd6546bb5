package sampo.api.grpc.call;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import sampo.etcd.Omitted;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.service.request.LargeRead;
import sampo.service.request.Pump;
import sampo.state.mvcc.read.Effort;
import sampo.state.mvcc.read.KeyValueSource;

/// Encodes one gRPC message in chunks, to the same bytes as protobuf would at once. The message
/// begins with its length, which the sources of its key-values know before they read one.
final class ProtobufChunks implements Pump.Source<ByteBuf> {

  /// The flag for compression and the length.
  private static final int PREFIX_BYTES = 5;

  private sealed interface Part {}

  /// A part that is written at once.
  private sealed interface Unit extends Part {}

  /// The fields of a message, without a tag and a length of their own.
  private record Fields(MessageLite message) implements Unit {}

  /// The tag and the length of a field whose content follows.
  private record Head(int field, long bytes) implements Unit {}

  private record Repeated(int field, KeyValueSource source) implements Part {}

  private final ByteBufAllocator buffers;
  private final ArrayDeque<Part> parts;
  private final long bytes;
  private long left;

  /// @param omitted the key-values for the marks ([Omitted]) in the response, in their order
  ProtobufChunks(MessageLite response, List<KeyValueSource> omitted, ByteBufAllocator buffers) {
    var all = parts(response, omitted.iterator());
    this.buffers = buffers;
    this.parts = new ArrayDeque<>(all);
    this.bytes = bytes(all);
    this.left = bytes;
  }

  /// The size of the message.
  long bytes() {
    return bytes;
  }

  private static List<Part> parts(MessageLite message, Iterator<KeyValueSource> omitted) {
    return switch (message) {
      case RangeResponse range ->
          List.of(
              new Fields(range.toBuilder().clearKvs().clearMore().clearCount().build()),
              repeated(RangeResponse.KVS_FIELD_NUMBER, range.getKvsList(), omitted),
              new Fields(range.toBuilder().clearHeader().clearKvs().build()));
      case DeleteRangeResponse delete ->
          List.of(
              new Fields(delete.toBuilder().clearPrevKvs().build()),
              repeated(
                  DeleteRangeResponse.PREV_KVS_FIELD_NUMBER, delete.getPrevKvsList(), omitted));
      case TxnResponse txn -> parts(txn, omitted);
      default -> List.of(new Fields(message));
    };
  }

  private static List<Part> parts(TxnResponse txn, Iterator<KeyValueSource> omitted) {
    var all = new ArrayList<Part>();
    all.add(new Fields(txn.toBuilder().clearResponses().build()));
    for (var operation : txn.getResponsesList()) {
      var content =
          switch (operation.getResponseCase()) {
            case RESPONSE_RANGE -> parts(operation.getResponseRange(), omitted);
            case RESPONSE_PUT -> parts(operation.getResponsePut(), omitted);
            case RESPONSE_DELETE_RANGE -> parts(operation.getResponseDeleteRange(), omitted);
            case RESPONSE_TXN -> parts(operation.getResponseTxn(), omitted);
            case RESPONSE_NOT_SET -> List.<Part>of();
          };
      int field = operation.getResponseCase().getNumber();
      long bytes = field == 0 ? 0 : KeyValueSource.fieldBytes(bytes(content));
      all.add(new Head(TxnResponse.RESPONSES_FIELD_NUMBER, bytes));
      if (field != 0) {
        all.add(new Head(field, bytes(content)));
        all.addAll(content);
      }
    }
    return all;
  }

  private static Part repeated(int field, List<KeyValue> list, Iterator<KeyValueSource> omitted) {
    return new Repeated(field, Omitted.isMark(list) ? omitted.next() : KeyValueSource.of(list));
  }

  private static long bytes(List<? extends Part> parts) {
    long sum = 0;
    for (var part : parts) {
      sum +=
          switch (part) {
            case Fields(var message) -> message.getSerializedSize();
            case Head(var _, long length) -> KeyValueSource.fieldBytes(length) - length;
            case Repeated(var _, var source) -> source.bytes();
          };
    }
    return sum;
  }

  @Override
  public List<ByteBuf> next() {
    var units = nextUnits();
    int size = Math.toIntExact(bytes(units));
    boolean isFirst = left == bytes;
    left -= size;
    if (left < 0 || (left > 0 && parts.isEmpty())) {
      throw new IllegalStateException("a response differs from its length by " + left + " bytes");
    }
    if (size == 0) {
      return List.of();
    }
    var chunk = buffers.ioBuffer(PREFIX_BYTES + size);
    if (isFirst) {
      chunk.writeByte(0).writeInt((int) bytes);
    }
    try {
      encode(units, CodedOutputStream.newInstance(chunk.nioBuffer(chunk.writerIndex(), size)));
    } catch (IOException impossible) {
      chunk.release();
      throw new UncheckedIOException(impossible);
    }
    return List.of(chunk.writerIndex(chunk.writerIndex() + size));
  }

  private List<Unit> nextUnits() {
    var units = new ArrayList<Unit>();
    var effort = new Effort(LargeRead.CHUNK_BYTES);
    while (!parts.isEmpty() && !effort.isSpent()) {
      switch (parts.element()) {
        case Unit unit -> {
          parts.remove();
          units.add(unit);
          effort.copy(unit instanceof Fields(var message) ? message.getSerializedSize() : 0);
        }
        case Repeated(int field, var source) -> {
          var next = source.nextEncoded();
          if (next == null) {
            parts.remove();
          } else {
            units.add(new Head(field, next.getSerializedSize()));
            units.add(new Fields(next));
            effort.copy(next.getSerializedSize());
          }
        }
      }
    }
    return units;
  }

  private static void encode(List<Unit> units, CodedOutputStream out) throws IOException {
    for (var unit : units) {
      switch (unit) {
        case Fields(var message) -> message.writeTo(out);
        case Head(int field, long length) -> {
          out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
          out.writeUInt64NoTag(length);
        }
      }
    }
    out.flush();
  }

  @Override
  public void discard(ByteBuf chunk) {
    chunk.release();
  }

  @Override
  public void close() {}
}
