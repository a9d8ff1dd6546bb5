package sampo.api;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import sampo.util.time.Time;

/// The time of the member that serves a connection, for listeners that know only their channel.
public final class ConnectionTime {

  private static final AttributeKey<Time> OF_CHANNEL = AttributeKey.valueOf("member-time");

  private ConnectionTime() {}

  /// Sets the time of a new connection, before its first response.
  public static void set(Channel connection, Time time) {
    connection.attr(OF_CHANNEL).set(time);
  }

  /// @param channel a connection, or one of its HTTP/2 streams
  static Time of(Channel channel) {
    return (channel.hasAttr(OF_CHANNEL) ? channel : channel.parent()).attr(OF_CHANNEL).get();
  }
}
