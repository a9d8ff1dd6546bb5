package sampo.pekko.ask;

import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.FunctionRef;
import org.apache.pekko.actor.RepointableActorRef;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.internal.AdaptMessage;
import org.apache.pekko.actor.typed.internal.AdaptWithRegisteredMessageAdapter;
import org.apache.pekko.actor.typed.internal.adapter.ActorAdapter;
import org.apache.pekko.actor.typed.internal.adapter.ActorRefAdapter;
import org.jspecify.annotations.Nullable;
import scala.Function1;

/// Sends a reply that has several reply types, [Store.Rejected] or [Store.OutcomeUnknown], so that
/// it passes the message adapter for the type of its command.
///
/// All message adapters of an actor share one `ActorRef`, and Pekko takes the latest adapter whose
/// class the message has. A class for each reply type is no way out: the reply types are sealed,
/// and the switches of released programs know only these two records. So this class gives the actor
/// a function that chooses the adapter, as `pipeToSelf` does, and the actor runs it.
///
/// That needs internal classes of Pekko, which are the same from 1.0 to 1.7. With a version in
/// which they differ, the reply is sent as any other message.
final class Replies {

  private Replies() {}

  /// @param type the reply type of the command
  static <R> void tell(ActorRef<R> receiver, Class<R> type, R reply) {
    if (!tellThroughAdapter(receiver, type, reply)) {
      receiver.tell(reply);
    }
  }

  /// @return false if the receiver is not the message adapter of an actor that runs
  private static boolean tellThroughAdapter(ActorRef<?> receiver, Class<?> type, Object reply) {
    try {
      if (receiver instanceof ActorRefAdapter<?> typed
          && typed.classicRef() instanceof FunctionRef adapter
          && adapter.path().name().endsWith("-adapter")
          // This form has the uid, so it never names a later actor with the same name.
          && adapter.provider().resolveActorRef(adapter.path().parent().toSerializationFormat())
              instanceof ActorRefWithCell actor) {
        actor.tell(new AdaptMessage<>(reply, same -> adapt(actor, type, same)), null);
        return true;
      }
      return false;
    } catch (LinkageError otherPekko) {
      return false;
    }
  }

  /// Runs in the receiving actor. Without a fitting adapter, the choice is left to Pekko.
  private static Object adapt(ActorRefWithCell actor, Class<?> type, Object reply) {
    var adapter = adapterOf(actor, type, reply);
    return adapter == null ? new AdaptWithRegisteredMessageAdapter<>(reply) : adapter.apply(reply);
  }

  /// The adapter that Pekko would take if the reply had no other reply type.
  private static @Nullable Function1<Object, ?> adapterOf(
      ActorRefWithCell actor, Class<?> type, Object reply) {
    try {
      // A top-level actor can run before its cell is the underlying one.
      var cell = actor instanceof RepointableActorRef top ? top.lookup() : actor.underlying();
      if (cell instanceof ActorCell running && running.actor() instanceof ActorAdapter<?> typed) {
        for (var all = typed.ctx().messageAdapters().iterator(); all.hasNext(); ) {
          var next = all.next();
          Class<?> taken = next._1();
          if (taken.isInstance(reply) && (taken == type || !taken.isInterface())) {
            return next._2();
          }
        }
      }
      return null;
    } catch (LinkageError otherPekko) {
      return null;
    }
  }
}
