package sampo.cli;

import java.io.PrintStream;
import java.util.Map;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseOp;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.etcd.etcdserverpb.TxnResponse;

/// Prints responses as etcdctl's `-w fields` and `-w table` do.
record FieldsOutput(PrintStream out, ClientOptions.Format format) implements Output {

  @Override
  public void put(PutResponse response) {
    print(add(Answer.of(response), response));
  }

  private static Answer add(Answer answer, PutResponse response) {
    return response.hasPrevKv() ? answer.fields("Prev", response.getPrevKv()) : answer;
  }

  @Override
  public void get(RangeResponse response, Get.Show show) {
    print(add(Answer.of(response), response));
  }

  private static Answer add(Answer answer, RangeResponse response) {
    response.getKvsList().forEach(pair -> answer.fields("", pair));
    return answer.field("More", response.getMore()).field("Count", response.getCount());
  }

  @Override
  public void del(DeleteRangeResponse response) {
    print(add(Answer.of(response), response));
  }

  private static Answer add(Answer answer, DeleteRangeResponse response) {
    answer.field("Deleted", response.getDeleted());
    response.getPrevKvsList().forEach(pair -> answer.fields("Prev", pair));
    return answer;
  }

  @Override
  public void txn(TxnResponse response) {
    print(add(Answer.of(response), response));
  }

  private static Answer add(Answer answer, TxnResponse response) {
    answer.field("Succeeded", response.getSucceeded());
    for (ResponseOp op : response.getResponsesList()) {
      switch (op.getResponseCase()) {
        case RESPONSE_RANGE ->
            add(answer.header(op.getResponseRange().getHeader()), op.getResponseRange());
        case RESPONSE_PUT ->
            add(answer.header(op.getResponsePut().getHeader()), op.getResponsePut());
        case RESPONSE_DELETE_RANGE ->
            add(
                answer.header(op.getResponseDeleteRange().getHeader()),
                op.getResponseDeleteRange());
        case RESPONSE_TXN ->
            add(answer.header(op.getResponseTxn().getHeader()), op.getResponseTxn());
        case RESPONSE_NOT_SET -> {}
      }
    }
    return answer;
  }

  @Override
  public void members(MemberListResponse response) {
    var answer = Answer.of(response).table(SimpleOutput.table(response));
    for (Member member : response.getMembersList()) {
      answer
          .field("ID", Long.toUnsignedString(member.getID()))
          .field("Name", GoText.quoted(member.getName()));
      member.getPeerURLsList().forEach(url -> answer.field("PeerURL", GoText.quoted(url)));
      member.getClientURLsList().forEach(url -> answer.field("ClientURL", GoText.quoted(url)));
      answer.field("IsLearner", member.getIsLearner()).endOfFields();
    }
    print(answer);
  }

  @Override
  public void status(Map<String, StatusResponse> byEndpoint) {
    print(MemberStatus.answer(byEndpoint, true));
    if (format == ClientOptions.Format.table) {
      MemberStatus.sampoVersions(byEndpoint).forEach(out::println);
    }
  }

  @Override
  public void print(Answer answer) {
    Output.write(answer.in(format), out);
  }
}
