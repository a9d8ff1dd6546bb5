package sampo.api;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import sampo.util.time.Time;

/// The connections above a [ConnectionLimit], which may send only the requests of [EssentialPaths].
/// A new one replaces the oldest, so that idle clients cannot keep a probe out. Thread-safe.
final class ConnectionReserve {

  static final int PLACES = 128;

  /// A client connects again at once if it was rejected after its TLS handshake, but backs off if
  /// the handshake has failed.
  static final int HANDSHAKES_PER_SECOND = 32;

  private final Time time;
  private final SequencedSet<Channel> unused = new LinkedHashSet<>();

  /// The connections that have sent an essential request. They keep up to half of the places.
  private final SequencedSet<Channel> used = new LinkedHashSet<>();

  private long second;
  private int handshakes;

  ConnectionReserve(Time time) {
    this.time = time;
  }

  synchronized void add(Channel connection) {
    if (unused.size() + used.size() >= PLACES) {
      var oldest = (used.size() > PLACES / 2 ? used : unused).removeFirst();
      // The handlers would wait for the calls of the connection to end.
      var nextToSocket = oldest.pipeline().firstContext();
      var _ = nextToSocket == null ? oldest.close() : nextToSocket.close();
    }
    unused.add(connection);
  }

  synchronized void noteUse(Channel connection) {
    if (remove(connection)) {
      used.add(connection);
    }
  }

  synchronized boolean remove(Channel connection) {
    return unused.remove(connection) || used.remove(connection);
  }

  synchronized boolean allowsHandshake() {
    long now = TimeUnit.NANOSECONDS.toSeconds(time.nanoTime());
    handshakes = now == second ? handshakes + 1 : 1;
    second = now;
    return handshakes <= HANDSHAKES_PER_SECOND;
  }
}
