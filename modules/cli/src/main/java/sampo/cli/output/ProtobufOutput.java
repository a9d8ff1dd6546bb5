package sampo.cli.output;

import com.google.protobuf.Message;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.Map;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.etcd.etcdserverpb.TxnResponse;

/// Prints the bytes of responses, like etcdctl's `-w protobuf`.
public record ProtobufOutput(PrintStream out) implements Output {

  @Override
  public void put(PutResponse response) {
    bytes(response);
  }

  @Override
  public void get(Iterator<RangeResponse> chunks, RangeView show) {
    // In protobuf, the concatenation of messages is the message that merges them.
    chunks.forEachRemaining(this::bytes);
  }

  @Override
  public void del(DeleteRangeResponse response) {
    bytes(response);
  }

  @Override
  public void txn(TxnResponse response) {
    bytes(response);
  }

  @Override
  public void status(Map<String, StatusResponse> byEndpoint) {
    print(MemberStatus.answer(byEndpoint));
  }

  @Override
  public void print(Answer answer) {
    Output.write(answer.in(OutputFormat.protobuf), out);
  }

  private void bytes(Message response) {
    var buffered = Output.buffered(out);
    try {
      response.writeTo(buffered);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    buffered.flush();
  }
}
