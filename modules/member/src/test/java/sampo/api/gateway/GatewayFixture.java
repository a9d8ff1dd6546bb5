package sampo.api.gateway;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import sampo.api.http.AccessRules;
import sampo.api.http.HttpConnections;
import sampo.api.http.HttpLimits;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.SnapshotRequest;
import sampo.etcd.etcdserverpb.SnapshotResponse;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.fixture.ManualTime;
import sampo.memory.ClientMemory;
import sampo.service.request.Permissions;

/// The gateway on a real socket, with streaming services that the test controls: no member fails or
/// floods in the middle of a stream on demand.
final class GatewayFixture implements AutoCloseable {

  static final int CHUNKS = 1000;
  private static final int CHUNK_BYTES = 32 << 10;

  /// The requests of all watches.
  final LinkedBlockingQueue<WatchRequest> watchRequests = new LinkedBlockingQueue<>();

  /// The response streams of all watches.
  final LinkedBlockingQueue<StreamObserver<WatchResponse>> watches = new LinkedBlockingQueue<>();

  final CountDownLatch watchCancelled = new CountDownLatch(1);
  final AtomicInteger chunksSent = new AtomicInteger();

  private final ManualTime time = new ManualTime();
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final ExecutorService answers = Executors.newSingleThreadExecutor();
  private final Server server;
  private final ManagedChannel services;
  private final HttpConnections connections;
  private final Channel listener;

  GatewayFixture() throws IOException {
    var name = InProcessServerBuilder.generateName();
    server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .addService(new Watch())
            .addService(new Lease())
            .addService(new Maintenance())
            .build()
            .start();
    services = InProcessChannelBuilder.forName(name).executor(answers).build();
    var limits = new HttpLimits(8192, 8192, 1 << 20, Duration.ofSeconds(1), Duration.ofMinutes(1));
    var memory = ClientMemory.unlimited();
    var gateway = new Gateway(services, answers, limits.maxBodyBytes(), memory, Permissions.open());
    connections =
        new HttpConnections(
            new HttpConnections.Site(gateway, gateway, AccessRules.OPEN, gateway),
            limits,
            memory,
            time);
    listener =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    connections.accept(channel.pipeline());
                  }
                })
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .syncUninterruptibly()
            .channel();
  }

  /// Lets more time pass than a request may take, after the event loop has set its timers.
  void passRequestTimeout() {
    loops.submit(() -> {}).syncUninterruptibly();
    time.advance(Duration.ofSeconds(2));
  }

  int port() {
    return ((InetSocketAddress) listener.localAddress()).getPort();
  }

  @Override
  public void close() {
    connections.close();
    listener.close();
    services.shutdownNow();
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    server.shutdownNow();
    answers.shutdown();
  }

  /// Stays open after the last request, as etcd's service does.
  private final class Watch extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
      ((ServerCallStreamObserver<?>) responses).setOnCancelHandler(watchCancelled::countDown);
      watches.add(responses);
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          watchRequests.add(request);
          if (request.hasCreateRequest()) {
            responses.onNext(WatchResponse.newBuilder().setCreated(true).build());
          }
        }

        @Override
        public void onError(Throwable gone) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  /// Fails for lease 99.
  private static final class Lease extends LeaseGrpc.LeaseImplBase {
    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> responses) {
      return new StreamObserver<>() {
        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          if (request.getID() == 99) {
            responses.onError(
                Status.NOT_FOUND.withDescription("no lease \"99\"").asRuntimeException());
          } else {
            responses.onNext(LeaseKeepAliveResponse.newBuilder().setID(request.getID()).build());
          }
        }

        @Override
        public void onError(Throwable gone) {}

        @Override
        public void onCompleted() {
          responses.onCompleted();
        }
      };
    }
  }

  /// Sends chunks whenever the client is ready for more.
  private final class Maintenance extends MaintenanceGrpc.MaintenanceImplBase {
    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> responses) {
      var chunk =
          SnapshotResponse.newBuilder().setBlob(ByteString.copyFrom(new byte[CHUNK_BYTES])).build();
      var call = (ServerCallStreamObserver<SnapshotResponse>) responses;
      call.setOnReadyHandler(() -> {
        while (call.isReady() && chunksSent.get() < CHUNKS) {
          call.onNext(chunk);
          if (chunksSent.incrementAndGet() == CHUNKS) {
            call.onCompleted();
          }
        }
      });
    }
  }
}
