package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.Collections;
import java.util.Enumeration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.api.grpc.ClientPort;

/// A shaded jar keeps only one of the files with the same name, unless its build merges them.
@Timeout(120)
final class ShadedJarTest {

  /// Returns what it has read, or its failure.
  public static final class Program implements UnaryOperator<String> {
    @Override
    public String apply(String endpoint) {
      var builder = SampoClient.builder().endpoints(endpoint).timeout(Duration.ofMinutes(1));
      try (var client = builder.connect()) {
        return "keys: " + client.get("none").toCompletableFuture().join().getCount();
      } catch (RuntimeException failure) {
        return failure.toString();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "io.grpc.NameResolverProvider, grpc-core, keys: 0",
    "io.grpc.LoadBalancerProvider, grpc-core, ServicesResourceTransformer",
    "reference.conf, modules/client, AppendingTransformer"
  })
  @SuppressWarnings("unchecked")
  void theClientWorksOrNamesTheRemedy(String file, String lostFrom, String result)
      throws Exception {
    var thread = Thread.currentThread();
    var usual = thread.getContextClassLoader();
    try (var port = new ClientPort();
        var whole = WithoutPekkoTest.loader()) {
      // It stays open: the threads of its gRPC end a few seconds after the client.
      var loader =
          new URLClassLoader(whole.getURLs(), whole.getParent()) {
            @Override
            public Enumeration<URL> findResources(String name) throws IOException {
              var found = Collections.list(super.findResources(name));
              if (name.equals("reference.conf")) {
                found.removeIf(url -> !url.getPath().contains("modules/client"));
              }
              found.removeIf(url -> name.endsWith(file) && url.getPath().contains(lostFrom));
              return Collections.enumeration(found);
            }
          };
      thread.setContextClassLoader(loader);
      var program = loader.loadClass(Program.class.getName()).getConstructor().newInstance();
      assertThat(((UnaryOperator<String>) program).apply("localhost:" + port.port()))
          .contains(result);
    } finally {
      thread.setContextClassLoader(usual);
    }
  }
}
