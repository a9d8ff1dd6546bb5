package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import build.Modules;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.grpc.ClientPort;
import sampo.config.InvalidSettings;
import sampo.coordination.Fence;
import sampo.coordination.LeaderLatch;

/// The client in a class loader that has neither Pekko nor Scala.
@Timeout(120)
final class WithoutPekkoTest {

  private static final String LIBRARIES =
      ".*(grpc|netty|protobuf|guava|failureaccess|gson|perfmark|slf4j-api|typesafe|pcollections"
          + "|assertj).*[.]jar";

  static URLClassLoader loader(URL... further) throws IOException {
    var urls = new ArrayList<>(List.of(further));
    urls.add(Path.of("modules/client/target/classes").toUri().toURL());
    urls.add(WithoutPekkoTest.class.getProtectionDomain().getCodeSource().getLocation());
    for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (Modules.isLibrary(entry) && entry.matches(LIBRARIES) && !entry.contains("_2.13")) {
        urls.add(Path.of(entry).toUri().toURL());
      }
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  /// Uses each feature, and returns what it has seen.
  public static final class Program implements Function<String, List<Object>> {

    @Override
    public List<Object> apply(String endpoint) {
      assertThatThrownBy(() -> Class.forName("scala.Option"))
          .isInstanceOf(ClassNotFoundException.class);
      assertThatThrownBy(() -> SampoClient.builder().contactPoints("127.0.0.1:1").connect())
          .isInstanceOf(InvalidSettings.class)
          .hasMessageContaining("sampo:sampo-java");
      var time = Duration.ofMinutes(2);
      var builder = SampoClient.builder().endpoints(endpoint).timeout(time).attemptTimeout(time);
      try (var client = builder.setting("sampo.client.knock-timeout", time).connect();
          var session = client.session(Duration.ofMinutes(10));
          var cache = client.keySpace("n/", Codec.UTF8, Codec.LONG).cache();
          var latch = session.leaderLatch("leader", "me", new Silent())) {
        var leader = new CompletableFuture<String>();
        var state = new CompletableFuture<String>();
        client.observeLeader("leader", key -> leader.complete(key.getValue().toStringUtf8()));
        client.watchConnection(now -> state.complete(now.toString()));
        var keys = client.keySpace("n/", Codec.UTF8, Codec.LONG);
        keys.listAndWatch(_ -> {}).started().toCompletableFuture().join();
        client.counter("n/a").increment().toCompletableFuture().join();
        var lock = session.reentrantLock("lock");
        lock.lock();
        var write = client.transaction().ifHeld(lock.fence()).put(keys, "b", 2L).run();
        long revision = write.toCompletableFuture().join().getHeader().getRevision();
        lock.unlock();
        var entries = cache.await(revision, time).entries();
        return List.of(entries.toString(), latch.await(time), leader.join(), state.join());
      } catch (Exception failed) {
        throw new AssertionError(failed);
      }
    }
  }

  private static final class Silent implements LeaderLatch.Listener {
    @Override
    public void gained(Fence fence) {}

    @Override
    public void lost() {}
  }

  @Test
  @SuppressWarnings("unchecked")
  void allFeaturesWork() throws Exception {
    var thread = Thread.currentThread();
    var usual = thread.getContextClassLoader();
    try (var port = new ClientPort()) {
      // It stays open: the threads of its gRPC end a few seconds after the client.
      var loader = loader();
      thread.setContextClassLoader(loader);
      var program = loader.loadClass(Program.class.getName()).getConstructor().newInstance();
      assertThat(((Function<String, List<Object>>) program).apply("127.0.0.1:" + port.port()))
          .containsExactly("{a=1, b=2}", true, "me", "Connected[]");
    } finally {
      thread.setContextClassLoader(usual);
    }
  }

  /// The starter for Spring Boot has a placeholder for each.
  @Test
  void theMethodsOfTheClientNameThreeTypesOfPekko() {
    var types =
        Stream.of(SampoClient.class, KeySpace.class)
            .flatMap(type -> Stream.of(type.getDeclaredMethods()))
            .flatMap(method ->
                Pattern.compile("(org\\.apache\\.pekko|scala)\\.[\\w.$]+")
                    .matcher(method.toGenericString())
                    .results())
            .map(MatchResult::group);
    assertThat(types.distinct())
        .containsExactlyInAnyOrder(
            NotUsed.class.getName(), ActorSystem.class.getName(), Source.class.getName());
  }

  /// Frameworks list the methods of their objects. The manual names the classes for which that
  /// fails.
  @Test
  void onlyTwoClassesOfApplicationsHavePekkoInTheirMethods() throws Exception {
    var failing = new ArrayList<String>();
    try (var loader = loader();
        var files = Files.list(Path.of("modules/client/src/main/java/sampo/client"))) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        var name = file.getFileName().toString().replace(".java", "");
        try {
          var _ = Class.forName("sampo.client." + name, false, loader).getDeclaredMethods();
        } catch (NoClassDefFoundError missing) {
          failing.add(name);
        }
      }
    }
    assertThat(failing)
        .containsExactlyInAnyOrder(
            "SampoClient",
            "KeySpace",
            "WithPekko",
            "MemberRouter",
            "ClientAddresses",
            "SecretEngines");
  }

  @Test
  void theClientIsUsableBesideTheStarterWithoutSpring() throws Exception {
    try (var loader = loader(Path.of("modules/spring/target/classes").toUri().toURL())) {
      assertThat(loader.getResource("META-INF/services/sampo.util.AbsentPekko")).isNotNull();
      var initialized = Class.forName(SampoClient.class.getName(), true, loader);
      assertThat(initialized.getClassLoader()).isSameAs(loader);
    }
  }
}
