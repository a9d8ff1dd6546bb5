package sampo.cli.admin;

import picocli.CommandLine.Command;
import sampo.cli.connect.Request;
import sampo.cli.output.Answer;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmResponse;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.tools.client.Connection;

/// `sampo alarm`.
@Command(
    name = "alarm",
    description = "Lists and disarms the alarms of members.",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {AlarmCommand.ListAll.class, AlarmCommand.Disarm.class})
public final class AlarmCommand {

  private AlarmCommand() {}

  static AlarmResponse alarms(Connection cluster) {
    return cluster.read(
        MaintenanceGrpc.getAlarmMethod(),
        AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET).build());
  }

  private static Answer answer(AlarmResponse response) {
    var answer = Answer.of(response);
    for (AlarmMember alarm : response.getAlarmsList()) {
      var member = Long.toUnsignedString(alarm.getMemberID());
      answer
          .line("memberID:%s alarm:%s".formatted(member, alarm.getAlarm()))
          .id("MemberID", alarm.getMemberID())
          .field("AlarmType", alarm.getAlarm())
          .endOfFields();
    }
    return answer;
  }

  /// `sampo alarm list`.
  @Command(name = "list", description = "Lists the alarms of all members.")
  static final class ListAll extends Request {
    @Override
    protected Answer send(Connection cluster) {
      return answer(alarms(cluster));
    }
  }

  /// `sampo alarm disarm`.
  @Command(name = "disarm", description = "Disarms all alarms, and prints them.")
  static final class Disarm extends Request {
    @Override
    protected Answer send(Connection cluster) {
      var ended = AlarmResponse.newBuilder();
      for (AlarmMember alarm : alarms(cluster).getAlarmsList()) {
        var request =
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .setMemberID(alarm.getMemberID())
                .setAlarm(alarm.getAlarm())
                .build();
        ended.addAllAlarms(
            cluster.write(MaintenanceGrpc.getAlarmMethod(), request).getAlarmsList());
      }
      return answer(ended.build());
    }
  }
}
