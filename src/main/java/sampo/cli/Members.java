package sampo.cli;

import com.google.protobuf.Message;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListRequest;

/// `sampo members` and `sampo member list`.
@Command(
    name = "members",
    description = {"Lists the members, as member list does.", Members.COLUMNS},
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public class Members implements Callable<Integer>, Tabular {

  static final String COLUMNS = "Columns: ID, status, name, peer URLs, client URLs, is learner.";

  /// An ID in JSON. It cannot match within a string, where a backslash precedes each quote.
  private static final Pattern ID = Pattern.compile("([{,]\"(?:cluster_id|member_id|ID)\":)(\\d+)");

  @Mixin private ClientOptions options = new ClientOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--consistency",
      paramLabel = "l|s",
      defaultValue = "l",
      description = "Linearizable, or serializable, which needs no quorum (default: l).")
  private String consistency = "";

  /// `sampo member list`.
  @Command(
      name = "list",
      description = {"Lists the members.", COLUMNS})
  static final class ListAll extends Members {}

  @Override
  public Integer call() {
    if (!consistency.equals("l") && !consistency.equals("s")) {
      throw new CommandFailed(
          CommandFailed.UNSUPPORTED,
          "unknown consistency flag \"%s\": use l or s".formatted(consistency));
    }
    var request = MemberListRequest.newBuilder().setLinearizable(consistency.equals("l")).build();
    try (Connection cluster = options.connect()) {
      var response = cluster.read(ClusterGrpc.getMemberListMethod(), request);
      var table = SimpleOutput.table(response);
      var answer = answer(response, spec).table(table);
      table.rows().forEach(row -> answer.line(String.join(", ", row)));
      options.print(answer);
    }
    return 0;
  }

  /// The formats `json` and `fields` of a response with members. With `--hex`, IDs are hexadecimal.
  static Answer answer(Message response, CommandSpec spec) {
    boolean hex = spec.findOption("--hex").getValue();
    var answer = Answer.of(response);
    if (hex) {
      answer.json(
          ID.matcher(Json.of(response))
              .replaceAll(id -> "$1\"%x\"".formatted(Long.parseUnsignedLong(id.group(2)))));
    }
    var members = response.getField(response.getDescriptorForType().findFieldByName("members"));
    for (Object each : (List<?>) members) {
      var member = (Member) each;
      answer
          .field("ID", Long.toUnsignedString(member.getID(), hex ? 16 : 10))
          .field("Name", GoText.quoted(member.getName()));
      member.getPeerURLsList().forEach(url -> answer.field("PeerURL", GoText.quoted(url)));
      member.getClientURLsList().forEach(url -> answer.field("ClientURL", GoText.quoted(url)));
      answer.field("IsLearner", member.getIsLearner()).endOfFields();
    }
    return answer;
  }
}
