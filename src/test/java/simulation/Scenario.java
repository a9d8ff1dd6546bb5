package simulation;

import actors.Raft;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.MemberId;
import sampo.raft.journal.JournalEvent;
import sampo.tools.verify.Linearizability;
import sampo.tools.verify.Operation;
import sampo.tools.verify.Verdict;

/// A simulated cluster that is controlled by commands. Each command returns the transitions of the
/// Raft roles and the responses of the clients that it has led to.
///
/// | command | effect |
/// |---|---|
/// | `members N [BYTES]` | creates a cluster; BYTES limits the entries of one AppendEntries |
/// | `log M TERM..` | gives a member a log with entries of these terms, before its start |
/// | `log M@CURRENT TERM..` | the same, with a current term above that of the last entry |
/// | `start [M..]`, `crash M..` | starts members (by default all), ends their processes |
/// | `pause M..`, `wake M..` | suspends processes, resumes them |
/// | `silent M..` | fires the timer after which a follower regards its leader as lost |
/// | `timeout M..` | fires the election timeout |
/// | `transfer M` | requests the transfer of leadership to a member |
/// | `cut A B`, `mend A B` | drops messages from A to B, ends that |
/// | `hold A B`, `pass A B`, `release A B` | holds messages from A to B, sends one on, or all |
/// | `isolate M..`, `rejoin M..` | cuts all links of a member, mends them |
/// | `put M K=V`, `read M K` | sends a request to a member |
/// | `run MS` | lets virtual time pass, in milliseconds |
/// | `logs` | shows the terms of the entries of all logs |
/// | `judge` | checks whether the history of the requests is linearizable |
final class Scenario {

  private final History history = new History();
  private @Nullable SimulatedCluster cluster;

  /// Runs a command.
  ///
  /// @return the lines of its output
  List<String> run(String command) {
    var words = List.of(command.strip().split("\\s+"));
    var arguments = words.subList(1, words.size());
    if (words.getFirst().equals("members")) {
      var bytes = arguments.size() > 1 ? Integer.parseInt(arguments.get(1)) : 1 << 20;
      var weather = Weather.calm(Integer.parseInt(arguments.getFirst()), bytes);
      cluster = new SimulatedCluster(new BehaviorPool(), weather, Chance.of(0), new Trace(false));
      // Scenarios count on the sizes of entries.
      cluster.fences().omitTags();
      return List.of();
    }
    var output = new ArrayList<String>();
    var run = cluster();
    switch (words.getFirst()) {
      case "logs" -> output.addAll(logs());
      case "judge" -> output.add(judge());
      case "run" -> run.runFor(Long.parseLong(arguments.getFirst()) * 1_000_000);
      case "put" -> put(member(arguments.get(0)), arguments.get(1).split("=", 2));
      case "read" -> read(member(arguments.get(0)), arguments.get(1));
      case "cut" -> run.network().cut(id(arguments.get(0)), id(arguments.get(1)));
      case "mend" -> run.network().mend(id(arguments.get(0)), id(arguments.get(1)));
      case "hold" -> run.network().hold(id(arguments.get(0)), id(arguments.get(1)));
      case "pass" -> run.network().releaseOne(id(arguments.get(0)), id(arguments.get(1)));
      case "release" -> run.network().release(id(arguments.get(0)), id(arguments.get(1)));
      default -> onMembers(words.getFirst(), arguments);
    }
    output.addAll(0, run.trace().takeNewLines());
    return output;
  }

  private void onMembers(String command, List<String> arguments) {
    if (command.equals("log")) {
      load(arguments.getFirst().split("@", 2), arguments.subList(1, arguments.size()));
      return;
    }
    var named =
        arguments.isEmpty() ? cluster().members() : arguments.stream().map(this::member).toList();
    for (var member : named) {
      onMember(command, member);
    }
  }

  private void onMember(String command, SimulatedMember member) {
    switch (command) {
      case "start" -> member.start();
      case "crash" -> member.crash(false);
      case "pause" -> member.pause();
      case "wake" -> member.wake();
      case "silent" -> member.tellRaft(Raft.FollowerTimer.LEADER_SILENT);
      case "timeout" -> member.tellRaft(Raft.ElectionTimer.ELECTION_TIMEOUT);
      case "transfer" ->
          cluster()
              .members()
              .forEach(other -> other.tellRaft(new Raft.TransferLeadership(member.id())));
      case "isolate" -> onLinksOf(member, true);
      case "rejoin" -> onLinksOf(member, false);
      default -> throw new IllegalArgumentException("no such command: " + command);
    }
  }

  private void onLinksOf(SimulatedMember member, boolean cut) {
    var network = cluster().network();
    for (var other : cluster().members()) {
      if (cut) {
        network.cut(member.id(), other.id());
        network.cut(other.id(), member.id());
      } else {
        network.mend(member.id(), other.id());
        network.mend(other.id(), member.id());
      }
    }
  }

  private void load(String[] memberAndTerm, List<String> terms) {
    var member = member(memberAndTerm[0]);
    var entries = new ArrayList<Entry>();
    for (var term : terms) {
      entries.add(Entry.noOp(entries.size() + 1, Long.parseLong(term)));
    }
    var last = entries.getLast().term();
    var seen = memberAndTerm.length > 1 ? Long.parseLong(memberAndTerm[1]) : last;
    var event = new JournalEvent(1, new HardState(seen, null), EntryId.ZERO, entries);
    member.disk().load(event);
    cluster().logs().stored(member.id(), entries);
  }

  private void put(SimulatedMember member, String[] pair) {
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(pair[0]))
            .setValue(ByteString.copyFromUtf8(pair[1]));
    send(member, put.build(), "put " + pair[0] + "=" + pair[1]);
  }

  private void read(SimulatedMember member, String key) {
    var range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    send(member, range.build(), "read " + key);
  }

  private void send(SimulatedMember member, Message request, String what) {
    var place = history.operations().size();
    var client = new KeyClient(place, cluster(), member, history, Workload.of(0));
    client.send(request, () -> cluster().note(member.id() + " answers " + what + ": " + last()));
  }

  /// The outcome of the last operation, without its times.
  private String last() {
    return history.operations().getLast().toString().split(" -> ", 2)[1];
  }

  private List<String> logs() {
    return cluster().members().stream().map(this::log).toList();
  }

  private String log(SimulatedMember member) {
    var terms =
        cluster().logs().of(member.id()).stream()
            .map(id -> Long.toString(id.term()))
            .collect(Collectors.joining(" "));
    var status = member.status();
    return member.id()
        + ": "
        + terms
        + (status == null ? "  down" : "  committed " + status.commitIndex());
  }

  private String judge() {
    List<Operation> operations = history.operations();
    return switch (Linearizability.check(operations)) {
      case Verdict.Linearizable _ -> operations.size() + " operations, linearizable";
      case Verdict.NotLinearizable violation -> Arrays.toString(violation.toString().split("\n"));
      case Verdict.Undecided _ -> "not decided";
    };
  }

  private SimulatedCluster cluster() {
    if (cluster == null) {
      throw new IllegalStateException("a scenario begins with `members`");
    }
    return cluster;
  }

  private static MemberId id(String word) {
    return new MemberId(Long.parseLong(word));
  }

  private SimulatedMember member(String word) {
    return cluster().member(id(word));
  }
}
