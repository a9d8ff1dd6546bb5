package sampo.junit;

import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import sampo.client.ClientException;
import sampo.client.SampoClient;
import sampo.remoting.SealedConfig;

/// Starts and stops the member of a test class; see [Sampo].
final class SampoExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback, ParameterResolver {

  private static final Namespace NAMESPACE = Namespace.create(SampoExtension.class);

  private static final int CONNECTION_ATTEMPTS = 6;

  /// The actor system of all clients in this JVM. Its threads end with the JVM. It has neither the
  /// secret nor the user that the application may have for other members.
  private static final class Clients {
    static final ActorSystem<Void> SYSTEM =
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
  }

  /// The member and the client of one test class.
  private static final class Fixture {
    private final boolean shared;
    private final TestMember member;
    private @Nullable SampoClient client;

    Fixture(Class<?> tests) {
      shared = AnnotationSupport.isAnnotated(tests, SharedSampo.class);
      member = shared ? SharedMember.get() : TestMember.start();
    }

    synchronized SampoClient client() {
      if (client == null) {
        client = SampoClient.create(Clients.SYSTEM, member.peerUrl().getAuthority());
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
      if (!shared) {
        member.close();
      }
    }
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
    fixture(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    var fixture = fixture(context);
    if (fixture.shared) {
      fixture.member.deleteKeysWithoutLease();
    } else {
      fixture.member.deleteKeys();
    }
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
    return type == URI.class || type.getName().equals("sampo.SampoNode");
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
    return type == URI.class ? fixture.member.clientUrl() : fixture.member.node();
  }
}
