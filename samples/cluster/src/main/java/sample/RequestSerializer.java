package sample;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.NotSerializableException;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/// Serializes the requests between the nodes. With more messages, use Jackson.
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
    var text =
        switch (request) {
          case Account.Deposit deposit -> path(deposit.replyTo()) + " " + deposit.amount();
          case Counter.Increment increment -> path(increment.replyTo());
          case Reporter.Locate locate -> path(locate.replyTo());
          default -> throw new IllegalArgumentException("not a request: " + request);
        };
    return text.getBytes(UTF_8);
  }

  private String path(ActorRef<?> replyTo) {
    return resolver.toSerializationFormat(replyTo);
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    var words = new String(bytes, UTF_8).split(" ");
    return switch (manifest) {
      case "Deposit" ->
          new Account.Deposit(Long.parseLong(words[1]), resolver.resolveActorRef(words[0]));
      case "Increment" -> new Counter.Increment(resolver.resolveActorRef(words[0]));
      case "Locate" -> new Reporter.Locate(resolver.resolveActorRef(words[0]));
      default -> throw new NotSerializableException(manifest);
    };
  }
}
