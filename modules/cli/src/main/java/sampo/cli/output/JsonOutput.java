package sampo.cli.output;

import com.google.protobuf.Message;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.etcd.etcdserverpb.TxnResponse;

/// Prints each response as one line of JSON, like etcdctl's `-w json`.
public record JsonOutput(PrintStream out) implements Output {

  @Override
  public void put(PutResponse response) {
    line(response);
  }

  @Override
  public void get(Iterator<RangeResponse> chunks, RangeView show) {
    line(chunks);
  }

  @Override
  public void del(DeleteRangeResponse response) {
    line(response);
  }

  @Override
  public void txn(TxnResponse response) {
    line(response);
  }

  @Override
  public void status(Map<String, StatusResponse> byEndpoint) {
    out.println(MemberStatus.json(byEndpoint, true));
  }

  @Override
  public void print(Answer answer) {
    Output.write(answer.in(OutputFormat.json), out);
  }

  private void line(Message message) {
    line(List.of(message).iterator());
  }

  /// If the first chunk cannot be read, nothing is flushed.
  private void line(Iterator<? extends Message> chunks) {
    var text = new PrintWriter(Output.buffered(out), false, StandardCharsets.UTF_8);
    Json.write(chunks, text);
    text.println();
    text.flush();
  }
}
