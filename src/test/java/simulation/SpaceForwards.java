package simulation;

import actors.Raft;
import actors.RaftStatus;
import actors.RoleName;
import checkers.Checker;
import checkers.Logs;
import checkers.Property;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import sampo.raft.Entry;
import sampo.raft.MemberId;
import sampo.raft.proposal.ProposalGate;
import sampo.raft.proposal.RequestId;

/// Checks from the messages and entries of a leader what becomes of the proposals that it receives:
/// each is appended or rejected, and none that ends an alarm is rejected.
final class SpaceForwards implements Checker {

  /// A transfer of leadership holds proposals back for one election timeout.
  private static final int QUORUM_CHECKS = 3;

  /// The room for proposals that end an alarm.
  private static final int RESERVE = 64;

  private record Request(MemberId from, RequestId id) {}

  /// The requests that one leader has received.
  private static final class Term {
    final Set<Request> received = new HashSet<>();
    final Set<Request> endingAlarms = new HashSet<>();

    /// The requests that are neither appended nor rejected, with [#checks] at their arrival.
    final Map<Request, Integer> open = new LinkedHashMap<>();

    int checks;
  }

  private final SimulatedCluster cluster;
  private final Map<Long, Term> terms = new HashMap<>();

  SpaceForwards(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  private Term term(long number) {
    return terms.computeIfAbsent(number, _ -> new Term());
  }

  @Override
  public void handles(MemberId member, Object message) {
    RaftStatus status = cluster.member(member).status();
    if (status == null || status.role() != RoleName.LEADER) {
      return;
    }
    var term = term(status.term());
    if (message instanceof Raft.ForwardProposals forward && forward.term() == status.term()) {
      for (var data : forward.proposals()) {
        var proposal = ProposalGate.view(data);
        var request = new Request(forward.from(), RequestId.of(proposal));
        if (term.received.add(request)) {
          term.open.put(request, term.checks);
        }
        if (proposal.hasCompaction() || proposal.hasFoundAlarm()) {
          term.endingAlarms.add(request);
        }
      }
    } else if (message == Raft.LeaderTimer.QUORUM_TIMEOUT) {
      term.checks++;
      if (term.open.values().stream().anyMatch(since -> term.checks - since > QUORUM_CHECKS)) {
        throw Property.NO_FORWARD_DROPPED.violation(
            member + " has neither appended nor rejected " + term.open.keySet());
      }
    }
  }

  @Override
  public void sends(MemberId to, Raft.Rpc message) {
    if (message instanceof Raft.ProposalsRejected rejection) {
      var term = term(rejection.term());
      for (var id : rejection.requests()) {
        var request = new Request(to, id);
        term.open.remove(request);
        cluster.tally().add("forwarded proposals that a full leader has rejected");
        if (term.endingAlarms.contains(request)) {
          rejectsEndOfAlarm(rejection.from(), term);
        }
      }
    }
  }

  private void rejectsEndOfAlarm(MemberId leader, Term term) {
    if (term.endingAlarms.size() <= RESERVE) {
      throw Property.ROOM_TO_END_ALARM.violation(leader + " rejects a compaction or an alarm");
    }
    cluster.tally().add("excused: rejections after the reserve of a leader may be used up");
  }

  @Override
  public void appends(MemberId member, List<Entry> entries, Logs logs) {
    for (var entry : entries) {
      if (logs.isLeader(member) && entry.kind() == Entry.Kind.PROPOSAL) {
        var proposal = ProposalGate.view(entry.data());
        var from = new MemberId(proposal.getProposer());
        term(entry.term()).open.remove(new Request(from, RequestId.of(proposal)));
      }
    }
  }
}
