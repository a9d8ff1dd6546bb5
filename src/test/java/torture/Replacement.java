package torture;

import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.ClusterGrpc.ClusterBlockingStub;
import sampo.etcd.etcdserverpb.MemberAddRequest;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberRemoveRequest;

/// Replaces a member of a running cluster, as an operator does. A request that fails is sent again,
/// to another member, until the list of members shows its effect.
///
/// @param members the members before the change
/// @param old the member that leaves
/// @param by the member that joins
record Replacement(List<Member> members, Member old, Member by) {

  private static final long DEADLINE_SECONDS = 10;

  Replacement {
    members = List.copyOf(members);
  }

  /// Adds the new member to the cluster, starts it, and waits until it votes.
  ///
  /// @throws TimeoutException if this takes longer than [Nemesis#TIMEOUT]
  void join() throws InterruptedException, TimeoutException {
    var request = MemberAddRequest.newBuilder().addPeerURLs(by.flags().peerUrl()).build();
    await(
        () -> ask(cluster -> cluster.memberAdd(request)).isPresent() || isListed(by, true),
        () -> by + " is not added");
    by.start();
    await(this::votes, () -> by + " does not vote: " + by.lastLogLines());
  }

  private boolean votes() {
    return by.tryStatus().filter(view -> view.getLeader() != 0 && !view.getIsLearner()).isPresent();
  }

  /// Removes the old member from the cluster, and waits until its process has ended by itself.
  ///
  /// @throws TimeoutException if this takes longer than [Nemesis#TIMEOUT]
  void removeOld() throws InterruptedException, TimeoutException {
    await(this::isRemoved, () -> old + " is not removed");
    await(() -> !old.isRunning(), () -> old + " was removed and still runs: " + old.lastLogLines());
  }

  private boolean isRemoved() {
    return list()
            .flatMap(list -> list.stream().filter(one -> isAt(one, old)).findFirst())
            .map(one -> MemberRemoveRequest.newBuilder().setID(one.getID()).build())
            .flatMap(request -> ask(cluster -> cluster.memberRemove(request)))
            .isPresent()
        || isListed(old, false);
  }

  private boolean isListed(Member member, boolean expected) {
    return list()
        .filter(list -> list.stream().anyMatch(one -> isAt(one, member)) == expected)
        .isPresent();
  }

  private static boolean isAt(sampo.etcd.etcdserverpb.Member one, Member member) {
    return one.getPeerURLsList().contains(member.flags().peerUrl());
  }

  private Optional<List<sampo.etcd.etcdserverpb.Member>> list() {
    var request = MemberListRequest.newBuilder().setLinearizable(true).build();
    return ask(cluster -> cluster.memberList(request).getMembersList());
  }

  /// Returns the response of the first member that answers.
  private <R> Optional<R> ask(Function<ClusterBlockingStub, R> call) {
    for (Member member : members) {
      try {
        return Optional.of(
            call.apply(
                ClusterGrpc.newBlockingStub(member.channel())
                    .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)));
      } catch (StatusRuntimeException failure) {
        // The next member may answer.
      }
    }
    return Optional.empty();
  }

  private static void await(BooleanSupplier condition, Supplier<String> failure)
      throws InterruptedException, TimeoutException {
    long end = System.nanoTime() + Nemesis.TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new TimeoutException(failure.get());
      }
      Nemesis.waitFor(Nemesis.POLL);
    }
  }
}
