package sampo.peerport;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import sampo.raft.MemberId;
import sampo.service.request.LeaderHistory;

/// For each peer, the time since which messages have arrived from it without a gap.
///
/// Followers send each other no messages of Raft. But every member greets every other one each
/// second ([actors.peers.Handshake]), so a longer gap means that the connection is interrupted.
/// Thread-safe.
public final class PeerContacts implements Extension, LeaderHistory.Connections {

  /// The gap after which a connection counts as interrupted: three missed greetings. They are small
  /// and are sent at a fixed interval, so neither round trips nor bandwidth widen the gaps.
  private static final long MAX_GAP_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final class Id extends AbstractExtensionId<PeerContacts> {
    @Override
    public PeerContacts createExtension(ExtendedActorSystem system) {
      return new PeerContacts(System::nanoTime);
    }
  }

  private static final Id ID = new Id();

  private final LongSupplier nanoTime;
  private final Map<MemberId, Contact> contacts = new ConcurrentHashMap<>();

  PeerContacts(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /// The instance of an actor system.
  public static PeerContacts of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /// Called when a message has arrived from a peer.
  void heard(MemberId from) {
    contacts.computeIfAbsent(from, _ -> new Contact()).heard(nanoTime.getAsLong());
  }

  @Override
  public boolean holdSince(MemberId member, long nanos) {
    Contact contact = contacts.get(member);
    return contact != null && contact.holdSince(nanos, nanoTime.getAsLong());
  }

  /// Whether no message has arrived from a peer for some time, or none ever.
  public boolean isSilentFor(MemberId member, Duration time) {
    Contact contact = contacts.get(member);
    return contact == null || nanoTime.getAsLong() - contact.lastNanos > time.toNanos();
  }

  private static final class Contact {
    private boolean known;
    private long sinceNanos;
    private volatile long lastNanos;

    synchronized void heard(long now) {
      if (!known || now - lastNanos > MAX_GAP_NANOS) {
        known = true;
        sinceNanos = now;
      }
      lastNanos = now;
    }

    synchronized boolean holdSince(long nanos, long now) {
      return known && now - lastNanos <= MAX_GAP_NANOS && sinceNanos - nanos < 0;
    }
  }
}
