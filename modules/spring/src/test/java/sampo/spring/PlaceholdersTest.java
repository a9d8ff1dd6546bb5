package sampo.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.annotation.Before;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.beans.BeansEndpoint;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import sampo.client.ClientException;
import sampo.client.Codec;
import sampo.client.KeySpace;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;

/// Applications without Pekko, in which Spring has many reasons to list the methods of each bean.
final class PlaceholdersTest {

  @RegisterExtension final SilentMember member = new SilentMember();

  @Aspect
  static class Audit {
    @Before("@annotation(org.springframework.scheduling.annotation.Async)")
    void before() {}
  }

  record Shop(KeySpace<String, Long> stock, KeySpace<String, String> carts) {}

  @Configuration
  @EnableAutoConfiguration
  @EnableAsync
  @EnableScheduling
  @EnableTransactionManagement
  static class Application {
    @Bean
    Audit audit() {
      return new Audit();
    }

    @Bean
    KeySpace<String, Long> numbers(SampoClient client) {
      return client.keySpace("stock/", Codec.UTF8, Codec.LONG);
    }

    @Bean
    KeySpace<String, String> orders(SampoClient client) {
      return client.keySpace("orders/", Codec.UTF8, Codec.UTF8);
    }

    @Bean
    @Qualifier("open")
    KeySpace<String, String> baskets(SampoClient client) {
      return client.keySpace("carts/", Codec.UTF8, Codec.UTF8);
    }

    @Bean
    Shop shop(KeySpace<String, Long> stock, @Qualifier("open") KeySpace<String, String> carts) {
      return new Shop(stock, carts);
    }
  }

  @Configuration
  static class OwnClient {
    @Value("${sampo.endpoints}")
    String endpoint;

    @Bean
    SampoClient own() {
      return SampoClient.connect(endpoint);
    }

    @Bean
    List<SampoClient> called() {
      return List.of(own());
    }
  }

  @Test
  void theseTestsHaveNoPekko() {
    assertThatThrownBy(() -> Class.forName("org.apache.pekko.actor.typed.ActorRef"))
        .isInstanceOf(ClassNotFoundException.class);
  }

  private ConfigurableApplicationContext start(boolean isLazy, Class<?>... sources) {
    return new SpringApplication(sources)
        .run(
            "--sampo.endpoints=" + member.endpoint(),
            "--spring.main.lazy-initialization=" + isLazy,
            "--spring.main.banner-mode=off");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clientsAndKeySpacesAreSingletons(boolean isLazy) {
    try (var context = start(isLazy, Application.class)) {
      var shop = context.getBean(Shop.class);
      assertThat(shop.stock()).isSameAs(context.getBean("numbers"));
      assertThat(shop.carts()).isSameAs(context.getBean("baskets"));
      assertThat(context.getBean(SampoClient.class)).isSameAs(context.getBean("sampoClient"));
      var listed = new BeansEndpoint(context).beans().getContexts().get(context.getId());
      assertThat(listed.getBeans()).containsKey("sampoClient");
    }
  }

  @Test
  void theApplicationCanHaveItsOwnClientWhichIsClosed() {
    SampoClient client;
    try (var context = start(false, OwnClient.class, Application.class)) {
      client = context.getBean(SampoClient.class);
      assertThat(context.getBean("called")).isEqualTo(List.of(client));
    }
    assertThat(isClosed(client)).isTrue();
  }

  @Test
  void theClientIsClosedAfterTheBeansThatUseItsSession() {
    var clients = new ArrayList<SampoClient>();
    var wasClosed = new ArrayList<Boolean>();
    member
        .application()
        .withBean(Worker.class)
        .run(context -> {
          var client = context.getBean(SampoClient.class);
          clients.add(client);
          context.getBean(Worker.class).atEnd = () -> wasClosed.add(isClosed(client));
        });
    assertThat(wasClosed).containsExactly(false);
    assertThat(clients).singleElement().matches(PlaceholdersTest::isClosed);
  }

  @Configuration
  static class Prototypes {
    @Bean
    @Scope("prototype")
    KeySpace<String, String> each(SampoClient client) {
      return client.keySpace("each/", Codec.UTF8, Codec.UTF8);
    }

    @Bean
    String user(KeySpace<String, String> each) {
      return "user";
    }
  }

  @Test
  void aKeySpaceCanHaveAnotherScope() {
    member
        .application()
        .withUserConfiguration(Prototypes.class)
        .run(context -> assertThat(context.getBean("each")).isNotSameAs(context.getBean("each")));
  }

  @Test
  void allTypesOfAllMethodsCanBeLoaded() {
    new PekkoPlaceholders().supplyTypes();
    for (var type : List.of(SampoClient.class, KeySpace.class)) {
      assertThat(type.getDeclaredMethods())
          .extracting(Method::toGenericString)
          .anyMatch(method -> method.contains("Source<"))
          .noneMatch(method -> method.startsWith("<java.lang.TypeNotPresentException"));
    }
  }

  /// Spring infers the method that ends it.
  public static final class Pool {
    Runnable atEnd;

    public void shutdown() {
      atEnd.run();
    }
  }

  @Configuration
  static class Executors {
    @Bean
    Pool pool() {
      return new Pool();
    }
  }

  @Test
  void executorsFinishTheirTasksBeforeTheClientIsClosed() {
    var wasClosed = new ArrayList<Boolean>();
    var client = new AtomicReference<SampoClient>();
    DisposableBean executor = () -> wasClosed.add(isClosed(client.get()));
    member
        .application()
        .withUserConfiguration(Executors.class)
        .withBean("executor", DisposableBean.class, () -> executor)
        .run(context -> {
          client.set(context.getBean(SampoClient.class));
          context.getBean(Pool.class).atEnd = () -> wasClosed.add(isClosed(client.get()));
        });
    assertThat(wasClosed).containsExactly(false, false);
    assertThat(isClosed(client.get())).isTrue();
  }

  static final class Worker implements DisposableBean {
    Runnable atEnd;

    Worker(RenewingSession session) {}

    @Override
    public void destroy() {
      atEnd.run();
    }
  }

  private static boolean isClosed(SampoClient client) {
    var read = client.withTimeout(Duration.ofMillis(1)).get("a");
    return read.handle((_, failure) -> failure instanceof ClientException.Closed)
        .toCompletableFuture()
        .join();
  }
}
