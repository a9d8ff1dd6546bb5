package sampo.junit;

import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import sampo.client.ClientException;
import sampo.client.SampoClient;
import sampo.remoting.SealedConfig;

/// Starts and stops the members of a test class; see [Sampo].
final class SampoExtension
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        ParameterResolver {

  private static final Namespace NAMESPACE = Namespace.create(SampoExtension.class);

  private static final int CONNECTION_ATTEMPTS = 6;

  /// The actor system of all clients over remoting in this JVM. Its threads end with the JVM. It
  /// has neither the secret nor the user that the application may have for other members. Only this
  /// class needs Pekko.
  private static final class Remoting {
    private static final ActorSystem<Void> SYSTEM =
        ActorSystem.create(
            Behaviors.empty(),
            "tests",
            SealedConfig.of(
                ConfigFactory.parseMap(
                        Map.of(
                            "pekko.daemonic",
                            true,
                            "pekko.remote.artery.canonical.hostname",
                            "127.0.0.1"))
                    .withFallback(
                        SampoClient.configOf(ConfigFactory.load().withoutPath("sampo.client")))));

    static SampoClient connect(URI peerUrl) {
      return SampoClient.create(SYSTEM, peerUrl.getAuthority());
    }
  }

  /// The members and the client of one test class.
  private static final class Fixture {
    private final boolean shared;
    private final TestCluster cluster;
    private @Nullable SampoClient client;

    Fixture(Class<?> tests) {
      shared = AnnotationSupport.isAnnotated(tests, SharedSampo.class);
      cluster =
          new TestCluster(
              shared ? List.of(SharedMember.get()) : TestMember.start(membersOf(tests)));
    }

    TestMember first() {
      return cluster.members().get(0);
    }

    /// Tests that were written for one member of the artifact `sampo` have a client over remoting.
    synchronized SampoClient client() {
      if (client == null) {
        client =
            cluster.members().size() == 1 && ChildProgram.isOnClassPath()
                ? Remoting.connect(first().peerUrl())
                : SampoClient.builder().endpoints(cluster.endpoints()).connect();
        awaitConnection(client);
      }
      return client;
    }

    /// On a busy machine, the first connection of a JVM may take longer than a request may. Other
    /// failures are left to the requests of the test.
    private static void awaitConnection(SampoClient client) {
      for (int attempt = 0; attempt < CONNECTION_ATTEMPTS; attempt++) {
        try {
          client.status().toCompletableFuture().join();
          return;
        } catch (CompletionException failed) {
          if (!(failed.getCause() instanceof ClientException.NoMemberReachable)) {
            return;
          }
        }
      }
    }

    synchronized void close() {
      if (client != null) {
        client.close();
      }
      if (shared) {
        cluster.startAll();
      } else {
        cluster.members().forEach(TestMember::close);
      }
    }
  }

  /// The number of members that a class asks for.
  private static int membersOf(Class<?> tests) {
    int count = AnnotationSupport.findAnnotation(tests, Sampo.class).map(Sampo::members).orElse(1);
    if (count < 1) {
      throw new ExtensionConfigurationException(
          "%s has @Sampo(members = %d): write 1 or more".formatted(tests.getName(), count));
    }
    return count;
  }

  /// The fixture of the class, or of the class around it. It starts with the first call, which is
  /// that of a constructor if all tests share one instance of their class.
  private static Fixture fixture(ExtensionContext context) {
    return context
        .getStore(NAMESPACE)
        .getOrComputeIfAbsent(
            Fixture.class, key -> new Fixture(context.getRequiredTestClass()), Fixture.class);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    var tests = context.getRequiredTestClass();
    int wanted = membersOf(tests);
    int given = fixture(context).cluster.members().size();
    if (wanted > 1 && wanted != given) {
      throw new ExtensionConfigurationException(
          ("%s has @Sampo(members = %d), but gets the %d of @SharedSampo or of the class around"
                  + " it: make it a top-level class without @SharedSampo")
              .formatted(tests.getName(), wanted, given));
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    var fixture = fixture(context);
    fixture.cluster.startAll();
    if (fixture.shared) {
      fixture.first().deleteKeysWithoutLease();
    } else {
      fixture.first().deleteKeys();
    }
    fixture.cluster.catchUp();
  }

  /// The constructor of the next test runs before [#beforeEach], and may use the members.
  @Override
  public void afterEach(ExtensionContext context) {
    fixture(context).cluster.startAll();
  }

  /// Closes the fixture after the outermost class. Only its context has the fixture.
  @Override
  public void afterAll(ExtensionContext context) {
    var own = context.getStore(NAMESPACE).remove(Fixture.class, Fixture.class);
    if (own != null) {
      own.close();
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    if (type == SampoClient.class) {
      return !isAutowired(parameter);
    }
    return type == URI.class
        || type == TestCluster.class
        || type.getName().equals("sampo.SampoNode");
  }

  /// Whether Spring resolves the parameter. JUnit rejects one that two extensions claim.
  private static boolean isAutowired(ParameterContext parameter) {
    return Stream.of(parameter.getParameter(), parameter.getDeclaringExecutable())
        .flatMap(element -> Stream.of(element.getAnnotations()))
        .map(annotation -> annotation.annotationType().getName())
        .anyMatch(name -> name.startsWith("org.springframework.beans.factory.annotation."));
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    var fixture = fixture(context);
    if (type == SampoClient.class) {
      return fixture.client();
    }
    if (type == TestCluster.class) {
      return fixture.cluster;
    }
    return type == URI.class ? fixture.first().clientUrl() : fixture.first().node();
  }
}
