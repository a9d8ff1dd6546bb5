package sampo.cli.output;

import com.google.protobuf.ByteString;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseOp;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;

/// Prints responses as lines, like etcdctl's `-w simple`.
///
/// @param hex whether keys and values are printed as `\x66\x6f`
public record SimpleOutput(PrintStream out, boolean hex) implements Output {

  private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB", "PB");

  @Override
  public void put(PutResponse response) {
    out.println("OK");
    if (response.hasPrevKv()) {
      pair(response.getPrevKv());
    }
  }

  @Override
  public void get(Iterator<RangeResponse> chunks, RangeView show) {
    chunks.forEachRemaining(chunk -> {
      switch (show) {
        case COUNT -> out.println(chunk.getCount());
        case KEYS -> each(chunk.getKvsList(), (to, pair) -> to.line(pair.getKey()));
        case VALUES -> each(chunk.getKvsList(), (to, pair) -> to.line(pair.getValue()));
        case PAIRS -> each(chunk.getKvsList(), SimpleOutput::pair);
      }
    });
  }

  @Override
  public void del(DeleteRangeResponse response) {
    out.println(response.getDeleted());
    each(response.getPrevKvsList(), SimpleOutput::pair);
  }

  private void each(List<KeyValue> pairs, BiConsumer<SimpleOutput, KeyValue> print) {
    var buffered = new SimpleOutput(Output.buffered(out), hex);
    pairs.forEach(pair -> print.accept(buffered, pair));
    buffered.out.flush();
  }

  @Override
  public void txn(TxnResponse response) {
    out.println(response.getSucceeded() ? "SUCCESS" : "FAILURE");
    for (ResponseOp op : response.getResponsesList()) {
      out.println();
      switch (op.getResponseCase()) {
        case RESPONSE_RANGE -> get(op.getResponseRange(), RangeView.PAIRS);
        case RESPONSE_PUT -> put(op.getResponsePut());
        case RESPONSE_DELETE_RANGE -> del(op.getResponseDeleteRange());
        case RESPONSE_TXN -> txn(op.getResponseTxn());
        case RESPONSE_NOT_SET -> {}
      }
    }
  }

  @Override
  public void print(Answer answer) {
    Output.write(hex ? answer.inHex() : answer.in(OutputFormat.simple), out);
  }

  @Override
  public void status(Map<String, StatusResponse> byEndpoint) {
    byEndpoint.forEach((endpoint, status) ->
        columns(
            endpoint,
            Long.toHexString(status.getHeader().getMemberId()),
            status.getVersion(),
            size(status.getDbSize()),
            status.getLeader() == status.getHeader().getMemberId(),
            status.getIsLearner(),
            Long.toUnsignedString(status.getRaftTerm()),
            Long.toUnsignedString(status.getRaftIndex()),
            Long.toUnsignedString(status.getRaftAppliedIndex()),
            String.join(", ", status.getErrorsList())));
    // Scripts count these lines and their columns, so only a terminal gets more.
    if (Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent()) {
      if (!byEndpoint.isEmpty()) {
        out.println(
            "Columns: endpoint, ID, version, db size, is leader, is learner, raft term, raft index,"
                + " raft applied index, errors");
      }
      MemberStatus.sampoVersions(byEndpoint).forEach(out::println);
    }
  }

  /// Formats a number of bytes with two digits and a decimal unit: `20 kB`, `1.4 MB`.
  static String size(long bytes) {
    double scaled = bytes;
    int unit = 0;
    while (scaled >= 1000 && unit < UNITS.size() - 1) {
      scaled /= 1000;
      unit++;
    }
    boolean whole = unit == 0 || scaled >= 10;
    return String.format(Locale.ROOT, whole ? "%.0f %s" : "%.1f %s", scaled, UNITS.get(unit));
  }

  static ByteString inHex(ByteString bytes) {
    return ByteString.copyFromUtf8(HexFormat.of().withPrefix("\\x").formatHex(bytes.toByteArray()));
  }

  private void columns(Object... values) {
    out.println(String.join(", ", java.util.Arrays.stream(values).map(String::valueOf).toList()));
  }

  private void pair(KeyValue pair) {
    line(pair.getKey());
    line(pair.getValue());
  }

  /// Prints bytes without decoding them, because keys and values are not always text.
  private void line(ByteString bytes) {
    try {
      (hex ? inHex(bytes) : bytes).writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    out.write('\n');
  }
}
