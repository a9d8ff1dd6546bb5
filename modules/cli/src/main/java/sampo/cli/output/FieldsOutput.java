package sampo.cli.output;

import com.google.protobuf.ByteString;
import java.io.PrintStream;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseOp;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;

/// Prints responses as etcdctl's `-w fields` and `-w table` do.
///
/// @param hex whether IDs are printed as hexadecimal numbers
public record FieldsOutput(PrintStream out, OutputFormat format, boolean hex) implements Output {

  @Override
  public void put(PutResponse response) {
    print(Answer.of(response));
    pairs("Prev", response.hasPrevKv() ? List.of(response.getPrevKv()) : List.of());
  }

  @Override
  public void get(Iterator<RangeResponse> chunks, RangeView show) {
    var chunk = chunks.next();
    print(Answer.of(chunk));
    pairs("", chunk.getKvsList());
    while (chunks.hasNext()) {
      chunk = chunks.next();
      pairs("", chunk.getKvsList());
    }
    print(withoutHeader().field("More", chunk.getMore()).field("Count", chunk.getCount()));
  }

  @Override
  public void del(DeleteRangeResponse response) {
    print(Answer.of(response).field("Deleted", response.getDeleted()));
    pairs("Prev", response.getPrevKvsList());
  }

  @Override
  public void txn(TxnResponse response) {
    print(Answer.of(response).field("Succeeded", response.getSucceeded()));
    for (ResponseOp op : response.getResponsesList()) {
      switch (op.getResponseCase()) {
        case RESPONSE_RANGE -> get(op.getResponseRange(), RangeView.PAIRS);
        case RESPONSE_PUT -> put(op.getResponsePut());
        case RESPONSE_DELETE_RANGE -> del(op.getResponseDeleteRange());
        case RESPONSE_TXN -> txn(op.getResponseTxn());
        case RESPONSE_NOT_SET -> {}
      }
    }
  }

  private void pairs(String prefix, List<KeyValue> pairs) {
    var buffered = Output.buffered(out);
    pairs.forEach(
        pair -> buffered.writeBytes(text(withoutHeader().fields(prefix, pair)).toByteArray()));
    buffered.flush();
  }

  private static Answer withoutHeader() {
    return Answer.ofMembers("");
  }

  private ByteString text(Answer answer) {
    return hex && format == OutputFormat.fields ? answer.fieldsInHex() : answer.in(format);
  }

  @Override
  public void status(Map<String, StatusResponse> byEndpoint) {
    print(MemberStatus.answer(byEndpoint, true));
    if (format == OutputFormat.table) {
      MemberStatus.sampoVersions(byEndpoint).forEach(out::println);
    }
  }

  @Override
  public void print(Answer answer) {
    Output.write(text(answer), out);
  }
}
