package torture;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import process.fixture.Member;

/// Checks that no healthy member withdraws: after each fault, the logs may show new withdrawals of
/// only as many members as the fault has impaired.
final class Withdrawals {

  private final MemberProcesses processes;
  private final Map<Member, Integer> known = new HashMap<>();
  private final List<String> unexplained = new ArrayList<>();
  private int explained;

  Withdrawals(MemberProcesses processes) {
    this.processes = processes;
  }

  /// Called when the cluster has recovered from a fault.
  void checkAfter(Fault fault) {
    var news = new ArrayList<String>();
    for (Member member : processes.members()) {
      var lines = member.logLines(" withdraws, ");
      if (lines.size() > known.getOrDefault(member, 0)) {
        news.add(lines.getLast());
      }
      known.put(member, lines.size());
    }
    if (news.size() > impairedBy(fault)) {
      unexplained.add("a healthy member has withdrawn during " + fault + ": " + news);
    } else {
      explained += news.size();
    }
  }

  private static int impairedBy(Fault fault) {
    return switch (fault) {
      case Fault.Kill _, Fault.KillTwice _, Fault.KillAll _, Fault.Terminate _ -> 0;
      case Fault.KillAtReopening _, Fault.DeleteLogs _ -> 0;
      case Fault.LoseData _, Fault.DamageData _, Fault.Replace _, Fault.Slow _ -> 0;
      case Fault.Isolate _, Fault.Mute _, Fault.Deafen _, Fault.Part _, Fault.Move _ -> 1;
      case Fault.Pause _, Fault.Lose _, Fault.OfDisks _ -> 1;
    };
  }

  /// A machine that is starved for seconds impairs members too, so these can have that cause.
  List<String> unexplained() {
    return unexplained;
  }

  @Override
  public String toString() {
    return "%d of impaired members, %d others".formatted(explained, unexplained.size());
  }
}
