package simulation;

import com.google.protobuf.Message;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.raft.WriteId;
import sampo.service.request.Caller;
import sampo.util.threads.Failures;

/// A client that numbers its writes, and sends them again to any member while it has no response.
/// Some copies arrive after the client has gone on.
final class RepeatingClient extends KeyClient {

  private static final int MAX_COPIES = 4;

  /// The id of the writer; 0 while the client is not registered.
  private long writer;

  private long sequence;

  RepeatingClient(
      int number,
      SimulatedCluster cluster,
      SimulatedMember member,
      History history,
      Workload workload) {
    super(number, cluster, member, history, workload);
  }

  /// Sends writes without a number until the client is registered.
  @Override
  boolean transmit(Message request, BiConsumer<@Nullable Message, @Nullable Throwable> answered) {
    if (request instanceof RangeRequest || writer == 0) {
      register();
      return super.transmit(request, answered);
    }
    sequence++;
    new Write(request, new WriteId(writer, sequence, sequence, List.of()), answered).sendAgain();
    return true;
  }

  private void register() {
    var kv = member().kv();
    if (writer == 0 && kv != null) {
      var _ =
          kv.registerWriter(CALLER)
              .thenAccept(registered -> {
                writer = registered;
                sequence = 0;
              });
    }
  }

  /// A write and its copies.
  private final class Write {
    private final Message request;
    private final Caller caller;
    private final WriteId id;
    private final BiConsumer<@Nullable Message, @Nullable Throwable> answered;
    private boolean isAnswered;
    private boolean isRefused;
    private int copies;

    Write(
        Message request, WriteId id, BiConsumer<@Nullable Message, @Nullable Throwable> answered) {
      this.request = request;
      this.id = id;
      this.caller = CALLER.withWrite(id);
      this.answered = answered;
    }

    /// Sends a copy to any member, and more of them until there is a response or the client has
    /// sent its next write.
    void sendAgain() {
      if (!isAnswered
          && copies < MAX_COPIES
          && id.sequence() == sequence
          && id.writer() == writer) {
        copy();
        var maxWait = cluster.weather().clients().timeout().duration().toNanos() / 4;
        var random = cluster.chance().clients();
        cluster.eventQueue().after(Chance.exponential(maxWait, random), this::sendAgain);
        if (random.nextInt(4) == 0) {
          cluster.eventQueue().after(Chance.exponential(4 * maxWait, random), this::copy);
        }
      }
    }

    private void copy() {
      var members = cluster.members();
      var to = members.get(cluster.chance().clients().nextInt(members.size()));
      to.whenAwake(() -> {
        var kv = to.kv();
        if (kv != null && !isRefused) {
          copies++;
          cluster.tally().add(copies == 1 ? "numbered writes" : "repeated writes");
          var _ = call(kv, request, caller).whenComplete(this::answer);
        }
      });
    }

    /// After a refusal another copy may still take effect. If there is none, the refusal is the
    /// outcome, and no more copies are sent.
    private void answer(@Nullable Message response, @Nullable Throwable failure) {
      if (response != null) {
        isAnswered = true;
        answered.accept(response, null);
      } else if (failure != null && Failures.cause(failure) instanceof EtcdException refused) {
        if (refused.error() == EtcdError.WRITE_FORGOTTEN) {
          cluster.tally().add("delayed writes refused");
        } else if (copies == 1 && REFUSALS.contains(refused.error())) {
          isRefused = true;
          isAnswered = true;
          answered.accept(null, refused);
        }
      } else {
        answered.accept(null, failure);
      }
    }
  }
}
