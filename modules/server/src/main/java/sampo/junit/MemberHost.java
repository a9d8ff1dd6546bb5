package sampo.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import sampo.api.grpc.GrpcLog;
import sampo.cli.process.Logging;
import sampo.config.InvalidSettings;
import sampo.config.LogSettings;
import sampo.junit.ChildJvm.Request;
import sampo.util.threads.Threads;

/// The program of the child process; [ChildJvm] has the protocol.
final class MemberHost {

  /// How long the members may take to stop after the tests have ended.
  private static final long GRACE_SECONDS = 30;

  /// The members by their client URLs. Only the thread of the requests uses it.
  private final Map<String, TestMember> members = new HashMap<>();

  private MemberHost() {}

  /// The main thread only reads, so that it sees the end of the input while a request hangs.
  ///
  /// @param temporary the files to delete at the end
  static void main(String[] temporary) {
    Stream.of(temporary).map(File::new).forEach(File::deleteOnExit);
    var host = new MemberHost();
    var worker = Threads.pool("requests", 1);
    try {
      // The class path may be the application's, with another backend.
      if (LoggerFactory.getILoggerFactory().getClass().getName().startsWith("ch.qos.logback.")) {
        Logging.start(LogSettings.Format.CONSOLE);
      }
      GrpcLog.install();
      new BufferedReader(new InputStreamReader(System.in, UTF_8))
          .lines()
          .forEach(line -> worker.execute(() -> host.respond(line.split(" ", 3))));
    } finally {
      // Each member has a shutdown hook, which deletes its data.
      worker.execute(() -> System.exit(0));
      CompletableFuture.delayedExecutor(GRACE_SECONDS, TimeUnit.SECONDS)
          .execute(() -> Runtime.getRuntime().halt(1));
    }
    worker.close();
  }

  private void respond(String[] request) {
    String response;
    try {
      response = "true " + run(Request.valueOf(request[1]), request[2]);
    } catch (InvalidSettings rejected) {
      response = "false " + rejected.getMessage();
    } catch (RuntimeException | Error failed) {
      failed.printStackTrace(System.err);
      response = "false " + failed;
    }
    System.out.println(ChildJvm.RESPONSE + request[0] + " " + response.replaceAll("\\R", " "));
  }

  private Object run(Request request, String argument) {
    var words = argument.split(" ", 2);
    switch (request) {
      case START -> {
        var started = EmbeddedMember.start(Integer.parseInt(argument));
        started.forEach(member -> members.put(member.clientUrl().toString(), member));
        return started.stream()
            .map(member -> member.clientUrl() + " " + member.peerUrl())
            .collect(Collectors.joining(","));
      }
      case REVOKE -> {
        return member(words[0]).revoke(Long.parseLong(words[1]));
      }
      case CATCH_UP -> {
        return member(argument).catchUp();
      }
      case RESTART -> {
        return member(argument).restart();
      }
      case DELETE_KEYS -> member(argument).deleteKeys();
      case DELETE_KEYS_WITHOUT_LEASE -> member(argument).deleteKeysWithoutLease();
      case STOP -> member(argument).stop();
      case CLOSE -> Objects.requireNonNull(members.remove(argument)).close();
    }
    return "";
  }

  private TestMember member(String url) {
    return Objects.requireNonNull(members.get(url), url);
  }
}
