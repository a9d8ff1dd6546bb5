package differential.script;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import differential.step.Answer;
import differential.step.PendingCall;
import differential.step.Ranges;
import differential.step.Step;
import differential.step.UnaryCall;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.LongStream;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// Clients that wait for a name, each with its own lease, as locks and elections have them. The
/// first client owns the name until it leaves or its lease ends; then the next one owns it.
abstract class QueueScript implements Script {

  private static final int NAMES = 3;
  private static final int LEASES_OF_A_NAME = 6;

  /// A client that owns a name or waits for it.
  ///
  /// @param call the number of its pending call
  record Contender(int call, long lease, ByteString key) {}

  /// The clients of a name, in order. The first one is the owner.
  record NameQueue(ByteString name, List<Long> leases, List<Contender> contenders) {

    /// The common prefix of the queue's keys.
    ByteString prefix() {
      return name.concat(ByteString.copyFromUtf8("/"));
    }

    ByteString key(long lease) {
      return prefix().concat(ByteString.copyFromUtf8(Long.toHexString(lease)));
    }
  }

  final Dice dice;
  final Deque<Step> due = new ArrayDeque<>();
  private final List<NameQueue> queues = new ArrayList<>();
  private int calls;

  /// @param names the common prefix of the script's names
  /// @param firstLease the lowest id of the leases it uses
  QueueScript(long seed, String names, long firstLease) {
    dice = new Dice(seed);
    for (int i = 0; i < NAMES; i++) {
      long first = firstLease + (long) i * LEASES_OF_A_NAME;
      List<Long> leases = LongStream.range(first, first + LEASES_OF_A_NAME).boxed().toList();
      queues.add(new NameQueue(ByteString.copyFromUtf8(names + i), leases, new ArrayList<>()));
      leases.forEach(lease -> due.add(PendingCall.lease(lease)));
    }
  }

  /// The request that adds a client to the queue.
  abstract Message enter(NameQueue queue, long lease);

  /// The request by which the owner releases the name.
  abstract Message leave(NameQueue queue, Contender owner);

  /// Adds any other step, which does not change the queue.
  abstract void other(NameQueue queue);

  @Override
  public Step next() {
    while (due.isEmpty()) {
      act(dice.pick(queues), dice.between(0, 99));
    }
    return due.removeFirst();
  }

  private void act(NameQueue queue, int kind) {
    int size = queue.contenders().size();
    if (kind < 35) {
      queue.leases().stream()
          .filter(lease ->
              queue.contenders().stream().noneMatch(contender -> contender.lease() == lease))
          .skip(size == 0 ? dice.between(0, LEASES_OF_A_NAME - 1) : 0)
          .findFirst()
          .ifPresent(lease -> join(queue, lease));
    } else if (kind < 55 && size > 0) {
      due.add(UnaryCall.of(leave(queue, queue.contenders().getFirst())));
      advance(queue);
    } else if (kind < 62 && size > 0) {
      endLease(queue);
    } else if (kind < 70 && size > 1) {
      Contender leaving = queue.contenders().remove(dice.between(1, size - 1));
      due.add(new PendingCall.Cancel(leaving.call()));
      due.add(new PendingCall.AwaitQueue(queue.prefix(), size - 1));
    } else if (kind < 76) {
      due.add(
          UnaryCall.of(
              LeaseTimeToLiveRequest.newBuilder()
                  .setID(dice.pick(queue.leases()))
                  .setKeys(true)
                  .build()));
    } else if (kind < 80) {
      due.add(UnaryCall.of(everything(queue)));
    } else {
      other(queue);
    }
  }

  private static Message everything(NameQueue queue) {
    return RangeRequest.newBuilder()
        .setKey(queue.prefix())
        .setRangeEnd(Ranges.prefixEnd(queue.prefix()))
        .build();
  }

  private void join(NameQueue queue, long lease) {
    Contender contender = new Contender(calls++, lease, queue.key(lease));
    queue.contenders().add(contender);
    due.add(new PendingCall.Begin(contender.call(), enter(queue, lease)));
    if (queue.contenders().size() == 1) {
      due.add(new PendingCall.Await(contender.call()));
    } else {
      due.add(new PendingCall.AwaitQueue(queue.prefix(), queue.contenders().size()));
      due.add(new PendingCall.IsAnswered(contender.call()));
    }
  }

  private void advance(NameQueue queue) {
    queue.contenders().removeFirst();
    if (!queue.contenders().isEmpty()) {
      due.add(new PendingCall.Await(queue.contenders().getFirst().call()));
    }
  }

  /// Revokes the lease of the owner. Leases of waiting clients are not revoked, because versions of
  /// etcd answer differently then.
  private void endLease(NameQueue queue) {
    long lease = queue.contenders().getFirst().lease();
    due.add(UnaryCall.of(LeaseRevokeRequest.newBuilder().setID(lease).build()));
    advance(queue);
    due.add(PendingCall.lease(lease));
  }

  @Override
  public void onAnswer(Step step, Answer answer) {}

  /// Empties all queues and revokes all leases.
  @Override
  public List<Step> finalSteps() {
    List<Step> last = new ArrayList<>(due);
    due.clear();
    for (NameQueue queue : queues) {
      List<Long> idle = new ArrayList<>(queue.leases());
      while (!queue.contenders().isEmpty()) {
        long lease = queue.contenders().getFirst().lease();
        idle.remove(lease);
        due.add(UnaryCall.of(LeaseRevokeRequest.newBuilder().setID(lease).build()));
        advance(queue);
      }
      idle.forEach(
          lease -> due.add(UnaryCall.of(LeaseRevokeRequest.newBuilder().setID(lease).build())));
      due.add(UnaryCall.of(everything(queue)));
    }
    last.addAll(due);
    return last;
  }
}
