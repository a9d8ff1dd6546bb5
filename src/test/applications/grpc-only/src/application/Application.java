package application;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import sampo.client.Codec;
import sampo.client.ConnectionState;
import sampo.client.SampoClient;
import sampo.client.WatchUpdate;
import sampo.config.InvalidSettings;
import sampo.coordination.Fence;
import sampo.coordination.LeaderLatch;

/// An application with the libraries of `sampo-grpc`. It checks which these are, and uses each part
/// of the client over TLS with a client certificate.
///
/// The arguments are a name, the address of a member, its URL for clients, the URL of a member with
/// TLS, and the directory with the certificates of that one.
public final class Application {

  private static final long MAX_BYTES = 20_000_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private Application() {}

  public static void main(String[] arguments) throws Exception {
    String name = arguments[0];
    String libraries = checkLibraries(name);
    try {
      SampoClient.builder().contactPoints(arguments[1]).connect().close();
      throw new AssertionError("contact points are accepted without Pekko");
    } catch (InvalidSettings expected) {
      require(expected.getMessage().contains("sampo:sampo-java"), expected);
    }
    try (var plain = SampoClient.connect(arguments[2])) {
      done(plain.withTimeout(TIMEOUT).put(name, "without TLS"));
    }
    var tls = Path.of(arguments[4]);
    try (var client =
        SampoClient.builder()
            .endpoints(arguments[3])
            .trustedCertificates(tls.resolve("ca.pem"))
            .clientCertificate(tls.resolve("client.pem"), tls.resolve("client-key.pem"))
            .timeout(TIMEOUT)
            .connect()) {
      writeAndWatch(client, name + "/key");
      cache(client, name + "/cache/");
      coordinate(client, name);
    }
    System.out.printf("ok: %s: %s; Java %d%n", name, libraries, Runtime.version().feature());
  }

  private static String checkLibraries(String name) {
    boolean isModule = Application.class.getModule().isNamed();
    require(isModule == name.equals("module-path"), Application.class.getModule());
    List<File> jars =
        Stream.of(
                System.getProperty(isModule ? "jdk.module.path" : "java.class.path")
                    .split(File.pathSeparator))
            .map(File::new)
            .filter(File::isFile)
            .toList();
    require(jars.stream().noneMatch(jar -> jar.getName().matches("(pekko|scala|bc).*")), jars);
    String protobuf = name.equals("grpc-service") ? "protobuf-java-3.25." : "protobuf-java-4.";
    require(jars.stream().anyMatch(jar -> jar.getName().startsWith(protobuf)), jars);
    long bytes = jars.stream().mapToLong(File::length).sum();
    require(bytes <= MAX_BYTES, bytes + " bytes in " + jars);
    return jars.size() + " jars with " + bytes + " bytes";
  }

  private static void writeAndWatch(SampoClient client, String key) throws Exception {
    var connected = new CompletableFuture<Void>();
    var changed = new CompletableFuture<String>();
    client.watchConnection(state -> {
      if (state instanceof ConnectionState.Connected) {
        connected.complete(null);
      }
    });
    var watch =
        client.watch(
            key,
            update -> {
              if (update instanceof WatchUpdate.Events some) {
                changed.complete(some.events().get(0).getKv().getValue().toStringUtf8());
              }
            });
    done(watch.started());
    done(client.put(key, "first"));
    done(client.transaction().ifValue(key, "first").put(key, "second").run());
    var read = done(client.get(key));
    require(read.getKvs(0).getValue().toStringUtf8().equals("second"), read);
    require(done(changed).equals("first"), changed);
    done(connected);
  }

  private static void cache(SampoClient client, String prefix) throws Exception {
    var space = client.keySpace(prefix, Codec.UTF8, Codec.UTF8);
    try (var cache = space.cache()) {
      var view = cache.await(done(space.put("a", "b")), TIMEOUT);
      require(view.entries().equals(Map.of("a", "b")), view);
      require(done(space.get("a")).equals(Optional.of("b")), "the key space has no value");
    }
  }

  private static void coordinate(SampoClient client, String name) throws Exception {
    var gained = new CompletableFuture<Fence>();
    var listener =
        new LeaderLatch.Listener() {
          @Override
          public void gained(Fence fence) {
            gained.complete(fence);
          }

          @Override
          public void lost() {}
        };
    try (var session = client.session(TIMEOUT);
        var latch = session.leaderLatch(name + "/leader", name, listener)) {
      var lock = session.reentrantLock(name + "/lock");
      require(lock.tryLock(TIMEOUT.toSeconds(), SECONDS), "the lock is not free");
      var write = client.transaction().ifHeld(lock.fence()).ifHeld(done(gained)).put(name, "held");
      require(done(write.run()).getSucceeded() && latch.isLeader(), "a fence is not held");
      lock.unlock();
    }
  }

  private static <T> T done(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), SECONDS);
  }

  private static void require(boolean holds, Object found) {
    if (!holds) {
      throw new AssertionError(found);
    }
  }
}
