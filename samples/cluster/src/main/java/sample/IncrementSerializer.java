package sample;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.JSerializer;

/// Serializes the one message between the nodes. With more messages, use Jackson.
public final class IncrementSerializer extends JSerializer {

  private final ActorRefResolver resolver;

  public IncrementSerializer(ExtendedActorSystem system) {
    this.resolver = ActorRefResolver.get(Adapter.toTyped(system));
  }

  @Override
  public int identifier() {
    return 4310;
  }

  @Override
  public boolean includeManifest() {
    return false;
  }

  @Override
  public byte[] toBinary(Object message) {
    return resolver.toSerializationFormat(((Counter.Increment) message).replyTo()).getBytes(UTF_8);
  }

  @Override
  public Object fromBinaryJava(byte[] bytes, Class<?> manifest) {
    return new Counter.Increment(resolver.resolveActorRef(new String(bytes, UTF_8)));
  }
}
