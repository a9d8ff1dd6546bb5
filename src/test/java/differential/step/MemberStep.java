package differential.step;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import process.fixture.Member;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.MemberAddRequest;
import sampo.etcd.etcdserverpb.MemberAddResponse;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberPromoteRequest;
import sampo.etcd.etcdserverpb.MemberRemoveRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// A step that changes the members of a cluster or their processes. After each one, all members
/// that run have applied it: etcd ignores a change that directly follows another one and never
/// answers it, and decides about a change by the members that the asked one knows.
public sealed interface MemberStep extends Step {

  /// A linearizable read.
  RangeRequest NOTHING = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("0")).build();

  /// Sends a request that may change the members.
  record Change(Message message) implements MemberStep {
    @Override
    public Answer on(ComparedSystem system) {
      return changed(system, message);
    }

    @Override
    public Optional<Message> request() {
      return Optional.of(message);
    }

    @Override
    public String toString() {
      return Text.of(message);
    }
  }

  /// Adds a member and removes it again, because only one of the two systems adds it.
  record AddForAMoment(MemberAddRequest message) implements MemberStep {
    @Override
    public Answer on(ComparedSystem system) {
      Answer answer = changed(system, message);
      if (answer instanceof Answer.Response(MemberAddResponse added)) {
        long id = added.getMember().getID();
        changed(system, MemberRemoveRequest.newBuilder().setID(id).build());
        system.aliases().forget(id);
      }
      return answer;
    }

    @Override
    public Optional<Message> request() {
      return Optional.of(message);
    }

    @Override
    public String toString() {
      return "for a moment: " + Text.of(message);
    }
  }

  /// Waits until each member has been connected with all others for so long that it accepts
  /// changes.
  record AwaitHealth() implements MemberStep {
    @Override
    public Answer on(ComparedSystem system) {
      awaitHealth(system, true);
      return Answer.Done.DONE;
    }
  }

  /// Starts a learner that was added, waits until it has the log, and promotes it. The response may
  /// lack its name, which each system publishes at some time after the start.
  ///
  /// @param id the alias of its id
  record StartAndPromote(String name, long id) implements MemberStep {
    @Override
    public Answer on(ComparedSystem system) {
      Member learner = system.member(name);
      learner.start();
      Answer answer =
          Awaitility.await(name + " has the log")
              .atMost(Member.TIMEOUT)
              .until(
                  () -> changed(system, MemberPromoteRequest.newBuilder().setID(id).build()),
                  each -> !each.equals(Answer.of(EtcdError.LEARNER_NOT_READY)));
      learner.awaitServing();
      Awaitility.await(name + " has published its name")
          .atMost(Member.TIMEOUT)
          .until(() -> names(learner).contains(name));
      system.members().add(learner);
      awaitHealth(system, true);
      return answer instanceof Answer.Response ? Answer.Done.DONE : answer;
    }
  }

  /// Kills a member, and waits until the others know.
  record Kill(String name) implements MemberStep {
    @Override
    public Answer on(ComparedSystem system) {
      Member member = system.member(name);
      system.members().remove(member);
      member.kill();
      awaitHealth(system, false);
      return Answer.Done.DONE;
    }
  }

  /// Removes a member that runs, and waits for the end of its process.
  ///
  /// @param id the alias of its id
  record RemoveRunning(String name, long id) implements MemberStep {
    @Override
    public Answer on(ComparedSystem system) {
      Member member = system.member(name);
      system.members().remove(member);
      Answer answer = changed(system, MemberRemoveRequest.newBuilder().setID(id).build());
      if (answer instanceof Answer.Response) {
        member.awaitExit();
      }
      return answer;
    }
  }

  private static List<String> names(Member by) {
    return by.cluster().memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
        .map(sampo.etcd.etcdserverpb.Member::getName)
        .toList();
  }

  private static Answer changed(ComparedSystem system, Message message) {
    Answer answer = system.call(message, "");
    system.members().forEach(MemberStep::awaitApplied);
    return answer;
  }

  /// Waits until a member has applied what was committed. After the end of the leader this takes an
  /// election.
  private static void awaitApplied(Member member) {
    try {
      var _ = member.kv(Member.TIMEOUT).range(NOTHING);
    } catch (StatusRuntimeException noLeader) {
      member.awaitServing();
    }
  }

  /// Waits until every member accepts or refuses additions. The URL is in use, so that none
  /// succeeds. The members answer in turn, so that one call for each reaches them all.
  private static void awaitHealth(ComparedSystem system, boolean healthy) {
    MemberAddRequest refused =
        MemberAddRequest.newBuilder()
            .addPeerURLs(IdAliases.url(system.members().getFirst().name()))
            .build();
    Awaitility.await("the health of the cluster")
        .atMost(Member.TIMEOUT)
        .until(() ->
            system.members().stream()
                .map(_ -> changed(system, refused).equals(Answer.of(EtcdError.UNHEALTHY)))
                .allMatch(unhealthy -> unhealthy != healthy));
  }
}
