package sampo.peerport;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.actor.UntypedAbstractActor;
import org.apache.pekko.io.Tcp;

/// The actor by which a stream of remoting knows a connection. It passes the commands of the stream
/// to the [PeerSocket]. It ends with the stream, and the connection with it.
final class PeerConnection extends UntypedAbstractActor {

  /// A connection that is ready for messages: with TLS, its handshake has succeeded.
  record Ready(Channel channel, PeerSocket socket, Tcp.Connected addresses) {

    static Ready of(Channel channel, PeerSocket socket) {
      var remote = (InetSocketAddress) channel.remoteAddress();
      var local = (InetSocketAddress) channel.localAddress();
      return new Ready(channel, socket, new Tcp.Connected(remote, local));
    }
  }

  private final Channel channel;
  private final PeerSocket socket;
  private ActorRef stream;

  private PeerConnection(Ready ready, ActorRef commander) {
    this.channel = ready.channel();
    this.socket = ready.socket();
    this.stream = getContext().watch(commander);
    commander.tell(ready.addresses(), getSelf());
  }

  /// @param commander gets the connection, and registers the stream that uses it
  static Props props(Ready ready, ActorRef commander) {
    return Props.create(PeerConnection.class, () -> new PeerConnection(ready, commander));
  }

  @Override
  public void onReceive(Object message) {
    ActorRef sender = getSender();
    switch (message) {
      case Tcp.Write write -> onEventLoop(() -> socket.write(write, sender));
      case Tcp.ResumeReading$ _ -> onEventLoop(socket::resumeReading);
      case Tcp.Register register -> onRegister(register.handler());
      case Tcp.CloseCommand close -> onEventLoop(() -> socket.close(close));
      case Terminated _ -> getContext().stop(getSelf());
      default -> unhandled(message);
    }
  }

  private void onRegister(ActorRef handler) {
    getContext().unwatch(stream);
    stream = getContext().watch(handler);
    onEventLoop(() -> socket.register(handler));
  }

  private void onEventLoop(Runnable step) {
    if (channel.eventLoop().inEventLoop()) {
      step.run();
    } else {
      channel.eventLoop().execute(step);
    }
  }

  @Override
  public void postStop() {
    PeerSocket.abort(channel);
  }
}
