package sampo.pekko.journal;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.serialization.Serialization;
import sampo.etcd.mvccpb.KeyValue;
import sampo.pekko.plugin.Payload;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/// An event as a [StoredObject]. Its attributes are the id of the writing incarnation, the manifest
/// of the event adapter, and the tags.
final class StoredEvent {

  private StoredEvent() {}

  /// Throws the exception of a serializer, also a checked one.
  static ByteString encode(PersistentRepr event, long timestamp, Serialization serialization) {
    var attributes = new ArrayList<>(List.of(event.writerUuid(), event.manifest()));
    Object payload = event.payload();
    if (payload instanceof Tagged tagged) {
      attributes.addAll(CollectionConverters.asJava(tagged.tags()));
      payload = tagged.payload();
    }
    var metadata =
        OptionConverters.toJava(event.metadata()).map(one -> Payload.of(serialization, one));
    return new StoredObject(timestamp, Payload.of(serialization, payload), metadata, attributes)
        .encode();
  }

  /// @throws IllegalStateException if the format is unknown, or a serializer fails
  static PersistentRepr decode(String id, KeyValue pair, Serialization serialization) {
    var stored = StoredObject.decode(pair.getKey(), pair.getValue(), 2);
    long sequenceNr = JournalKeys.sequenceNr(pair);
    Supplier<String> name = () -> "event " + sequenceNr + " of " + id;
    var event =
        PersistentRepr.apply(
                stored.payload().deserialize(serialization, name),
                sequenceNr,
                id,
                stored.attributes().get(1),
                false,
                ActorRef.noSender(),
                stored.attributes().get(0))
            .withTimestamp(stored.timestamp());
    return stored
        .metadata()
        .map(metadata -> event.withMetadata(metadata.deserialize(serialization, name)))
        .orElse(event);
  }
}
