package sampo.monitoring.insight;

import com.google.common.net.InetAddresses;
import com.google.protobuf.MessageLite;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sampo.monitoring.audit.AuditEntry;
import sampo.raft.proposal.Pending;

/// One request, from its arrival to its end. Used by one thread after the other.
public final class Trace {

  /// The result of a request that has succeeded.
  public static final String OK = "OK";

  /// A client's address and name.
  ///
  /// @param host an [java.net.InetAddress], or a text if the client is on no network
  /// @param port 0 if it has none
  /// @param user the name that it has proved; empty if none
  public record Client(Object host, int port, String user) {

    /// The host of clients on no network: those of a Unix socket, and parts of the member itself.
    private static final String LOCAL = "local";

    /// @param address null if it is on no network
    public static Client of(@Nullable SocketAddress address, String user) {
      if (!(address instanceof InetSocketAddress internet)) {
        return new Client(LOCAL, 0, user);
      }
      return new Client(host(internet), internet.getPort(), user);
    }

    /// The same address is the same host, whichever way its requests come.
    private static Object host(InetSocketAddress address) {
      var resolved = address.getAddress();
      if (resolved != null) {
        return resolved;
      }
      var name = address.getHostString();
      return InetAddresses.isInetAddress(name) ? InetAddresses.forString(name) : name;
    }

    /// The address as text, such as `10.0.0.7:51234`.
    @Override
    public String toString() {
      return Load.location(host, port);
    }
  }

  private final Insight insight;
  private final String kind;
  private final @Nullable TouchedKeys keys;
  private final Client client;
  private final int receivedBytes;
  private final long began;
  private final boolean isLoad;
  private final @Nullable AuditEntry audit;
  private @Nullable Pending<?> pending;
  private long answered;

  Trace(
      Insight insight,
      String kind,
      @Nullable TouchedKeys keys,
      Client client,
      int receivedBytes,
      long began,
      boolean isLoad,
      @Nullable AuditEntry audit) {
    this.insight = insight;
    this.kind = kind;
    this.keys = keys;
    this.client = client;
    this.receivedBytes = receivedBytes;
    this.began = began;
    this.isLoad = isLoad;
    this.audit = audit;
  }

  /// Notes what the request waits for. It tells the stages, if it is a request to Raft.
  public void awaits(Object future) {
    pending = future instanceof Pending<?> known ? known : null;
  }

  /// Notes that the answer, or the failure, is known.
  public void answered() {
    answered = System.nanoTime();
  }

  /// Notes one of the responses of a stream.
  public void sent(MessageLite response) {
    if (audit != null) {
      audit.responded(response);
    }
  }

  /// Ends the trace: the client has the answer, or has gone.
  ///
  /// @param response null if the request has failed
  /// @param result [#OK], or why it has failed
  public void ended(@Nullable MessageLite response, String result, int sentBytes) {
    long now = System.nanoTime();
    boolean failed = !result.equals(OK);
    if (isLoad) {
      insight.ended(this, failed, sentBytes, stages(answered == 0 ? now : answered, now));
    }
    if (audit != null) {
      audit.ended(response, result);
    }
  }

  /// Which keys the request is about and where its time went so far, for the log.
  public String summary() {
    long end = answered == 0 ? System.nanoTime() : answered;
    var millis = stages(end, end);
    return (keys == null ? "" : ", keys below " + keys.prefixText())
        + ", %d ms in the queue, %d for the disk, %d for other members, %d for the store"
            .formatted(
                millis(millis.queue()),
                millis(millis.disk()),
                millis(millis.replication()),
                millis(millis.apply()));
  }

  private static long millis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }

  /// A request that has not reached Raft or the store has only waited.
  private Stages stages(long answer, long end) {
    var request = pending;
    if (request == null || request.servedNanos() == 0) {
      long taken = request == null || request.takenNanos() == 0 ? answer : request.takenNanos();
      return new Stages(taken - began, 0, answer - taken, 0, end - answer);
    }
    long served = request.servedNanos();
    long taken = request.takenNanos() == 0 ? served : request.takenNanos();
    long onDisk = request.index() == 0 ? 0 : insight.onDisk(request.index(), taken, served);
    long delay = Math.min(request.delayNanos(), answer - served);
    long apply = answer - served - delay;
    return new Stages(taken - began + delay, onDisk, served - taken - onDisk, apply, end - answer);
  }

  String kind() {
    return kind;
  }

  @Nullable TouchedKeys keys() {
    return keys;
  }

  Client client() {
    return client;
  }

  int receivedBytes() {
    return receivedBytes;
  }
}
