package sample;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.NotSerializableException;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/// Serializes the two requests between the nodes. With more messages, use Jackson.
public final class RequestSerializer extends SerializerWithStringManifest {

  private final ActorRefResolver resolver;

  public RequestSerializer(ExtendedActorSystem system) {
    this.resolver = ActorRefResolver.get(Adapter.toTyped(system));
  }

  @Override
  public int identifier() {
    return 4310;
  }

  @Override
  public String manifest(Object request) {
    return request.getClass().getSimpleName();
  }

  @Override
  public byte[] toBinary(Object request) {
    ActorRef<?> replyTo =
        switch (request) {
          case Counter.Increment increment -> increment.replyTo();
          case Reporter.Locate locate -> locate.replyTo();
          default -> throw new IllegalArgumentException("not a request: " + request);
        };
    return resolver.toSerializationFormat(replyTo).getBytes(UTF_8);
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    var replyTo = new String(bytes, UTF_8);
    return switch (manifest) {
      case "Increment" -> new Counter.Increment(resolver.resolveActorRef(replyTo));
      case "Locate" -> new Reporter.Locate(resolver.resolveActorRef(replyTo));
      default -> throw new NotSerializableException(manifest);
    };
  }
}
