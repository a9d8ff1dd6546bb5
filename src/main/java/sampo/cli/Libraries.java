package sampo.cli;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.SubstituteLoggerFactory;
import sampo.cli.process.Logging;
import sampo.config.LogSettings;

/// Starts the log and the network libraries of a client command on a second thread, while picocli
/// reads the annotations of the command. Each of the two is a third of the work of a command.
///
/// The command must wait for that thread before it runs: two threads that initialize classes of the
/// same library can wait for each other for ever.
final class Libraries {

  private Libraries() {}

  /// @return completes when the libraries can be used
  static CompletableFuture<Void> start() {
    return CompletableFuture.runAsync(
        Libraries::initialize, task -> Thread.ofPlatform().name("libraries").daemon().start(task));
  }

  private static void initialize() {
    // A class of the command may have asked for its logger first, so that the other thread starts
    // logback. Until that is done, there is no log to configure.
    while (LoggerFactory.getILoggerFactory() instanceof SubstituteLoggerFactory) {
      Thread.onSpinWait();
    }
    Logging.start(LogSettings.Format.CONSOLE);
    try {
      for (Class<?> slow :
          List.of(
              NioIoHandler.class,
              NettyChannelBuilder.class,
              NioSocketChannel.class,
              ByteBufAllocator.class,
              PooledByteBufAllocator.class)) {
        MethodHandles.lookup().ensureInitialized(slow);
      }
    } catch (IllegalAccessException impossible) {
      throw new LinkageError("these classes are public", impossible);
    }
  }
}
