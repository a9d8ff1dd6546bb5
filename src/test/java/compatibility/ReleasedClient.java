package compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import sampo.client.HeldLock;
import sampo.client.Leadership;
import sampo.client.SampoClient;
import sampo.client.Session;

/// An application that runs with the classes of a release, so it uses only those of 0.2.0. Each
/// line of its input is a command, which it does not wait for:
///
/// - `RECIPE NAME` calls a recipe in a new session, and prints [#HOLDS] and the fencing token
/// - `close NAME` closes the oldest open session with that name
final class ReleasedClient {

  static final String HOLDS = "holds with the token ";
  static final String VALUE = "of the release";
  static final int PLACES = 2;

  private static final Duration LONG = Duration.ofMinutes(10);

  private ReleasedClient() {}

  /// @param members contact points
  public static void main(String[] members) throws IOException {
    System.setProperty("pekko.remote.artery.canonical.hostname", "127.0.0.1");
    System.setProperty("sampo.client.timeout", "120 s");
    System.setProperty("sampo.client.knock-timeout", "30 s");
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "old", SampoClient.config());
    Map<String, Deque<Session>> sessions = new HashMap<>();
    try (var client = SampoClient.create(system, members);
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        var words = line.split(" ", 2);
        var open = sessions.computeIfAbsent(words[1], _ -> new ArrayDeque<>());
        if (words[0].equals("close")) {
          open.remove().close();
        } else {
          open.add(client.openSession(LONG).toCompletableFuture().join());
          call(open.getLast(), words[0], words[1])
              .thenAccept(token -> System.out.println(HOLDS + token));
        }
      }
    } finally {
      system.terminate();
    }
  }

  private static CompletionStage<Long> call(Session session, String recipe, String name) {
    return switch (recipe) {
      case "lock" -> session.lock(name, LONG).thenApply(HeldLock::fencingToken);
      case "readLock" -> session.readLock(name, LONG).thenApply(HeldLock::fencingToken);
      case "writeLock" -> session.writeLock(name, LONG).thenApply(HeldLock::fencingToken);
      case "semaphore" -> session.semaphore(name, PLACES, LONG).thenApply(HeldLock::fencingToken);
      case "campaign" ->
          session
              .campaign(name, ByteString.copyFromUtf8(VALUE), LONG)
              .thenApply(Leadership::fencingToken);
      default -> throw new IllegalArgumentException(recipe);
    };
  }
}
