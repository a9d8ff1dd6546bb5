package sampo.pekko.ask;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.Props;
import sampo.pekko.ClientSystem;

/// The extension that gives the actors of an application access to Sampo:
///
/// ```java
/// ActorRef<Store.Command> store = SampoStore.get(system).ref();
/// ```
///
/// Its settings are those below `sampo.client`, and `sampo.pekko.time-to-live` for locks.
public final class SampoStore implements Extension {

  private static final ExtensionId<SampoStore> ID =
      new ExtensionId<>() {
        @Override
        public SampoStore createExtension(ActorSystem<?> system) {
          return new SampoStore(system);
        }
      };

  private final ActorRef<Store.Command> ref;

  private SampoStore(ActorSystem<?> system) {
    var shared = ClientSystem.get(system);
    var actor = StoreActor.create(shared.client(), shared::session);
    this.ref = system.systemActorOf(actor, "sampo-store", Props.empty());
  }

  /// The extension of an actor system.
  ///
  /// @throws sampo.client.ClientException.WrongAddress if a contact point is not an address
  public static SampoStore get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /// The actor that takes the commands of this node. Give it to an actor as a parameter, so that a
  /// test can give it a `TestProbe` instead.
  public ActorRef<Store.Command> ref() {
    return ref;
  }
}
