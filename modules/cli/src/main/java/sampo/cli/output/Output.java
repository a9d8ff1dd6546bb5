package sampo.cli.output;

import com.google.protobuf.ByteString;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.etcd.etcdserverpb.TxnResponse;

/// Prints responses.
public sealed interface Output permits SimpleOutput, JsonOutput, FieldsOutput, ProtobufOutput {

  void put(PutResponse response);

  /// Prints each chunk before it reads the next one.
  ///
  /// @param chunks the parts of one response, as `RangeChunks` has them
  void get(Iterator<RangeResponse> chunks, RangeView show);

  default void get(RangeResponse response, RangeView show) {
    get(List.of(response).iterator(), show);
  }

  void del(DeleteRangeResponse response);

  void txn(TxnResponse response);

  /// @param byEndpoint the responses of the endpoints that have answered
  void status(Map<String, StatusResponse> byEndpoint);

  void print(Answer answer);

  /// A stream that collects many small writes. The caller must flush it.
  static PrintStream buffered(PrintStream out) {
    return new PrintStream(new BufferedOutputStream(out, 1 << 16), false, StandardCharsets.UTF_8);
  }

  /// Writes text at once, for programs that read it line by line.
  static void write(ByteString text, PrintStream out) {
    try {
      text.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    out.flush();
  }
}
