package sampo.monitoring.insight;

import com.google.protobuf.ByteString;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The load of a member, as `GET /dashboard/api/load` answers it in JSON. Keys are in base64,
/// because they may be any bytes. Counts and bytes are those of the last minute; older load counts
/// less.
///
/// @param time in milliseconds since 1970
/// @param prefixes the heaviest hundred
/// @param clients the heaviest hundred
/// @param delays the hundred longest, the longest first
public record Load(
    String member,
    long time,
    List<Kind> requests,
    List<Slow> slowest,
    List<Prefix> prefixes,
    List<Client> clients,
    List<Delay> delays) {

  /// The reports of older releases have no delays.
  public Load {
    delays = Objects.requireNonNullElse(delays, List.of());
  }

  /// The longest wait of a connection in one queue in the last minute.
  ///
  /// @param queue a constant name for scripts, such as `proposals`
  /// @param waitsFor the saturated resource, as text
  /// @param requests the requests of the connection that waited at that time
  public record Delay(
      String address, String user, String queue, String waitsFor, int requests, long micros) {}

  /// The requests of one kind in the last minute.
  public record Kind(
      String kind, long count, long errors, double perSecond, long p50Micros, long p99Micros) {

    static Kind of(String name, KindTimes times, Duration inStep) {
      var all = times.lastMinute();
      return new Kind(
          name,
          all.getTotalCount(),
          times.errors(),
          Math.round(all.getTotalCount() / times.seconds(inStep) * 10) / 10.0,
          all.getValueAtPercentile(50),
          all.getValueAtPercentile(99));
    }
  }

  /// A slow request of the last five minutes.
  public record Slow(
      long time,
      String kind,
      String keyBase64,
      String client,
      String user,
      long totalMicros,
      Stages stages) {

    static Slow of(long time, Trace trace, Stages stages) {
      var keys = trace.keys();
      var client = trace.client();
      return new Slow(
          time,
          trace.kind(),
          base64(keys == null ? ByteString.EMPTY : keys.key()),
          client.toString(),
          client.user(),
          stages.inMicros().total(),
          stages.inMicros());
    }
  }

  /// The load of the keys that begin with a prefix.
  ///
  /// @param micros the time in which the store worked for them
  public record Prefix(
      String prefixBase64,
      long reads,
      long writes,
      long readBytes,
      long writtenBytes,
      long micros,
      int watchers) {

    static Prefix of(ByteString prefix, Work work, Map<ByteString, Integer> watchers) {
      return new Prefix(
          base64(prefix),
          work.reads(),
          work.writes(),
          work.sentBytes(),
          work.receivedBytes(),
          work.micros(),
          watchers.getOrDefault(prefix, 0));
    }
  }

  /// The load of the clients of one host and user.
  ///
  /// @param address the host; with a port if one connection has most of the load
  public record Client(
      String address, String user, long requests, long bytes, long micros, long errors) {

    static Client of(Object host, int port, String user, Work work) {
      return new Client(
          location(host, port),
          user,
          work.reads() + work.writes(),
          work.sentBytes() + work.receivedBytes(),
          work.micros(),
          work.errors());
    }
  }

  private static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  static String location(Object host, int port) {
    String name = host instanceof InetAddress address ? address.getHostAddress() : host.toString();
    if (port == 0) {
      return name;
    }
    return (name.indexOf(':') < 0 ? name : "[" + name + "]") + ":" + port;
  }
}
