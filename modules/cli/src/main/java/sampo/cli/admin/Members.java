package sampo.cli.admin;

import com.google.protobuf.Message;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import sampo.cli.connect.ClientOptions;
import sampo.cli.output.Answer;
import sampo.cli.output.Json;
import sampo.cli.output.Table;
import sampo.cli.output.Tabular;
import sampo.cli.process.CommandFailed;
import sampo.cli.text.GoText;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.tools.client.Connection;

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
    boolean linearizable = consistency.equals("l");
    var request = MemberListRequest.newBuilder().setLinearizable(linearizable).build();
    try (Connection cluster = linearizable ? options.connect() : options.connectAllowingStale()) {
      var response = cluster.read(ClusterGrpc.getMemberListMethod(), request);
      options.warnIfStale(cluster, cluster.endpoints());
      options.print(list(response, isHex(spec)));
    }
    return 0;
  }

  static boolean isHex(CommandSpec command) {
    return command.findOption("--hex").getValue();
  }

  /// The list of members in all formats.
  public static Answer list(MemberListResponse response, boolean hex) {
    var table = table(response);
    var answer = answer(response, hex).table(table);
    table.rows().forEach(row -> answer.line(String.join(", ", row)));
    return answer;
  }

  private static Table table(MemberListResponse response) {
    return new Table(
        List.of("ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner"),
        response.getMembersList().stream().map(Members::row).toList());
  }

  private static List<String> row(Member member) {
    return List.of(
        Long.toHexString(member.getID()),
        member.getName().isEmpty() ? "unstarted" : "started",
        member.getName(),
        String.join(",", member.getPeerURLsList()),
        String.join(",", member.getClientURLsList()),
        String.valueOf(member.getIsLearner()));
  }

  /// The formats `json` and `fields` of a response with members. With `--hex`, IDs are hexadecimal.
  static Answer answer(Message response, boolean hex) {
    var answer = Answer.of(response);
    if (hex) {
      answer.json(
          ID.matcher(Json.of(response))
              .replaceAll(id -> "$1\"%x\"".formatted(Long.parseUnsignedLong(id.group(2)))));
    }
    var members = response.getField(response.getDescriptorForType().findFieldByName("members"));
    for (Object each : (List<?>) members) {
      var member = (Member) each;
      answer.id("ID", member.getID()).field("Name", GoText.quoted(member.getName()));
      member.getPeerURLsList().forEach(url -> answer.field("PeerURL", GoText.quoted(url)));
      member.getClientURLsList().forEach(url -> answer.field("ClientURL", GoText.quoted(url)));
      answer.field("IsLearner", member.getIsLearner()).endOfFields();
    }
    return answer;
  }
}
