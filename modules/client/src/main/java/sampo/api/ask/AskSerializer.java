package sampo.api.ask;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import sampo.remoting.MessageSerializer;

/// Pekko's serializer for the messages of [AskProtocol].
///
/// Members and client applications both bind it, through the same `reference.conf`.
public final class AskSerializer extends MessageSerializer {

  /// Identifies this serializer in every message. Another serializer must never use this number.
  public static final int IDENTIFIER = 103;

  private final AskEncoding encoding;

  /// Called by Pekko through reflection.
  public AskSerializer(ExtendedActorSystem system) {
    this.encoding = new AskEncoding(ActorRefResolver.get(Adapter.toTyped(system)));
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    return AskEncoding.manifest((AskProtocol.Message) message);
  }

  @Override
  protected void write(CodedOutputStream out, Object message) throws IOException {
    encoding.write(out, (AskProtocol.Message) message);
  }

  @Override
  protected Object read(CodedInputStream in, String manifest) throws IOException {
    return encoding.read(manifest, in);
  }
}
