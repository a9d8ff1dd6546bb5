package sampo.api.grpc;

import io.grpc.Attributes;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import sampo.api.EventLoops;
import sampo.api.MemberServices;
import sampo.api.Rpcs;
import sampo.api.grpc.call.CallContext;
import sampo.api.grpc.call.Diversion;
import sampo.api.grpc.call.EventLoopExecutor;
import sampo.api.grpc.call.GrpcServices;
import sampo.api.grpc.call.InFlightCalls;
import sampo.api.grpc.call.LeaderLoss;
import sampo.monitoring.metrics.GrpcMetrics;
import sampo.service.request.MemberContext;

/// A gRPC server for callers in this process, such as the JSON gateway. It serves the same services
/// with the same checks as the client port, without a network. All its calls run on one thread, as
/// those of one connection do.
public final class InProcessServer implements AutoCloseable {

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final EventLoops thread;
  private final Server server;
  private final ManagedChannel channel;

  private InProcessServer(EventLoops thread, Server server, ManagedChannel channel) {
    this.thread = thread;
    this.server = server;
    this.channel = channel;
  }

  /// Starts the server.
  ///
  /// @param maxMessageBytes size limit of a request message
  /// @param inFlight where calls are registered for a graceful shutdown
  /// @param answers runs the callbacks of callers
  public static InProcessServer open(
      MemberContext member,
      MemberServices services,
      GrpcMetrics metrics,
      int maxMessageBytes,
      InFlightCalls inFlight,
      Executor answers)
      throws IOException {
    var leaderLoss = new LeaderLoss(member::reachesLeader);
    var context =
        new CallContext(
            member,
            services,
            metrics,
            maxMessageBytes,
            leaderLoss,
            new Diversion(member),
            inFlight);
    var definitions = GrpcServices.of(Rpcs.all(), context);
    var name = InProcessServerBuilder.generateName();
    var thread = EventLoops.start("in-process-calls");
    var eventLoop = new EventLoopExecutor(thread.group().next(), member.time());
    var server =
        InProcessServerBuilder.forName(name)
            .executor(eventLoop)
            .addTransportFilter(new ConnectionAttributes(eventLoop))
            .addServices(definitions)
            .fallbackHandlerRegistry(UnknownMethods.of(definitions))
            .build()
            .start();
    leaderLoss.start(member.time(), thread.group().next(), member.limits().electionTimeout());
    var channel = InProcessChannelBuilder.forName(name).executor(answers).build();
    return new InProcessServer(thread, server, channel);
  }

  /// The channel for calls to the services.
  public Channel channel() {
    return channel;
  }

  /// The thread of all calls.
  public EventLoops thread() {
    return thread;
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
    thread.close(CLOSE_TIMEOUT);
  }

  /// Gives all calls the executor of the same event loop.
  private static final class ConnectionAttributes extends ServerTransportFilter {

    private final EventLoopExecutor eventLoop;

    ConnectionAttributes(EventLoopExecutor eventLoop) {
      this.eventLoop = eventLoop;
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
      return attributes.toBuilder().set(EventLoopExecutor.OF_CONNECTION, eventLoop).build();
    }
  }
}
