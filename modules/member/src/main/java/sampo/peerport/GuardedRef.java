package sampo.peerport;

import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.ActorSelectionMessage;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.LocalRef;
import org.apache.pekko.actor.Nobody$;
import org.apache.pekko.dispatch.sysmsg.SystemMessage;
import org.jspecify.annotations.Nullable;

/// An actor of this member as other processes see it. The actor gets a message only if the
/// [InboundFilter] admits it.
///
/// Other processes can neither stop nor watch it, nor reach its parent or its children.
final class GuardedRef extends InternalActorRef implements LocalRef {

  private static final long serialVersionUID = 1;

  private final transient InboundFilter inboundFilter;
  private final InternalActorRef actor;
  private final String path;
  private final boolean named;

  /// @param path the path of the actor, without an address
  /// @param named whether the path that led here has the number of this incarnation
  GuardedRef(InboundFilter inboundFilter, InternalActorRef actor, String path, boolean named) {
    this.inboundFilter = inboundFilter;
    this.actor = actor;
    this.path = path;
    this.named = named;
  }

  /// Remoting sends a message for an `ActorSelection` to the root of all actors. The selection of
  /// one actor counts as its path; patterns lead nowhere, because they are the path of no actor.
  @Override
  public void $bang(Object message, @Nullable ActorRef sender) {
    if (message instanceof ActorSelectionMessage selection) {
      String selected = selection.elements().mkString("/", "/", "");
      Object admitted = inboundFilter.admit(selected, false, selection.msg(), sender);
      if (admitted != null) {
        actor.tell(
            new ActorSelectionMessage(admitted, selection.elements(), selection.wildcardFanOut()),
            sender);
      }
      return;
    }
    Object admitted = inboundFilter.admit(path, named, message, sender);
    if (admitted != null) {
      actor.tell(admitted, sender);
    }
  }

  @Override
  public void sendSystemMessage(SystemMessage message) {
    inboundFilter.refusals().message(path, message, null);
  }

  @Override
  public ActorPath path() {
    return actor.path();
  }

  @Override
  public ActorRefProvider provider() {
    return actor.provider();
  }

  @Override
  public boolean isLocal() {
    return true;
  }

  @Override
  public boolean isTerminated() {
    return false;
  }

  @Override
  public InternalActorRef getParent() {
    return Nobody$.MODULE$;
  }

  @Override
  public InternalActorRef getChild(scala.collection.Iterator<String> name) {
    return Nobody$.MODULE$;
  }

  @Override
  public void start() {}

  @Override
  public void resume(Throwable causedByFailure) {}

  @Override
  public void suspend() {}

  @Override
  public void restart(Throwable cause) {}

  @Override
  public void stop() {}
}
