package sampo.pekko.ask;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import sampo.client.Transaction;
import sampo.client.WatchUpdate;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;

/// The messages to and from the actor of [SampoStore]. They stay on their node, and have no
/// serializer. No component is null; a text stands for its bytes in UTF-8.
///
/// Each [Get], [Put], [Delete] and [Txn] gets one reply, at the latest after
/// `sampo.client.timeout`, so the timeout of an ask should be longer.
///
/// One sender's commands for one key take effect in the order in which it has sent them, except a
/// write that ends with [OutcomeUnknown]. Commands for different keys run concurrently.
///
/// - A [Txn] waits for the earlier commands for all keys and ranges of its conditions and both
///   branches. Commands that only read a key do not wait for each other.
/// - A [Subscribe] waits for the earlier commands for its prefix, so its list has their writes.
/// - A [Release] waits for those for the lock, so a [Txn] with the lock as its condition still
///   finds it held.
/// - A command that fails does not cancel the later ones. The wait counts towards the timeout, and
///   a command is [Rejected] if its turn comes in the last tenth of that.
/// - A message does not name its sender, so the commands of all actors of a node for one key wait
///   for each other. Waiting [Get] and [Put] commands share round trips. Each [Delete], and each
///   [Txn] that writes the key, takes one of its own. So does a [Put] of over 64 KiB, without the
///   permission to read the key, or while other nodes keep writing it.
/// - If another node writes one of the waiting values to the key just then, a later [Put] can get
///   ahead. The commands that it has passed are [Rejected].
///
/// An actor can have a message adapter for each type of reply: a [Rejected] or an [OutcomeUnknown]
/// passes the adapter of its command. One that a test probe sends, or that another actor forwards,
/// passes the adapter that was registered last among those for its reply types. If that matters,
/// decide by its `command()`.
public final class Store {

  private Store() {}

  /// A message to the store.
  public sealed interface Command {}

  /// Reads a key, linearizably.
  public record Get(ByteString key, ActorRef<GetReply> replyTo) implements Command {
    public Get {
      requireNonNull(key, "key");
      requireNonNull(replyTo, "replyTo");
    }

    public Get(String key, ActorRef<GetReply> replyTo) {
      this(copyFromUtf8(key), replyTo);
    }
  }

  /// The reply to [Get].
  public sealed interface GetReply {}

  /// The value of a key.
  ///
  /// @param revision that of its last change, for [Transaction#ifRevision(ByteString, long)]
  public record Found(ByteString value, long revision) implements GetReply {
    public Found(String value, long revision) {
      this(copyFromUtf8(value), revision);
    }

    /// The value as UTF-8.
    public String text() {
      return value.toStringUtf8();
    }
  }

  /// The key does not exist.
  public record NotFound() implements GetReply {}

  /// Writes a key.
  public record Put(ByteString key, ByteString value, ActorRef<WriteReply> replyTo)
      implements Command {
    public Put {
      requireNonNull(key, "key");
      requireNonNull(value, "value");
      requireNonNull(replyTo, "replyTo");
    }

    public Put(String key, String value, ActorRef<WriteReply> replyTo) {
      this(copyFromUtf8(key), copyFromUtf8(value), replyTo);
    }
  }

  /// Deletes a key. It also succeeds if the key does not exist.
  public record Delete(ByteString key, ActorRef<WriteReply> replyTo) implements Command {
    public Delete {
      requireNonNull(key, "key");
      requireNonNull(replyTo, "replyTo");
    }

    public Delete(String key, ActorRef<WriteReply> replyTo) {
      this(copyFromUtf8(key), replyTo);
    }
  }

  /// The reply to [Put] and [Delete].
  public sealed interface WriteReply {}

  /// A quorum has the write on disk.
  ///
  /// @param revision that of the store after the write
  public record Written(long revision) implements WriteReply {}

  /// Runs a transaction. It can also read and delete ranges.
  public record Txn(TxnRequest request, ActorRef<TxnReply> replyTo) implements Command {
    public Txn {
      requireNonNull(request, "request");
      requireNonNull(replyTo, "replyTo");
    }

    /// @param steps such as `txn -> txn.ifAbsent("a").put("a", "1")`
    public Txn(UnaryOperator<Transaction> steps, ActorRef<TxnReply> replyTo) {
      this(Transaction.request(steps), replyTo);
    }
  }

  /// The reply to [Txn].
  public sealed interface TxnReply {}

  /// One branch of the transaction has run, and a quorum has its writes on disk.
  public record Committed(TxnResponse response) implements TxnReply {

    /// Whether all conditions held.
    public boolean succeeded() {
      return response.getSucceeded();
    }
  }

