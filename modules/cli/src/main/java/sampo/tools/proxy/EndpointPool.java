package sampo.tools.proxy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.tools.client.Endpoint;

/// The members to which a proxy opens connections, in turn. Thread-safe.
///
/// A member that cannot be reached is left out for a while. Only when no other one can be reached
/// is it tried earlier.
public final class EndpointPool {

  private static final Logger LOGGER = LoggerFactory.getLogger(EndpointPool.class);

  private final Dialer dialer;
  private final long retryNanos;
  private final LongSupplier nanoTime;
  private List<Endpoint> endpoints;

  /// The times at which members could not be reached, as [System#nanoTime].
  private final Map<Endpoint, Long> failures = new HashMap<>();

  private int turn;

  /// @param endpoints at least one
  /// @param retryDelay how long a member that could not be reached is left out
  /// @param nanoTime as [System#nanoTime]
  public EndpointPool(
      List<Endpoint> endpoints, Dialer dialer, Duration retryDelay, LongSupplier nanoTime) {
    this.endpoints = List.copyOf(endpoints);
    this.dialer = dialer;
    this.retryNanos = retryDelay.toNanos();
    this.nanoTime = nanoTime;
  }

  /// The present members.
  public synchronized List<Endpoint> endpoints() {
    return endpoints;
  }

  /// Replaces the members. Open connections stay.
  ///
  /// @param members without any, nothing changes
  public synchronized void replace(List<Endpoint> members) {
    if (!members.isEmpty() && !members.equals(endpoints)) {
      endpoints = List.copyOf(members);
      failures.keySet().retainAll(members);
      LOGGER.info("the cluster has the endpoints {}", endpoints);
    }
  }

  /// Opens a connection to the next member that can be reached.
  ///
  /// @param protocol an ALPN protocol
  /// @throws IOException if no member can be reached
  Socket connect(String protocol) throws IOException {
    for (Endpoint endpoint : inTurn()) {
      try {
        Socket opened = dialer.open(endpoint, protocol);
        noteReached(endpoint);
        return opened;
      } catch (IOException failed) {
        noteFailed(endpoint, failed);
      }
    }
    throw new ConnectException("no member can be reached at " + endpoints());
  }

  /// The order in which the members are tried.
  synchronized List<Endpoint> inTurn() {
    var order = new ArrayList<Endpoint>();
    var failed = new ArrayList<Endpoint>();
    for (int i = 0; i < endpoints.size(); i++) {
      Endpoint endpoint = endpoints.get((turn + i) % endpoints.size());
      Long failure = failures.get(endpoint);
      boolean isLeftOut = failure != null && nanoTime.getAsLong() - failure < retryNanos;
      (isLeftOut ? failed : order).add(endpoint);
    }
    turn = (turn + 1) % endpoints.size();
    order.addAll(failed);
    return order;
  }

  private synchronized void noteReached(Endpoint endpoint) {
    if (failures.remove(endpoint) != null) {
      LOGGER.info("{} can be reached again", endpoint);
    }
  }

  private synchronized void noteFailed(Endpoint endpoint, IOException why) {
    if (failures.put(endpoint, nanoTime.getAsLong()) == null) {
      LOGGER.warn("{} cannot be reached: {}", endpoint, why.getMessage());
    }
  }
}