  /// The command has had no effect, and never will. A subscription or a candidacy has ended.
  ///
  /// @param cause an [sampo.etcd.EtcdException] with the error of the cluster, or a
  ///   [sampo.client.ClientException], such as that no member was reachable. A command that waits
  ///   for earlier ones of its keys has the error `TIMEOUT` if its time is up before its turn, and
  ///   `TOO_MANY_REQUESTS` if such commands fill `sampo.client.max-waiting-bytes`
  public record Rejected(Command command, Throwable cause)
      implements GetReply, WriteReply, TxnReply, SubscriptionEvent, OwnerEvent {}

  /// The write may have taken effect, and may still do so. Before you send it again, read its keys,
  /// or give it a condition.
  public record OutcomeUnknown(Command command, Throwable cause) implements WriteReply, TxnReply {}

  /// Lists the keys with a prefix, and then reports each change of them once, in order, until
  /// [Unsubscribe] or the end of the subscriber.
  ///
  /// A second one with the same prefix and subscriber, as after a restart of the actor, begins
  /// again: with a [WatchUpdate.Compacted] and a new list.
  public record Subscribe(ByteString prefix, ActorRef<SubscriptionEvent> subscriber)
      implements Command {
    public Subscribe {
      requireNonNull(prefix, "prefix");
      requireNonNull(subscriber, "subscriber");
    }

    public Subscribe(String prefix, ActorRef<SubscriptionEvent> subscriber) {
      this(copyFromUtf8(prefix), subscriber);
    }
  }

  /// Ends a subscription. One update may still be on its way.
  public record Unsubscribe(ByteString prefix, ActorRef<SubscriptionEvent> subscriber)
      implements Command {
    public Unsubscribe {
      requireNonNull(prefix, "prefix");
      requireNonNull(subscriber, "subscriber");
    }

    public Unsubscribe(String prefix, ActorRef<SubscriptionEvent> subscriber) {
      this(copyFromUtf8(prefix), subscriber);
    }
  }

  /// A message to a subscriber.
  public sealed interface SubscriptionEvent {}

  /// The next update of a subscription. **No further one is sent before [#confirm].** Until then
  /// the changes wait in the store, so a slow subscriber holds two updates at most.
  ///
  /// @param change a [WatchUpdate.Progress] only as the end of a [WatchUpdate.Interrupted]
  public record Update(ByteString prefix, WatchUpdate change, ActorRef<Done> confirmTo)
      implements SubscriptionEvent {

    /// Asks for the next update. Call it once.
    public void confirm() {
      confirmTo.tell(Done.done());
    }
  }

  /// Stands for a lock or an election, until [Release] or the end of the owner. Owners are served
  /// in the order of their arrival at the members, and one that loses stands again.
  ///
  /// A second one with the same name and owner, as after a restart of the actor, keeps the place
  /// and the value, and repeats [Acquired] if the owner has the name.
  ///
  /// @param name as in [sampo.client.Recipes]
  /// @param value tells others about the leader of an election, such as its address; empty for a
  ///   lock
  public record Acquire(String name, ByteString value, ActorRef<OwnerEvent> owner)
      implements Command {
    public Acquire {
      requireNonNull(name, "name");
      requireNonNull(value, "value");
      requireNonNull(owner, "owner");
    }

    /// Stands for a lock.
    public Acquire(String name, ActorRef<OwnerEvent> owner) {
      this(name, ByteString.EMPTY, owner);
    }

    /// Stands for an election.
    public Acquire(String name, String value, ActorRef<OwnerEvent> owner) {
      this(name, copyFromUtf8(value), owner);
    }
  }

  /// Gives a name to the next owner, or stops waiting for it.
  public record Release(String name, ActorRef<OwnerEvent> owner) implements Command {
    public Release {
      requireNonNull(name, "name");
      requireNonNull(owner, "owner");
    }
  }

  /// A message to an actor that stands for a lock or an election.
  public sealed interface OwnerEvent {}

  /// The actor has the lock, or leads, until [Lost].
  ///
  /// That message can wait in a mailbox while another owner already works. So a write that must
  /// come from the owner needs the condition `ifCreated(key, fencingToken)`.
  ///
  /// @param fencingToken higher than that of all earlier owners
  public record Acquired(String name, ByteString key, long fencingToken) implements OwnerEvent {}

  /// The actor no longer has the name: it has released it, its key was deleted or can no longer be
  /// read, or no renewal has succeeded for nine tenths of `sampo.pekko.time-to-live`.
  public record Lost(String name) implements OwnerEvent {}
}
